#include "durabilityctl/formats/sample_json.hpp"

#include "base/text.hpp"

#include <nlohmann/json.hpp>

namespace durability::ctl {
namespace {

using Json = nlohmann::ordered_json;

std::string_view operation(Lifecycle lifecycle) {
    switch (lifecycle) {
        case Lifecycle::data:
            return "data";
        case Lifecycle::dispose:
            return "dispose";
        case Lifecycle::unregister:
            return "unregister";
        case Lifecycle::dispose_unregister:
            return "dispose_unregister";
    }
    return "?";
}

// Names may be no UTF-8; printable() text always is.
Json text_json(const std::string& text) {
    return is_utf8(text) ? text : printable(text, text.size() * 4);
}

Json id_json(const SampleId& id) {
    Json json;
    json["writer"] = to_string(id.writer);
    json["number"] = id.number.value;
    return json;
}

}  // namespace

std::string sample_members(std::uint32_t domain, const state::VisitedSample& visited) {
    const GroupKey& key = visited.group.key;
    const ContentSample& sample = visited.sample;
    Json json;
    json["domain"] = domain;
    json["topic"] = text_json(key.topic);
    json["type"] = text_json(key.type);
    json["arrival"] = sample.arrival;
    json["writer"] = to_string(sample.meta.id.writer);
    json["number"] = sample.meta.id.number.value;
    json["operation"] = operation(sample.meta.lifecycle);
    const auto source = sample.meta.source_timestamp;
    json["source_time_ns"] =
        source.valid() ? Json(to_wall_time(source).time_since_epoch().count()) : Json();
    json["received_ns"] = sample.received.time_since_epoch().count();
    if (sample.meta.key) json["key_hash"] = to_hex(sample.meta.key->hash);
    if (sample.meta.related) json["related"] = id_json(sample.meta.related->id);
    if (sample.meta.coherent_set) json["coherent_set"] = sample.meta.coherent_set->value;
    json["size"] = sample.payload.size();
    const std::string object = json.dump();
    return object.substr(1, object.size() - 2);
}

}  // namespace durability::ctl
