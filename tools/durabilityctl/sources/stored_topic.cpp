#include "durabilityctl/sources/stored_topic.hpp"

#include "durabilityctl/formats/output.hpp"

#include "base/text.hpp"
#include "store/fs/posix_file_system.hpp"
#include "store/log/layout.hpp"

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

std::string sample_members(const StoredGroup& group, const store::ReadSample& sample) {
    const GroupKey& key = group.status.meta.key;
    Json json;
    json["domain"] = group.domain;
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

Result<StoredTopic> for_each_group(const StoreDirectories& directories,
                                   std::int64_t domain,
                                   std::string_view topic,
                                   const std::function<void(const StoredGroup& group)>& each) {
    store::PosixFileSystem files;
    auto folders = domain_folders(files, directories.disk, domain);
    if (!folders) return tl::unexpected(folders.error());
    StoredTopic answer;
    for (DomainFolder& folder : *folders) {
        const std::string memory = store::join(directories.memory, std::to_string(folder.domain));
        if (!directories.memory.empty() && files.list(memory)) folder.memory = memory;
        auto store = StoreAtRest::open(files, folder);
        if (!store) return tl::unexpected(store.error());
        for (const store::GroupStatus& group : store->groups()) {
            if (group.meta.key.topic != topic) continue;
            answer.is_found = true;
            each({folder.domain, group, *store});
        }
        for (const std::string& remark : store->remarks())
            print_error(remark);
        answer.is_damaged = answer.is_damaged || !store->remarks().empty();
    }
    return answer;
}

}  // namespace durability::ctl
