#include "store/read/topics.hpp"

#include "base/byte_writer.hpp"
#include "model/put_writer.hpp"
#include "store/read/failed_log_view.hpp"

#include <fmt/format.h>

#include <map>
#include <set>
#include <tuple>

namespace durability::store {
namespace {

RecordFile::Key store_id_key() {
    return {RecordKind::store, Buffer{letter_of(RecordType::store_id)}};
}

// Of the samples of writers that are not `excluded`.
Arrival newest_arrival(const SegmentTable& segments,
                       const Group& group,
                       const SampleIndex& index,
                       const std::set<Guid>& excluded) {
    for (auto at = index.end_position(); at != index.begin_position();) {
        const SampleIndex::Entry& entry = index.at(--at);
        if (!entry.dead && !excluded.contains(group.writers[segments[entry.log].writer].guid))
            return entry.arrival;
    }
    return 0;
}

// False: the group has neither samples, also of `excluded` writers, nor damage.
bool add_to_state(const SegmentTable& segments,
                  const Group& group,
                  const std::set<Guid>& excluded,
                  FeedTopic& topic) {
    bool has_samples = false;
    bool is_damaged = group.damaged_files > 0;
    std::set<std::uint32_t> histories;
    for (const SourceWriter& writer : group.writers) {
        for (const LogId id : writer.logs)
            is_damaged = is_damaged || segments[id].is_damaged();
        has_samples = has_samples || writer.retained > 0;
        if (writer.retained == 0 || excluded.contains(writer.guid)) continue;
        if (!is_put_writer(writer.guid)) topic.has_local_writer = true;
        topic.revision.samples += writer.retained;
        topic.payload_bytes += writer.payload_bytes;
        histories.insert(writer.history);
    }
    for (const std::uint32_t history : histories) {
        const SampleIndex& index = group.histories[history]->index;
        topic.revision.newest =
            std::max(topic.revision.newest, newest_arrival(segments, group, index, excluded));
    }
    if (!has_samples && !is_damaged) return false;
    topic.is_damaged = topic.is_damaged || is_damaged;
    topic.is_protected = topic.is_protected || !group.meta.key.protection.is_off();
    if (!group.on_disk()) topic.storage = StorageKind::memory;
    return true;
}

bool has_source_record(const RecordFile::Table& records, RecordType type, const Guid& writer) {
    return records.contains({RecordKind::identity, source_key(type, writer)});
}

// The writers with retained samples that are not Authors::own.
std::set<Guid> not_own_writers(const std::vector<Group*>& groups,
                               const RecordFile::Table& records) {
    std::set<Guid> found;
    for (const Group* group : groups) {
        for (const SourceWriter& writer : group->writers) {
            if (writer.retained == 0) continue;
            const auto publisher = find_publisher(records, writer.guid);
            const bool is_copy = publisher && is_daemon_copy(writer.guid, *publisher) &&
                                 !has_source_record(records, RecordType::imported, writer.guid);
            if (is_copy || has_source_record(records, RecordType::displaced, writer.guid) ||
                has_source_record(records, RecordType::stranger, writer.guid))
                found.insert(writer.guid);
        }
    }
    return found;
}

Status check_readable(const StoreContext& store, const std::string& topic) {
    for (const Group* group : groups_of_topic(store.groups_, topic)) {
        if (!group->is_loaded() || is_being_copied(*group)) {
            return fail(Errc::unavailable,
                        fmt::format("{} is being loaded or moved", group->folder));
        }
    }
    return {};
}

Result<std::shared_ptr<ContentStream>> open_own_content(const StoreContext& store,
                                                        const RecordFile::Table& records,
                                                        const std::string& topic) {
    return snapshot_without(
        store, records, topic, not_own_writers(groups_of_topic(store.groups_, topic), records));
}

void identify_writer(const RecordFile::Table& records, ContentWriter& writer) {
    // Without DDS Security, a GUID begins with the vendor id.
    const auto& prefix = writer.guid.prefix.octets;
    if (prefix[0] == 1 && !is_put_writer(writer.guid))
        writer.vendor.value = static_cast<std::uint16_t>(0x100U | prefix[1]);
    const auto publisher = find_publisher(records, writer.guid);
    if (!publisher) return;
    writer.node = publisher->node;
    writer.is_remote = !publisher->location.is_local &&
                       !has_source_record(records, RecordType::imported, writer.guid);
    if (publisher->vendor != vendor::unknown) writer.vendor = publisher->vendor;
}

// Describes the writers of a snapshot, and finds their segments.
class SnapshotWriters {
  public:
    SnapshotWriters(const StoreContext& store,
                    const RecordFile::Table& records,
                    const std::string& topic)
        : store_(store), records_(records), description_{topic} {}

