#include "store/maintenance/retirement.hpp"

#include "store/read/describe.hpp"

#include <fmt/format.h>

namespace durability::store {

namespace {

// A publisher that was out of reach is back within this time, or is new.
constexpr Duration longest_absence = std::chrono::hours{24};

}  // namespace

WallTime saturating_add(WallTime time, Duration delay) {
    if (delay == infinite_duration) return WallTime::max();
    if (delay > Duration::zero() && time > WallTime::max() - delay) return WallTime::max();
    if (delay < Duration::zero() && time < WallTime::min() - delay) return WallTime::min();
    return time + delay;
}

void Retirement::writer_gone(const WriterGone& command, Out& out) {
    reporter_.advance_to(command.now);
    if (!groups_.contains(command.group)) return;
    Group& group = *groups_[command.group];
    groups_.note_possibly_empty(group.handle);
    SourceWriter* const found = find_writer(group, command.source_writer);
    if (found == nullptr || found->retired || segments_.is_leaving(*found)) return;
    const auto index = static_cast<WriterIndex>(found - group.writers.data());
    const Duration delay = delay_of(group, *found);
    if (delay <= Duration::zero()) return expire_writers(group, {index});
    if (found->logs.empty()) {
        // Nothing of it was ever stored: there is nothing to keep.
        out.push_back(WriterForgotten{group.handle, found->guid});
        return groups_.forget_writer(group, index);
    }
    if (groups_.retired_writers() >= options_.limits.retired_writers && !reclaim_retired_slot()) {
        reporter_.report(out,
                         EventKind::ResourceLimit,
                         {{"limit", "limits.retired_writers"},
                          {"topic", group.meta.key.topic},
                          {"writer", to_string(command.source_writer)},
                          {"effect", "its history is kept without a date"}});
        return;
    }

    // Nothing below is refused. The marker is written before the writer leaves any table, which it
    // does when its date has come; that it is retired is said when the marker is on disk.
    SourceWriter& writer = group.writers[index];
    groups_.set_retired(writer, true);
    writer.expiry_this_run = true;
    writer.delay = delay;
    writer.expires = saturating_add(command.now, delay);
    writer_.write_expiry(group, index, out);
    writer_.flush(out);
    const std::string delay_text = delay == infinite_duration
                                       ? std::string("infinite")
                                       : fmt::format("{}ms", delay / std::chrono::milliseconds{1});
    Event event = reporter_.event_of(EventKind::WriterRetired,
                                     {{"topic", group.meta.key.topic},
                                      {"writer", to_string(command.source_writer)},
                                      {"retained", std::to_string(group.writers[index].retained)},
                                      {"delay", delay_text}});
    committer_.report_when_durable(group, std::move(event));
}

void Retirement::resume_writer(const ResumeWriter& command, Out& out) {
    WriterResumed answer{command.ticket, {command.source_writer, {}, false, {}}};
    SourceWriter* const writer = groups_.contains(command.group)
                                     ? find_writer(*groups_[command.group], command.source_writer)
                                     : nullptr;
    if (writer != nullptr && !segments_.is_leaving(*writer)) {
        Group& group = *groups_[command.group];
        const auto index = static_cast<WriterIndex>(writer - group.writers.data());
        if (writer->retired) {
            // Its time is over and its samples are gone, as after a crash amid their removal: its
            // numbers must not outlive them.
            if (writer->retained == 0 && reporter_.now() >= writer->expires &&
                !is_replaced(group, *writer))
                writer_.forget_numbers(group, index, out);
            SourceWriter& back = group.writers[index];
            groups_.set_retired(back, false);
            back.expires = WallTime::max();
            writer_.write_expiry(group, index, out);
            writer_.flush(out);
        }
        answer.writer = describe(segments_, group.writers[index]);
    }
    out.push_back(answer);
}

void Retirement::writer_restarted(const WriterRestarted& command, Out& out) {
    if (!groups_.contains(command.group)) return;
    Group& group = *groups_[command.group];
    committer_.cancel_watermarks(group, command.transport_writer);
    SourceWriter* const writer = find_writer(group, command.source_writer);
    if (writer == nullptr) return;
    writer_.forget_numbers(group, static_cast<WriterIndex>(writer - group.writers.data()), out);
    writer_.flush(out);
}

void Retirement::update_expiry_dates(Group& group, Out& out) {
    for (WriterIndex index = 0; index < group.writers.size(); ++index) {
        SourceWriter& writer = group.writers[index];
        if (!writer.retired) continue;
        const Duration delay = delay_of(group, writer);
        if (writer.delay == delay) continue;
        const bool had_date = writer.delay != infinite_duration;
        // Without a date it is not known when the writer ended: the delay begins now.
        const WallTime ended =
            had_date ? saturating_add(writer.expires, -writer.delay) : reporter_.now();
        writer.expiry_this_run = writer.expiry_this_run || !had_date;
        writer.expires = saturating_add(ended, delay);
        writer.delay = delay;
        writer_.write_expiry(group, index, out);
    }
    writer_.flush(out);
}

void Retirement::expire_writers(Group& group, const std::vector<WriterIndex>& writers) {
    std::vector<bool> obsolete(group.writers.size(), false);
    bool affected = false;
    for (const WriterIndex index : writers) {
        SourceWriter& writer = group.writers[index];
        obsolete[index] = true;
        affected = affected || writer.retained > 0;
        group.work.expired.push_back({index, writer.guid, writer.retained});
        // Its slot is free at once. What it sends should it come back is new.
        groups_.set_retired(writer, false);
        writer.leaving = true;
        writer.has_active = false;
        writer.known.clear();
        writer.synced = writer.last_unregister = writer.passed = {};
    }
    if (affected) {
        evictor_.evict_if(group, [&](const SampleIndex::Entry& entry) {
            return obsolete[segments_[entry.log].writer];
        });
    }
    evictor_.account(group);
    // Without the list of what is retained, what these samples had replaced could come back.
    group.work.checkpoint = true;
    for (const WriterIndex index : writers) {
        const std::vector<LogId> all = group.writers[index].logs;
        for (const LogId id : all) {
            if (!segments_[id].obsolete) segments_.mark_obsolete(id);
        }
    }
    groups_.schedule_work(group);
}

void Retirement::finish_expiry(Group& group, const GroupWork::Expired& expired, Out& out) {
    SourceWriter& writer = group.writers[expired.writer];
    if (!writer.in_use || writer.guid != expired.guid || !writer.leaving) return;
    if (expired.samples > 0) {
        reporter_.report(out,
                         EventKind::WriterExpired,
                         {{"topic", group.meta.key.topic},
                          {"writer", to_string(writer.guid)},
                          {"samples", std::to_string(expired.samples)}});
    }
    if (writer.logs.empty()) {
        out.push_back(WriterForgotten{group.handle, writer.guid});
        groups_.forget_writer(group, expired.writer);
    } else {
        // It came back meanwhile, and may have left once more.
        writer.leaving = segments_.is_leaving(writer);
    }
}

Duration Retirement::delay_of(Group& group, const SourceWriter& writer) {
    const Duration delay = group.meta.contract.cleanup_delay;
    if (writer.retained > 0) return delay;
    return is_replaced(group, writer) ? longest_absence : std::min(delay, longest_absence);
}

bool Retirement::is_replaced(Group& group, const SourceWriter& writer) {
    return writer.retained == 0 && history_of(group, writer).index.size() > 0;
}

bool Retirement::reclaim_retired_slot() {
    // Since the limit was lowered one slot may not be enough.
    const std::uint64_t needed = groups_.retired_writers() - options_.limits.retired_writers + 1;
    // A retired writer of which nothing is retained any more keeps only its numbers; it goes first.
    std::vector<std::pair<Group*, WriterIndex>> empty;
    for (const auto& group : groups_) {
        if (group->is_degraded()) continue;
        for (WriterIndex index = 0; index < group->writers.size() && empty.size() < needed;
             ++index) {
            const SourceWriter& writer = group->writers[index];
            if (writer.in_use && writer.retired && writer.retained == 0)
                empty.emplace_back(group.get(), index);
        }
    }
    if (empty.size() < needed) return false;
    for (const auto& [group, index] : empty)
        expire_writers(*group, {index});
    return true;
}

}  // namespace durability::store
