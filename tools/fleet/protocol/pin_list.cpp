#include "fleet/protocol/pin_list.hpp"

#include "fleet/protocol/document.hpp"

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

static void fields(const Visitor& v, Pin& pin) {
    fields(v, pin.entry);
    v.field("id", pin.id);
    v.field("holder", pin.holder);
    v.optional("unrestored", pin.is_unrestored);
}

static void fields(const Visitor& v, PinList& list) {
    v.output("version", pin_list_version);
    v.required("pins", list.pins, strict_list);
    v.required("spent", list.spent, strict_list);
}

Buffer encode_pin_list(PinList list) {
    const std::string text = write_document([&](const Visitor& v) { fields(v, list); });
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
    if (version == 0 || !read_document(json, [&](const Visitor& v) { fields(v, list); }))
        return invalid_pin_list();
    std::set<std::string> places;
    const auto add_place = [&places](Entry& entry) {
        entry.is_pinned = true;
        places.insert(place_subject({}, entry));
    };
    std::uint64_t last_number = 0;
    for (Pin& pin : list.pins) {
        if (pin.id.size() != pin_id_digits || pin.entry.number <= last_number)
            return invalid_pin_list();
        last_number = pin.entry.number;
        add_place(pin.entry);
    }
    std::ranges::for_each(list.spent, add_place);
    // With a place that is listed twice, emptying a spent one could destroy a pin.
    if (places.size() != list.pins.size() + list.spent.size()) return invalid_pin_list();
    return list;
}

std::string pin_list_subject(std::string_view member) {
    return fmt::format("dur.{}.pins.list", member);
}

}  // namespace durability::fleet
