#include "state/store_at_rest.hpp"

#include "types/topic_keys.hpp"

#include "base/strings.hpp"
#include "durability/version.hpp"
#include "store/log/layout.hpp"
#include "store/store.hpp"
#include "store/store_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace durability::state {
namespace {

std::optional<std::uint32_t> parse_domain(std::string_view name) {
    const auto domain = parse_integer<std::uint32_t>(name);
    return domain && std::to_string(*domain) == name ? domain : std::nullopt;
}

}  // namespace

void keep_remarks(const std::vector<store::Completion>& completions,
                  std::vector<std::string>& remarks) {
    for (const store::Completion& completion : completions) {
        const auto* const event = std::get_if<store::StoreEvent>(&completion);
        if (event != nullptr && event->event.kind != EventKind::VersionSaved)
            remarks.push_back(to_line(event->event));
    }
}

Result<std::vector<DomainFolder>> domain_folders(store::FileSystem& files,
                                                 const std::string& state_directory,
                                                 std::int64_t only) {
    auto entries = files.list(state_directory);
    if (!entries) return tl::unexpected(entries.error());
    std::vector<DomainFolder> folders;
    for (const store::DirectoryEntry& entry : *entries) {
        const auto domain = parse_domain(entry.name);
        if (!domain || entry.kind != store::FileKind::directory) continue;
        if (only >= 0 && only != std::int64_t{*domain}) continue;
        folders.push_back({*domain, store::join(state_directory, entry.name)});
    }
    if (folders.empty()) {
        return fail(Errc::not_found,
                    fmt::format("read {}: no store of a domain is there", state_directory));
    }
    std::sort(folders.begin(), folders.end(), [](const DomainFolder& a, const DomainFolder& b) {
        return a.domain < b.domain;
    });
    return folders;
}

StoreAtRest::StoreAtRest(std::uint32_t domain, std::unique_ptr<store::StoreReader> reader)
    : domain_(domain), reader_(std::move(reader)) {}
StoreAtRest::StoreAtRest(StoreAtRest&&) noexcept = default;
StoreAtRest& StoreAtRest::operator=(StoreAtRest&&) noexcept = default;
StoreAtRest::~StoreAtRest() = default;

store::KeyFinders keys_by_type() {
    return [](const GroupMeta& meta) {
        return store::KeyFinder{types::key_finder(meta, {}), std::string(version())};
    };
}

Result<StoreAtRest> StoreAtRest::open(store::FileSystem& files, const DomainFolder& folder) {
    Limits limits;
    limits.sample_size = store::largest_sample;
    limits.open_files = 1'000;  // a shell gives its programs 1,024
    std::vector<store::Completion> out;
    auto reader =
        store::StoreReader::open(files, folder.path, folder.memory, limits, out, keys_by_type());
    if (!reader) return tl::unexpected(reader.error());
    StoreAtRest store(folder.domain, std::move(*reader));
    keep_remarks(out, store.remarks_);
    return store;
}

DomainStatus StoreAtRest::status() const {
    DomainStatus status;
    status.domain = domain_;
    for (const store::GroupStatus& group : groups()) {
        status.topics.push_back(store::topic_status(group));
        for (const store::WriterStatus& writer : group.writers)
            status.writers.push_back(store::writer_status(group, writer));
    }
    return status;
}

std::vector<store::GroupStatus> StoreAtRest::groups() const {
    return reader_->status().groups;
}

InstanceList StoreAtRest::instances(const store::GroupStatus& group) {
    constexpr std::size_t largest_payload = 64U << 10U;
    const auto plan = types::plan_keys(group.meta, {});
    std::vector<store::Completion> out;
    store::ListInstances command;
    command.group = group.handle;
    command.max_payload = plan ? largest_payload : 0;
    const store::InstancesListed listed = reader_->instances(command, out);
    keep_remarks(out, remarks_);
    InstanceList list;
    list.groups = 1;
    list.keyed = group.meta.key.keyed;
    list.total = listed.total;
    if (!listed.instances) return list;
    for (const store::ListedInstance& instance : *listed.instances) {
        std::string key;
        if (plan && instance.key) {
            key =
                types::readable_key(*plan, *instance.key, instance.payload_kind, instance.payload);
        }
        InstanceStatus& status = list.instances.emplace_back(
            store::instance_status(group.meta, instance, std::move(key)));
        status.domain = domain_;
    }
    return list;
}

std::unique_ptr<ContentSource> StoreAtRest::content(const std::string& topic,
                                                    std::uint64_t version) {
    return reader_->content(topic, version);
}

TopicHistory StoreAtRest::history(const std::string& topic) {
    TopicHistory history = reader_->history(topic);
    history.domain = domain_;
    return history;
}

}  // namespace durability::state
