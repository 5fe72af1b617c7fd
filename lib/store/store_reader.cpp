#include "store/store_reader.hpp"

#include "store/log/put_folder.hpp"
#include "store/read/describe.hpp"
#include "store/read/sample_reader.hpp"
#include "store/read/topics.hpp"
#include "store/read/version_list.hpp"
#include "store/recovery/loaded_store.hpp"

namespace durability::store {
namespace {

constexpr std::size_t samples_at_once = 1'024;
constexpr std::size_t bytes_at_once = 1U << 20U;

}  // namespace

struct StoreReader::Impl : LoadedStore {
    using LoadedStore::LoadedStore;
    SampleReader reader{context, arrivals};
    std::optional<RecordFile::Table> publishers;  // read on first use

    // Without the records only the names of the nodes are missing.
    const RecordFile::Table& publisher_records() {
        if (publishers) return *publishers;
        RecordFile::Table& table = publishers.emplace();
        std::ignore =
            scan_path(files, join(options.disk_directory, layout::records), record_sink(table));
        return table;
    }
};

StoreReader::StoreReader(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
StoreReader::~StoreReader() = default;

Result<std::unique_ptr<StoreReader>> StoreReader::open(FileSystem& files,
                                                       const std::string& disk_directory,
                                                       const std::string& memory_directory,
                                                       const Limits& limits,
                                                       std::vector<Completion>& out,
                                                       KeyFinders key_finders) {
    StoreOptions options;
    options.disk_directory = disk_directory;
    options.memory_directory = memory_directory;
    options.limits = limits;
    options.key_finders = std::move(key_finders);
    auto impl = std::make_unique<Impl>(files, std::move(options));
    impl->segments.set_read_only();
    if (auto done = impl->recovery.recover({}, out); !done)
        return tl::unexpected(std::move(done.error()));
    return std::unique_ptr<StoreReader>(new StoreReader(std::move(impl)));
}

StoreStatus StoreReader::status() const {
    return status_of(impl_->context, impl_->queue, false, {});
}

std::vector<ListedSample> StoreReader::list(GroupHandle group) const {
    return impl_->reader.list({.group = group}).samples;
}

InstancesListed StoreReader::instances(const ListInstances& command, std::vector<Completion>& out) {
    return impl_->reader.list_instances(command, out);
}

void StoreReader::for_each(GroupHandle group,
                           const std::function<bool(const ReadSample&)>& visit,
                           std::vector<Completion>& out) {
    ListSamples page{.group = group, .max_entries = samples_at_once};
    for (bool more = true; more;) {
        const SamplesListed listed = impl_->reader.list(page);
        more = listed.more && !listed.samples.empty();
        if (more) page.from = listed.samples.back().arrival + 1;
        for (std::size_t next = 0; next < listed.samples.size();) {
            ReadSamples command{0, group, {}, bytes_at_once};
            for (std::size_t i = next; i < listed.samples.size(); ++i)
                command.arrivals.push_back(listed.samples[i].arrival);
            const SamplesRead answer = impl_->reader.read(command, out);
            next += answer.samples.size();
            for (const ReadSample& sample : answer.samples) {
                if (sample.retained && !visit(sample)) return;
            }
        }
    }
}

std::unique_ptr<ContentSource> StoreReader::content(const std::string& topic,
                                                    std::uint64_t version) {
    if (version == 0 && has_unfinished_put(impl_->files, impl_->options)) {
        return std::make_unique<SnapshotContent>(fail(
            Errc::unavailable, "an import was interrupted; start the daemon once to complete it"));
    }
    return std::make_unique<SnapshotContent>(
        open_content(impl_->context, impl_->publisher_records(), impl_->versions, topic, version));
}

TopicHistory StoreReader::history(const std::string& topic) {
    return history_of_topic(impl_->context, impl_->publisher_records(), impl_->versions, topic);
}

}  // namespace durability::store