    // The writers of one group are added one after the other.
    void add(const Group& group, WriterIndex index) {
        if (std::exchange(last_group_, &group) != &group) {
            description_.groups.push_back(group.meta);
            description_.groups.back().storage = group.place();
        }
        const SourceWriter& writer = group.writers[index];
        places_[{group.handle, index}] = static_cast<std::uint32_t>(description_.writers.size());
        description_.writers.push_back(
            {.group = static_cast<std::uint32_t>(description_.groups.size() - 1),
             .guid = writer.guid,
             .qos = writer.policies.qos()});
        identify_writer(records_, description_.writers.back());
    }

    template <class Samples>
    Result<std::shared_ptr<Snapshot>> snapshot_of(Samples samples) {
        const auto origin_of = [this](LogId id) {
            Segment& segment = store_.segments_[id];
            const auto open = [this, &segment]() -> Result<std::shared_ptr<File>> {
                const LogFile& log = segment.file;
                const bool needs_file = !log.failed() || log.safe() > 0;
                if (auto opened = needs_file ? store_.segments_.open(segment) : Status{}; !opened)
                    return tl::unexpected(opened.error());
                return log.failed() ? view_of_failed(log) : log.file;
            };
            if (!segment.failed_snapshot)
                segment.failed_snapshot = std::make_shared<std::atomic_flag>();
            return Snapshot::Origin{open,
                                    segment.file.path(),
                                    segment.file.salt(),
                                    places_.at({segment.group, segment.writer}),
                                    segment.failed_snapshot};
        };
        return Snapshot::make(
            std::move(description_), samples, origin_of, store_.options_.limits.open_files / 4);
    }

  private:
    const StoreContext& store_;
    const RecordFile::Table& records_;
    TopicDescription description_;
    const Group* last_group_{nullptr};
    std::map<std::pair<GroupHandle, WriterIndex>, std::uint32_t> places_;
};

}  // namespace

std::vector<Group*> groups_of_topic(const GroupTable& groups, const std::string& topic) {
    std::vector<Group*> found;
    for (const Group* group : groups.of_topic(topic)) {
        if (!group->is_leaving()) found.push_back(groups[group->handle].get());
    }
    std::ranges::sort(found, {}, &Group::handle);
    return found;
}

FeedTopic state_of_topic(const StoreContext& store, const std::string& topic) {
    return state_without(store, topic, {});
}

FeedTopic state_without(const StoreContext& store,
                        const std::string& topic,
                        const std::set<Guid>& writers) {
    FeedTopic state{topic};
    for (const Group* group : groups_of_topic(store.groups_, topic))
        add_to_state(store.segments_, *group, writers, state);
    return state;
}

std::set<Guid> displaced_writers(const StoreContext& store,
                                 const RecordFile::Table& records,
                                 const std::string& topic) {
    std::set<Guid> writers = not_own_writers(groups_of_topic(store.groups_, topic), records);
    std::erase_if(writers, [&](const Guid& writer) {
        return !has_source_record(records, RecordType::displaced, writer);
    });
    return writers;
}

FeedTopic own_state_of_topic(const StoreContext& store,
                             const RecordFile::Table& records,
                             const std::string& topic) {
    return state_without(
        store, topic, not_own_writers(groups_of_topic(store.groups_, topic), records));
}

void ensure_store_id(RecordFile& records) {
    auto [kind, key] = store_id_key();
    if (records.table().contains({kind, key})) return;
    Buffer id;
    for (int i = 0; i < 4; ++i)
        ByteWriter(id).u32(new_salt());
    // The table has it in any case, and the file gets it with the next rewrite.
    std::ignore = records.set(kind, std::move(key), std::move(id));
}

TopicsListed list_topics(const StoreContext& store,
                         const RecordFile& records,
                         const ListTopics& command) {
    const std::uint64_t ticket = command.ticket;
    std::set<std::string_view> listed;
    std::map<std::string_view, FeedTopic> topics;
    for (const auto& group : store.groups_) {
        if (!group->is_loaded())
            return {ticket, fail(Errc::unavailable, "the store is still being loaded")};
        const std::string& name = group->meta.key.topic;
        std::set<Guid> excluded;
        if (command.authors == Authors::own)
            excluded = not_own_writers({group.get()}, records.table());
        FeedTopic& topic = topics.try_emplace(name, FeedTopic{name}).first->second;
        if (add_to_state(store.segments_, *group, excluded, topic)) listed.insert(name);
    }
    Feed feed;
    if (const auto id = records.table().find(store_id_key()); id != records.table().end())
        feed.store = to_hex(id->second);
    for (const std::string_view name : listed)
        feed.topics.push_back(std::move(topics.at(name)));
    return {ticket, std::move(feed)};
}

Result<std::shared_ptr<Snapshot>> take_snapshot(const StoreContext& store,
                                                const RecordFile::Table& records,
                                                const std::string& topic) {
    SnapshotWriters writers(store, records, topic);
    std::vector<const SampleIndex*> indexes;
    if (auto readable = check_readable(store, topic); !readable)
        return tl::unexpected(readable.error());
    for (const Group* group : groups_of_topic(store.groups_, topic)) {
        for (WriterIndex index = 0; index < group->writers.size(); ++index) {
            if (group->writers[index].retained > 0) writers.add(*group, index);
        }
        for (const auto& history : group->histories)
            indexes.push_back(&history->index);
    }
    return writers.snapshot_of(std::span<const SampleIndex* const>(indexes));
}

Result<std::shared_ptr<Snapshot>> take_snapshot(const StoreContext& store,
                                                const RecordFile::Table& records,
                                                const std::string& topic,
                                                std::span<const SampleIndex::Entry> entries) {
    std::set<std::pair<GroupHandle, WriterIndex>> authors;
    for (const SampleIndex::Entry& entry : entries)
        authors.emplace(store.segments_[entry.log].group, store.segments_[entry.log].writer);
    SnapshotWriters writers(store, records, topic);
    for (const auto& [group, index] : authors)
        writers.add(*store.groups_[group], index);
    return writers.snapshot_of(entries);
}

Result<std::shared_ptr<Snapshot>> snapshot_without(const StoreContext& store,
                                                   const RecordFile::Table& records,
                                                   const std::string& topic,
                                                   const std::set<Guid>& writers) {
    if (writers.empty() || !check_readable(store, topic))
        return take_snapshot(store, records, topic);
    std::vector<SampleIndex::Entry> entries;
    for (const Group* group : groups_of_topic(store.groups_, topic)) {
        visit_retained(*group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            if (!writers.contains(group->writers[store.segments_[entry.log].writer].guid))
                entries.push_back(entry);
        });
    }
    std::ranges::sort(entries, {}, &SampleIndex::Entry::arrival);
    return take_snapshot(store, records, topic, entries);
}

