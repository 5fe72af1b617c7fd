#include "service/ingest/stream_watch.hpp"

#include "service/core/sample_pace.hpp"
#include "service/ros/buffer_channels.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// Each count writes an entity id to the disk, so a lasting stream is counted rarely.
MonoTime next_count(MonoTime stream_since, MonoTime now) {
    return after(now,
                 std::clamp<Duration>(
                     (now - stream_since) / 2, std::chrono::seconds{3}, std::chrono::minutes{10}));
}

// The names of other endpoints begin with a topic, which is never empty.
std::string name_of_counter(const Guid& writer) {
    return "\x1fstream " + to_string(writer);
}

}  // namespace

void StreamWatch::add(const discovery::EndpointData& writer, MonoTime now) {
    admission_.on_stream(writer);
    streams_.try_emplace(writer.guid, Stream{now, next_count(now, now)});
}

void StreamWatch::begin_count(const discovery::EndpointData& writer, Stream& stream, MonoTime now) {
    const discovery::RemoteParticipant* owner = participant_.spdp().find(writer.guid.prefix);
    const Duration relay =
        owner != nullptr && owner->is_client() ? Timing::server_relay : Duration{};
    stream = {stream.since,
              after(now, SamplePace::window + relay),
              context_.claim(Side::ingest, name_of_counter(writer.guid), EntityKind::reader_no_key),
              now};
    discovery::EndpointData reader =
        readers_.describe(announced_key(writer), stream.reader, ReliabilityKind::best_effort);
    reader.qos.durability = DurabilityKind::volatile_;
    reader.qos.user_data = types::type_hash_in(writer.qos.user_data);
    participant_.add_reader(
        reader, [prefix = writer.guid.prefix](const GuidPrefix& peer) { return peer == prefix; });
    participant_.match_writer(stream.reader, writer, {}, now);
}

void StreamWatch::end_count(const Guid& writer, Stream& stream) {
    if (stream.reader == entity::unknown) return;
    readers_.retract(name_of_counter(writer), std::exchange(stream.reader, entity::unknown));
    // The writer's echo readers are unmatched together with that reader.
    if (const auto refused = admission_.refused().find(writer);
        refused != admission_.refused().end())
        readers_.attach_echoes(refused->second.data);
}

void StreamWatch::take_samples(MonoTime now) {
    if (streams_.empty()) return;
    std::erase_if(participant_.samples(), [&](const rtps::ReceivedSample& sample) {
        const auto found = streams_.find(sample.writer);
        if (found == streams_.end() || found->second.reader == entity::unknown ||
            context_.groups.of_writer(sample.writer) != nullptr)
            return false;
        Stream& stream = found->second;
        if (stream.first.value == 0) {
            stream.first = sample.number;
            stream.due = after(now, SamplePace::window);
        }
        if (sample.number.value - stream.first.value >= SamplePace::window / SamplePace::interval) {
            stream.is_fast = true;
            stream.due = now;
        }
        return true;
    });
}

bool StreamWatch::advance(const Guid& writer, Stream& stream, MonoTime now) {
    const auto refused = admission_.refused().find(writer);
    if (refused == admission_.refused().end() || refused->second.verdict != ServeVerdict::stream) {
        end_count(writer, stream);
        return false;
    }
    if (now < stream.due) return true;
    if (stream.reader == entity::unknown) {
        begin_count(refused->second.data, stream, now);
        return true;
    }
    end_count(writer, stream);
    stream.due = next_count(stream.since, now);
    // The silence of a process that has crashed or hangs says nothing about its pace.
    const discovery::RemoteParticipant* owner = participant_.spdp().find(writer.prefix);
    return stream.is_fast || owner == nullptr ||
           (owner->heard <= stream.asked && !owner->is_client());
}

void StreamWatch::tick(MonoTime now) {
    for (auto at = streams_.begin(); at != streams_.end();) {
        if (advance(at->first, at->second, now)) {
            ++at;
        } else {
            admission_.on_stream_ended(at->first);
            at = streams_.erase(at);
        }
    }
}

MonoTime StreamWatch::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const auto& [writer, stream] : streams_)
        due = std::min(due, stream.due);
    return due;
}

std::vector<std::string> StreamWatch::reader_names() const {
    std::vector<std::string> names;
    for (const auto& [writer, stream] : streams_) {
        if (stream.reader != entity::unknown) names.push_back(name_of_counter(writer));
    }
    return names;
}

}  // namespace durability::service
