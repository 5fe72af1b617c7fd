#include "store/recovery/withheld_versions.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "store/log/folders.hpp"
#include "store/read/fingerprint.hpp"
#include "store/read/topics.hpp"
#include "store/read/version_list.hpp"
#include "store/recovery/loaded_store.hpp"

#include <algorithm>

namespace durability::store {
namespace {

Buffer purge_key(const std::string& topic,
                 const std::optional<Guid>& writer,
                 const std::optional<KeyHash>& instance) {
    Buffer key{letter_of(RecordType::withheld_purge)};
    ByteWriter out(key);
    out.bytes(hash_of_topic(topic));
    const std::string selection =
        (writer ? to_string(*writer) : "") + '/' + (instance ? to_hex(*instance) : "");
    out.bytes(md5(bytes_of(selection)));
    return key;
}

// `instance` is empty for a sample without a key.
bool was_purged(const RecordFile::Table& records,
                const std::string& topic,
                const Guid& writer,
                const std::optional<KeyHash>& instance,
                Arrival arrival) {
    const auto is_covered_by = [&](const Buffer& key) {
        const auto record = records.find({RecordKind::store, key});
        return record != records.end() && arrival <= ByteReader(record->second).u64();
    };
    return is_covered_by(purge_key(topic, {}, {})) || is_covered_by(purge_key(topic, writer, {})) ||
           is_covered_by(purge_key(topic, {}, instance)) ||
           is_covered_by(purge_key(topic, writer, instance));
}

// The keys of the topic's records.
std::vector<Buffer> purge_keys(const RecordFile::Table& records, const std::string& topic) {
    Buffer prefix = purge_key(topic, {}, {});
    prefix.resize(1 + sizeof(TopicHash));
    std::vector<Buffer> keys;
    for (auto at = records.lower_bound({RecordKind::store, prefix}); at != records.end(); ++at) {
        const auto& [kind, key] = at->first;
        if (kind != RecordKind::store || std::ranges::mismatch(prefix, key).in1 != prefix.end())
            break;
        keys.push_back(key);
    }
    return keys;
}

// Oldest first. Empty if one of them was purged.
std::vector<SampleIndex::Entry> versioned_entries(LoadedStore& store,
                                                  const RecordFile::Table& records,
                                                  const std::string& topic) {
    std::vector<SampleIndex::Entry> entries;
    const bool has_purges = !purge_keys(records, topic).empty();
    bool is_purged = false;
    for (const Group* const group : groups_of_topic(store.groups, topic)) {
        if (!group->on_disk()) continue;
        visit_retained(*group, [&](const SampleIndex::Entry& entry, const SampleIndex& index) {
            const SourceWriter& writer = group->writers[store.segments[entry.log].writer];
            if (!store.versions.is_versioned(*group, writer)) return;
            entries.push_back(entry);
            std::optional<KeyHash> instance;
            if (index.is_keyed() && entry.instance != SampleIndex::none)
                instance = index.instance(entry.instance).key.hash;
            is_purged =
                is_purged ||
                (has_purges && was_purged(records, topic, writer.guid, instance, entry.arrival));
        });
    }
    if (is_purged) return {};
    std::ranges::sort(entries, {}, &SampleIndex::Entry::arrival);
    return entries;
}

Status save_withheld_version(LoadedStore& store,
                             const RecordFile::Table& records,
                             const std::string& topic,
                             VersionSummary summary) {
    const std::vector<SampleIndex::Entry> entries = versioned_entries(store, records, topic);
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

SaveRecord withheld_purge_record(const std::string& topic, const Purge& purge) {
    SaveRecord record{
        0, RecordKind::store, purge_key(topic, purge.writer, purge.instance), {}, true};
    ByteWriter(record.value).u64(purge.through);
    return record;
}

void erase_withheld_purges(RecordFile& records, const std::string& topic) {
    // A record that stays covers no sample that arrives later.
    for (const Buffer& key : purge_keys(records.table(), topic))
        std::ignore = records.erase(RecordKind::store, key);
}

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
