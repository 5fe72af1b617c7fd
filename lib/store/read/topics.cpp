#include "store/read/topics.hpp"

#include "base/byte_writer.hpp"
#include "model/put_writer.hpp"

#include <fmt/format.h>

#include <map>
#include <set>
#include <tuple>

namespace durability::store {
namespace {

RecordFile::Key store_id_key() {
    return {RecordKind::store, Buffer{'i'}};
}

Arrival newest_arrival(const SampleIndex& index) {
    for (auto at = index.end_position(); at != index.begin_position();) {
        if (!index.at(--at).dead) return index.at(at).arrival;
    }
    return 0;
}

void add_to_state(const SegmentTable& segments, const Group& group, FeedTopic& topic) {
    std::uint64_t samples = 0;
    for (const auto& history : group.histories) {
        samples += history->index.size();
        topic.revision.newest = std::max(topic.revision.newest, newest_arrival(history->index));
        topic.payload_bytes += history->index.payload_bytes();
    }
    bool is_damaged = group.damaged_files > 0;
    for (const SourceWriter& writer : group.writers) {
        if (writer.retained > 0 && !is_put_writer(writer.guid)) topic.has_local_writer = true;
        for (const LogId id : writer.logs)
            is_damaged = is_damaged || segments[id].unreadable;
    }
    if (samples == 0 && !is_damaged) return;
    topic.revision.samples += samples;
    topic.is_damaged = topic.is_damaged || is_damaged;
    topic.is_protected = topic.is_protected || !group.meta.key.protection.is_off();
    if (!group.on_disk()) topic.storage = StorageKind::memory;
}

// The writers with retained samples that are copies from other daemons.
std::set<Guid> copies_in(const Group& group, const RecordFile::Table& records) {
    std::set<Guid> copies;
    for (const SourceWriter& writer : group.writers) {
        if (writer.retained == 0) continue;
        const auto publisher = find_publisher(records, writer.guid);
        if (publisher && is_daemon_copy(writer.guid, *publisher) &&
            !records.contains(
                {RecordKind::identity, source_key(SourceRecord::imported, writer.guid)}))
            copies.insert(writer.guid);
    }
    return copies;
}

// Calls `visit` with each retained sample that is no copy, and its writer. Returns false instead if
// the topic has no copies.
template <class Visit>
bool visit_own(const StoreContext& store,
               const RecordFile::Table& records,
               const std::string& topic,
               const Visit& visit) {
    const std::vector<Group*> groups = groups_of_topic(store.groups_, topic);
    std::set<Guid> copies;
    for (const Group* group : groups)
        copies.merge(copies_in(*group, records));
    if (copies.empty()) return false;
    for (const Group* group : groups) {
        visit_retained(*group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            const Guid& writer = group->writers[store.segments_[entry.log].writer].guid;
            if (!copies.contains(writer)) visit(entry, writer);
        });
    }
    return true;
}

Status check_readable(const StoreContext& store, const std::string& topic) {
    for (const Group* group : groups_of_topic(store.groups_, topic)) {
        if (!group->is_loaded() || group->is_degraded()) {
            return fail(
                Errc::unavailable,
                fmt::format("{} is being loaded or moved, or is not writable", group->folder));
        }
    }
    return {};
}

Result<std::shared_ptr<ContentStream>> open_own_content(const StoreContext& store,
                                                        const RecordFile::Table& records,
                                                        const std::string& topic) {
    std::vector<SampleIndex::Entry> own;
    const auto add = [&](const SampleIndex::Entry& entry, const Guid& /*writer*/) {
        own.push_back(entry);
    };
    if (!check_readable(store, topic) || !visit_own(store, records, topic, add))
        return take_snapshot(store, records, topic);
    std::ranges::sort(own, {}, [](const SampleIndex::Entry& entry) { return entry.arrival; });
    return take_snapshot(store, records, topic, own);
}

void identify_writer(const RecordFile::Table& records, ContentWriter& writer) {
    // Without DDS Security, a GUID begins with the vendor id.
    const auto& prefix = writer.guid.prefix.octets;
    if (prefix[0] == 1 && !is_put_writer(writer.guid))
        writer.vendor.value = static_cast<std::uint16_t>(0x100U | prefix[1]);
    const auto publisher = find_publisher(records, writer.guid);
    if (!publisher) return;
    writer.node = publisher->node;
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
                if (auto opened = store_.segments_.open(segment); !opened)
                    return tl::unexpected(opened.error());
                return segment.file.file;
            };
            return Snapshot::Origin{open,
                                    segment.file.path(),
                                    segment.file.salt(),
                                    places_.at({segment.group, segment.writer})};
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
    for (const auto& group : groups) {
        if (group->meta.key.topic == topic && !group->is_leaving()) found.push_back(group.get());
    }
    return found;
}

FeedTopic state_of_topic(const StoreContext& store, const std::string& topic) {
    FeedTopic state{topic};
    for (const Group* group : groups_of_topic(store.groups_, topic))
        add_to_state(store.segments_, *group, state);
    return state;
}

FeedTopic own_state_of_topic(const StoreContext& store,
                             const RecordFile::Table& records,
                             const std::string& topic) {
    const FeedTopic all = state_of_topic(store, topic);
    FeedTopic own = all;
    own.revision = {};
    own.payload_bytes = 0;
    own.has_local_writer = false;
    const auto add = [&](const SampleIndex::Entry& entry, const Guid& writer) {
        own.revision = {std::max(own.revision.newest, entry.arrival), own.revision.samples + 1};
        own.payload_bytes += entry.payload_size;
        own.has_local_writer = own.has_local_writer || !is_put_writer(writer);
    };
    return visit_own(store, records, topic, add) ? own : all;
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
    std::set<std::string_view> with_copies;
    std::map<std::string_view, FeedTopic> topics;
    for (const auto& group : store.groups_) {
        if (!group->is_loaded())
            return {ticket, fail(Errc::unavailable, "the store is still being loaded")};
        const std::string& name = group->meta.key.topic;
        if (command.authors == Authors::own && !copies_in(*group, records.table()).empty())
            with_copies.insert(name);
        add_to_state(
            store.segments_, *group, topics.try_emplace(name, FeedTopic{name}).first->second);
    }
    Feed feed;
    if (const auto id = records.table().find(store_id_key()); id != records.table().end())
        feed.store = to_hex(id->second);
    for (auto& [name, topic] : topics) {
        if (topic.revision.samples == 0 && !topic.is_damaged) continue;
        if (with_copies.contains(name))
            topic = own_state_of_topic(store, records.table(), topic.topic);
        feed.topics.push_back(std::move(topic));
    }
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

Result<std::shared_ptr<ContentStream>> open_content(const StoreContext& store,
                                                    const RecordFile::Table& records,
                                                    const VersionTable& versions,
                                                    const std::string& topic,
                                                    std::uint64_t version) {
    if (version == 0) return take_snapshot(store, records, topic);
    const StoredVersion* const stored = versions.find(topic, version);
    if (stored == nullptr) return no_such_version(version);
    return VersionReader::open(store.files_, versions.path_of(stored->name));
}

std::optional<Publisher> find_publisher(const RecordFile::Table& records, const Guid& writer) {
    const auto record_of = [&](SourceRecord kind) {
        return records.find({RecordKind::identity, source_key(kind, writer)});
    };
    if (const auto found = record_of(SourceRecord::publisher); found != records.end())
        return decode_publisher(found->second);
    const auto format_2 = record_of(SourceRecord::author);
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
