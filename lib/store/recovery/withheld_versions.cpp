#include "store/recovery/withheld_versions.hpp"

#include "store/log/folders.hpp"
#include "store/read/fingerprint.hpp"
#include "store/read/topics.hpp"
#include "store/read/version_list.hpp"
#include "store/recovery/loaded_store.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// Oldest first.
std::vector<SampleIndex::Entry> versioned_entries(LoadedStore& store, const std::string& topic) {
    std::vector<SampleIndex::Entry> entries;
    for (const Group* const group : groups_of_topic(store.groups, topic)) {
        if (!group->on_disk()) continue;
        visit_retained(*group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            if (store.versions.is_versioned(*group,
                                            group->writers[store.segments[entry.log].writer]))
                entries.push_back(entry);
        });
    }
    std::ranges::sort(entries, {}, &SampleIndex::Entry::arrival);
    return entries;
}

Status save_withheld_version(LoadedStore& store,
                             const RecordFile::Table& records,
                             const std::string& topic,
                             VersionSummary summary) {
    const std::vector<SampleIndex::Entry> entries = versioned_entries(store, topic);
    if (entries.empty()) return {};
    const auto state = take_snapshot(store.context, records, topic, entries);
    if (!state) return tl::unexpected(state.error());
    Fingerprint values(store.options, **state);
    while (!values.is_complete()) {
        if (auto done = values.step(); !done) return done;
    }
    const StoredVersion& version = store.versions.plan((*state)->description(), false);
    summary.written = values.last_received();
    summary.digest = values.digest();
    summary.sources = source_names(records, version.writers);
    store.versions.begin(version, summary, 0);

    const std::string path = store.versions.path_of(version);
    const std::string temporary = path + std::string(layout::temporary_suffix);
    if (auto made = store.files.make_directory(store.versions.folder()); !made) return made;
    auto file = VersionWriter::create(
        store.files, temporary, encode_version_front(summary, (*state)->description()));
    if (!file) return tl::unexpected(file.error());
    Status done;
    while (done && file->is_open())
        done = file->copy_piece(**state);
    if (done) done = sync_file(store.files, temporary);
    if (done) done = store.files.rename(temporary, path);
    if (done) done = store.files.sync_directory(store.versions.folder());
    return done ? store.files.sync_directory(store.options.disk_directory) : done;
}

}  // namespace

Status save_withheld_versions(FileSystem& files,
                              const StoreOptions& options,
                              const RecordFile::Table& records,
                              const std::set<std::string>& topics,
                              const VersionSummary& date) {
    if (topics.empty() || options.versions == 0) return {};
    LoadedStore store(files, options);
    store.options.load_later = false;
    store.segments.set_read_only();
    store.formats.set_fallbacks(NewerFormats::Fallbacks::ignore);
    Out events;  // the store that is being opened reports the same
    Status done = store.recovery.recover({}, events);
    for (const std::string& topic : topics) {
        if (done) done = save_withheld_version(store, records, topic, date);
    }
    return done;
}

}  // namespace durability::store
