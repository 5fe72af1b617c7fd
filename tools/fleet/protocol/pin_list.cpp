#include "fleet/protocol/pin_list.hpp"

#include "fleet/protocol/entry_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace durability::fleet {
namespace {

constexpr std::uint64_t pin_list_version = 1;

tl::unexpected<Error> invalid_pin_list() {
    return fail(Errc::corrupt, "the list of pins is damaged");
}

}  // namespace

LocalPin find_local(const Pin& pin, const FeedPins& store) {
    // As Pin::has_id(), with one digest for all of the store's ids.
    const std::string restored_id = pin_id(pin.entry.topic, pin.entry.provenance.content);
    const auto is_its = [&](const std::string& id) { return id == pin.id || id == restored_id; };
    LocalPin local;
    for (const FeedPin& one : store.pinned) {
        if (is_its(one.id)) local.copies.push_back(&one);
    }
    local.is_unpinned = local.copies.empty() && std::ranges::any_of(store.unpinned, is_its);
    return local;
}

Entry pin_entry(const std::string& topic, ByteView file, const Provenance& provenance) {
    const std::string sha256 = sha256_hex(file);
    return {.topic = topic,
            .incarnation = sha256.substr(0, to_id(0).size()),
            .size = file.size(),
            .sha256 = sha256,
            .provenance = provenance,
            .is_pinned = true};
}

Buffer encode_pin_list(const PinList& list) {
    Json json;
    json["version"] = pin_list_version;
    json["pins"] = Json::array();
    for (const Pin& pin : list.pins) {
        Json& item = json["pins"].emplace_back(entries_json({pin.entry}).front());
        item["id"] = pin.id;
        item["holder"] = pin.holder;
        if (pin.is_unrestored) item["unrestored"] = true;
    }
    json["spent"] = entries_json(list.spent);
    const std::string text = to_text(json);
    return {text.begin(), text.end()};
}

Result<PinList> parse_pin_list(ByteView bytes) {
    if (bytes.size() > largest_head) return invalid_pin_list();
    const Json json = parse_json(bytes);
    const std::uint64_t version = number_of(json, "version");
    if (version > pin_list_version) {
        return fail(
            Errc::version,
            fmt::format("the list of pins has version {}; upgrade durability-fleet", version));
    }
    PinList list;
    std::vector<Entry> entries;
    if (version == 0 || !read_entries(json, "pins", entries) ||
        !read_entries(json, "spent", list.spent))
        return invalid_pin_list();
    // With a place that is listed twice, emptying a spent one could destroy a pin.
    std::set<std::string> places;
    for (auto* all : {&entries, &list.spent}) {
        for (Entry& entry : *all) {
            entry.is_pinned = true;
            if (!places.insert(place_subject({}, entry)).second) return invalid_pin_list();
        }
    }
    for (const Json& item : list_of(json, "pins")) {
        Pin pin{entries[list.pins.size()],
                text_of(item, "id"),
                text_of(item, "holder"),
                member_of(item, "unrestored") == true};
        if (pin.id.size() != pin_id_digits || pin.entry.number <= list.last_number())
            return invalid_pin_list();
        list.pins.push_back(std::move(pin));
    }
    return list;
}

std::string pin_list_subject(std::string_view member) {
    return fmt::format("dur.{}.pins.list", member);
}

}  // namespace durability::fleet
