#include "service/topics/stall_monitor.hpp"

#include "service/ingest/ack_gate.hpp"
#include "service/replay/delivery_table.hpp"

#include <fmt/format.h>

namespace durability::service {
namespace {

constexpr Duration stall_check_interval = std::chrono::seconds{1};

// What the daemon is waiting for from the writer; empty if nothing.
Stall outstanding_of(const discovery::EndpointData& writer,
                     const rtps::WriterStatus& status,
                     bool sent_unreadable) {
    if (sent_unreadable) {
        return {"the writer sends batches (submessages 0x18, 0x19), which the daemon cannot read",
                "turn off batching for this writer"};
    }
    if (status.missing > 0) {
        return {
            fmt::format("sample {} was requested and does not arrive", status.received.value + 1),
            "check the link to the writer's host; with Fast DDS LARGE_DATA, leave max_msg_size "
            "at its default"};
    }
    // Other vendors may stay silent until they have a sample.
    const bool always_answers =
        writer.qos.reliability == ReliabilityKind::reliable &&
        (writer.vendor == vendor::eclipse || writer.vendor == vendor::eprosima);
    if (always_answers && !status.heartbeat_seen && status.samples == 0) {
        return {"the writer does not answer the daemon's reader",
                "check that the daemon's datagrams reach the writer's process, and the reverse"};
    }
    return {};
}

// Such a process may have crashed, which its lease will tell.
bool is_silent_since(const discovery::RemoteParticipant* owner, MonoTime since) {
    return owner != nullptr && !owner->is_listed &&
           owner->heard <= after(since, stall_check_interval);
}

// A silent writer is reported only if it has announced samples that the store lacks.
bool may_have_crashed(const discovery::RemoteParticipant* owner,
                      const Publisher& writer,
                      const rtps::WriterStatus& status,
                      MonoTime since) {
    return is_silent_since(owner, since) &&
           (status.heartbeat_seen
                ? status.missing > 0 && status.announced_last <= writer.copied_through
                : status.samples == 0);
}

Stall outstanding_of(Wait wait, const rtps::ReplayWriter::ReaderStatus& status) {
    if (wait == Wait::announcement) {
        return {"the reader's process does not acknowledge the replay writer",
                "check that the daemon's datagrams reach the reader's process, and the reverse"};
    }
    if (!status.has_unacknowledged) return {};
    return {"the reader does not acknowledge the history that it is sent",
            "check the link to the reader's host, and that the application takes its samples; "
            "Fast DDS needs a maxMessageSize of at least 1200"};
}

}  // namespace

void StallMonitor::tick(Now now) {
    if (now.mono < next_check_) return;
    next_check_ = after(now.mono, stall_check_interval);
    Watches before = std::exchange(watches_, {});
    check_writers(before, now);
    check_readers(before, now);
}

const Stall* StallMonitor::of_group(const ServedGroup& group) const {
    for (const auto& [guid, writer] : group.writers) {
        if (const Stall* const stall = of_writer(guid)) return stall;
    }
    const auto reader = stalled_readers_.find(group.replay.guid.entity);
    return reader == stalled_readers_.end() ? nullptr : find(reader->second);
}

const Stall* StallMonitor::find(const Key& key) const {
    const auto found = watches_.find(key);
    if (found == watches_.end() || found->second.stall.reason.empty()) return nullptr;
    return &found->second.stall;
}

StallMonitor::Watch& StallMonitor::renew(Watches& before,
                                         const Key& key,
                                         std::uint64_t progress,
                                         MonoTime now) {
    auto known = before.extract(key);
    if (known && known.mapped().progress == progress)
        return watches_.insert(std::move(known)).position->second;
    return watches_[key] = {.progress = progress, .since = now, .stall = {}};
}

bool StallMonitor::update(Watch& watch, Stall cause, MonoTime now) {
    if (cause.reason.empty()) watch.since = now;
    const bool was_stalled = !watch.stall.reason.empty();
    watch.stall = now - watch.since >= timeout ? std::move(cause) : Stall{};
    return !was_stalled && !watch.stall.reason.empty();
}

// The writer may be waiting for an acknowledgement, or limits.buffers may drop what it sends.
bool StallMonitor::is_held_back(const rtps::WriterStatus& status, MonoTime now) const {
    return status.committed < status.received || (status.dropped > 0 && now < buffers_full_until_);
}

void StallMonitor::check_writers(Watches& before, Now now) {
    suspect_matches_.clear();
    const std::uint64_t refused = observed_.ingest.receive_memory().fragments.refused();
    if (std::exchange(refused_fragments_, refused) != refused)
        buffers_full_until_ = after(now.mono, timeout);
    for (const auto& [name, group] : context_.groups.all()) {
        for (const auto& [guid, writer] : group->writers) {
            // Backpressure has its own state and event.
            if (context_.store_blocked || observed_.gate.is_paused(group->handle, guid)) continue;
            const auto status = observed_.ingest.writer_status(guid);
            if (!status) continue;
            const Key key{guid, {}};
            const auto received = static_cast<std::uint64_t>(status->received.value);
            Watch& watch = renew(before, key, received + status->fragments, now.mono);
            if (watch.since == now.mono && status->samples > 0)
                watch.unreadable = status->unreadable;
            const bool sent_unreadable = status->unreadable > watch.unreadable;
            if (may_have_crashed(observed_.ingest.spdp().find(guid.prefix),
                                 observed_.sources.of(writer.source),
                                 *status,
                                 watch.since))
                continue;
            if (update(watch, outstanding_of(writer.data, *status, sent_unreadable), now.mono))
                report(EventKind::WriterStalled, name.topic, key, now);
            if (!watch.stall.reason.empty() && !sent_unreadable && !is_held_back(*status, now.mono))
                suspect_matches_.push_back(guid);
        }
    }
}

void StallMonitor::check_readers(Watches& before, Now now) {
    stalled_readers_.clear();
    for (const auto& [name, delivery] : observed_.deliveries.all()) {
        for (const auto& [guid, reader] : delivery.readers()) {
            if (reader.state == LateReader::State::done) continue;
            const auto status = observed_.replay.replay_writer(name.writer)->status(guid);
            if (!status) continue;
            const Key key{guid, name.writer};
            Watch& watch = renew(before, key, status->progress, now.mono);
            const Wait wait = delivery.waits_for(reader, now.mono);
            if ((reader.is_daemon() || wait == Wait::announcement) &&
                is_silent_since(observed_.replay.spdp().find(guid.prefix), watch.since))
                continue;
            if (update(watch, outstanding_of(wait, *status), now.mono))
                report(EventKind::ReaderStalled, reader.data.topic, key, now);
            if (!watch.stall.reason.empty()) stalled_readers_.emplace(name.writer, key);
        }
    }
}

void StallMonitor::report(EventKind kind, const std::string& topic, const Key& key, Now now) {
    const Stall& stall = watches_.at(key).stall;
    const std::string endpoint = to_string(key.first);
    context_.report(
        context_.domain_event(kind,
                              {{"topic", topic},
                               {kind == EventKind::WriterStalled ? "writer" : "reader", endpoint},
                               {"reason", stall.reason},
                               {"cure", stall.cure}}),
        endpoint,
        now);
}

}  // namespace durability::service
