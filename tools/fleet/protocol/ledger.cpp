#include "fleet/protocol/ledger.hpp"

#include "fleet/protocol/document.hpp"

#include <array>

namespace durability::fleet {
namespace {

// Version 2 adds the writers of own topics, and the phase "adopted".
constexpr std::uint64_t ledger_version = 2;
constexpr std::array<std::string_view, 4> phase_names{
    "synced", "superseded", "unrestored", "adopted"};

// The format of a map: a list of objects, each with the map's key in the member `key`.
template <class Format = control::ByType>
auto keyed_by(const char* key, Format format = {}) {
    return [key, format]<class T>(const Visitor& v, std::map<std::string, T>& map) {
        const std::size_t size = v.array(map.size());
        auto next = map.begin();
        for (std::size_t i = 0; i < size; ++i) {
            std::string name = v.is_reading() ? "" : (next++)->first;
            v.element(i).field(key, name);
            T& value = map[name];
            v.assume(value, {});  // of two rows with one key, the later counts
            format(v.element(i), value);
        }
    };
}

void valid_revision(const Visitor& v, Revision& revision) {
    v.parsed(revision, to_string(revision), parse_revision, "invalid revision");
}

void valid_token(const Visitor& v, std::string& token) {
    v.check(v.json().is_string(), "invalid token");
    v.scalar(token);
}

void topic_member(const Visitor& v, std::string& topic) {
    v.field("topic", topic);
}

}  // namespace

static void fields(const Visitor& v, WriterMark& writer) {
    v.field("id", writer.id);
    v.field("values", writer.values);
    v.field("was_replaced", writer.was_replaced);
}

static void fields(const Visitor& v, OwnTopic::Phase& phase) {
    v.check(v.word(phase, phase_names), "unknown phase");
}

static void fields(const Visitor& v, OwnTopic& own) {
    v.required("phase", own.phase);
    v.required("revision", own.revision, valid_revision);
    v.field("sha256", own.sha256);
    v.field("writers", own.writers);
}

static void fields(const Visitor& v, ReceivedTopic& received) {
    v.field("lineage", received.lineage);
    v.required("revision", received.revision, valid_revision);
    v.field("sha256", received.sha256);
}

static void fields(const Visitor& v, LeftoverTopic& leftover) {
    v.field("unsent", leftover.is_unsent);
    v.field("writers", leftover.writers);
}

static void fields(const Visitor& v, Leftovers& leftovers) {
    v.field("name", leftovers.name);
    v.optional("topics", leftovers.topics, keyed_by("topic"));
    std::vector<std::string> pins(leftovers.pins.begin(), leftovers.pins.end());
    v.field("pins", pins, strings_only);
    leftovers.pins.insert(pins.begin(), pins.end());
}

static void fields(const Visitor& v, Ledger& ledger) {
    v.output("version", ledger_version);
    v.field("name", ledger.name);
    v.field("store", ledger.store);
    v.field("incarnation", ledger.incarnation);
    v.field("count", ledger.count);
    v.field("tokens", ledger.tokens, control::each(valid_token));
    v.field("site_count", ledger.site_count);
    v.optional("own", ledger.own, keyed_by("topic"));
    v.optional("received", ledger.received, keyed_by("topic"));
    v.optional("leftovers", ledger.leftovers);
    v.optional("unrestored", ledger.unrestored, keyed_by("pin", topic_member));
}

bool awaits_restore(const Entry& entry, const Ledger& ledger) {
    const auto own = ledger.own.find(entry.topic);
    if (own == ledger.own.end()) return entry.incarnation != ledger.incarnation;
    return own->second.phase == OwnTopic::Phase::unrestored ||
           own->second.phase == OwnTopic::Phase::adopted;
}

std::string encode_ledger(Ledger ledger) {
    return write_document([&](const Visitor& v) { fields(v, ledger); }) + '\n';
}

std::optional<Ledger> parse_ledger(std::string_view text) {
    const Json json = parse_json(bytes_of(text));
    const std::uint64_t version = number_of(json, "version");
    if (version == 0 || version > ledger_version) return std::nullopt;
    Ledger ledger;
    if (!read_document(json, [&](const Visitor& v) { fields(v, ledger); }) ||
        ledger.incarnation.size() != 16)
        return std::nullopt;
    return ledger;
}

}  // namespace durability::fleet
