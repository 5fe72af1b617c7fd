#include "store/read/topic_state.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "model/put_writer.hpp"

#include <fmt/format.h>

#include <map>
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

const Buffer* source_record(const RecordFile::Table& records, std::uint8_t kind, const Guid& guid) {
    Buffer key{kind};
    ByteWriter(key).bytes(to_octets(guid));
    const auto found = records.find({RecordKind::identity, key});
    return found == records.end() ? nullptr : &found->second;
}

// Takes node and vendor from the publisher's record (LOG-FORMAT.md, section 10).
void identify_writer(const RecordFile::Table& records, ContentWriter& writer) {
    constexpr std::size_t before_location = 12;
    constexpr std::size_t frame_order = 16;
    // Without DDS Security, a GUID begins with the vendor id.
    const auto& prefix = writer.guid.prefix.octets;
    if (prefix[0] == 1 && !is_put_writer(writer.guid))
        writer.vendor.value = static_cast<std::uint16_t>(0x100U | prefix[1]);
    if (const Buffer* const record = source_record(records, 'P', writer.guid)) {
        ByteReader in(*record);
        in.skip(before_location);
        in.skip(in.u32());
        const ByteView node = in.take(in.u32());
        writer.node.assign(node.begin(), node.end());
        in.skip(in.u32());
        for (std::uint32_t frames = in.u32(); frames > 0 && in.ok(); --frames)
            in.skip(in.u32() + frame_order);
        if (const VendorId vendor{in.u16()}; in.ok() && vendor != vendor::unknown)
            writer.vendor = vendor;
    } else if (const Buffer* const format_2 = source_record(records, 'n', writer.guid)) {
        ByteReader in(*format_2);
        in.skip(sizeof(GuidPrefix));
        const ByteView rest = in.rest();
        writer.node.assign(rest.begin(), std::ranges::find(rest, 0));
    }
}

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
                         std::uint64_t ticket) {
    std::map<std::string_view, FeedTopic> topics;
    for (const auto& group : store.groups_) {
        if (!group->is_loaded())
            return {ticket, fail(Errc::unavailable, "the store is still being loaded")};
        const std::string& name = group->meta.key.topic;
        add_to_state(
            store.segments_, *group, topics.try_emplace(name, FeedTopic{name}).first->second);
    }
    Feed feed;
    if (const auto id = records.table().find(store_id_key()); id != records.table().end())
        feed.store = to_hex(id->second);
    for (auto& [name, topic] : topics) {
        if (topic.revision.samples > 0 || topic.is_damaged) feed.topics.push_back(std::move(topic));
    }
    return {ticket, std::move(feed)};
}

Result<std::shared_ptr<Snapshot>> take_snapshot(const StoreContext& store,
                                                const RecordFile::Table& records,
                                                const std::string& topic) {
    TopicDescription description{topic};
    std::vector<const SampleIndex*> indexes;
    std::map<std::pair<GroupHandle, WriterIndex>, std::uint32_t> places;
    for (const Group* group : groups_of_topic(store.groups_, topic)) {
        if (!group->is_loaded() || group->is_degraded()) {
            return fail(
                Errc::unavailable,
                fmt::format("{} is being loaded or moved, or is not writable", group->folder));
        }
        const std::size_t known = description.writers.size();
        for (WriterIndex index = 0; index < group->writers.size(); ++index) {
            const SourceWriter& writer = group->writers[index];
            if (writer.retained == 0) continue;
            places[{group->handle, index}] = static_cast<std::uint32_t>(description.writers.size());
            description.writers.push_back(
                {.group = static_cast<std::uint32_t>(description.groups.size()),
                 .guid = writer.guid,
                 .qos = writer.policies.qos()});
            identify_writer(records, description.writers.back());
        }
        if (description.writers.size() == known) continue;
        description.groups.push_back(group->meta);
        description.groups.back().storage = group->place();
        for (const auto& history : group->histories)
            indexes.push_back(&history->index);
    }
    const auto origin_of = [&](LogId id) {
        Segment& segment = store.segments_[id];
        const auto open = [&store, &segment]() -> Result<std::shared_ptr<File>> {
            if (auto opened = store.segments_.open(segment); !opened)
                return tl::unexpected(opened.error());
            return segment.file.file;
        };
        return Snapshot::Origin{open,
                                segment.file.path(),
                                segment.file.salt(),
                                places.at({segment.group, segment.writer})};
    };
    return Snapshot::make(
        std::move(description), indexes, origin_of, store.options_.limits.open_files / 4);
}

ContentRead read_content(const StoreContext& store,
                         const RecordFile& records,
                         ReadContent command) {
    ContentPiece piece{std::move(command.snapshot)};
    if (piece.snapshot) {
        if (auto done = piece.snapshot->read(piece.bytes); !done)
            return {command.ticket, tl::unexpected(done.error())};
    } else {
        auto snapshot = take_snapshot(store, records.table(), command.topic);
        if (!snapshot) return {command.ticket, tl::unexpected(snapshot.error())};
        piece.snapshot = *std::move(snapshot);
        encode_description(piece.snapshot->description(), piece.bytes);
    }
    if (piece.snapshot->at_end()) piece.snapshot.reset();
    return {command.ticket, std::move(piece)};
}

}  // namespace durability::store