Result<std::shared_ptr<ContentStream>> open_content(const StoreContext& store,
                                                    const RecordFile::Table& records,
                                                    const VersionTable& versions,
                                                    const std::string& topic,
                                                    std::uint64_t version) {
    if (version == 0) return take_snapshot(store, records, topic);
    const StoredVersion* const stored = versions.find(topic, version);
    if (stored == nullptr) return no_such_version(version);
    return VersionReader::open(store.files_, versions.path_of(*stored));
}

std::optional<Publisher> find_publisher(const RecordFile::Table& records, const Guid& writer) {
    const auto record_of = [&](RecordType type) {
        return records.find({RecordKind::identity, source_key(type, writer)});
    };
    if (const auto found = record_of(RecordType::publisher); found != records.end()) {
        std::optional<Publisher> publisher = decode_publisher(found->second);
        if (const auto end = record_of(RecordType::process_end); publisher && end != records.end())
            publisher->process_end = decode_process_end(end->second);
        return publisher;
    }
    const auto format_2 = record_of(RecordType::author);
    return format_2 == records.end() ? std::nullopt : decode_author(format_2->second);
}

tl::unexpected<Error> no_such_version(std::uint64_t number) {
    return fail(Errc::not_found, fmt::format("there is no version {}", number));
}

ContentRead read_content(const StoreContext& store,
                         const RecordFile& records,
                         const VersionTable& versions,
                         ReadContent command) {
    ContentPiece piece{std::move(command.snapshot)};
    if (piece.snapshot) {
        if (auto done = piece.snapshot->read(piece.bytes); !done)
            return {command.ticket, tl::unexpected(done.error())};
    } else {
        auto snapshot =
            command.authors == Authors::own && command.version == 0
                ? open_own_content(store, records.table(), command.topic)
                : open_content(store, records.table(), versions, command.topic, command.version);
        if (!snapshot) return {command.ticket, tl::unexpected(snapshot.error())};
        piece.snapshot = *std::move(snapshot);
        encode_description(piece.snapshot->description(), piece.bytes);
    }
    if (piece.snapshot->at_end()) piece.snapshot.reset();
    return {command.ticket, std::move(piece)};
}

}  // namespace durability::store
