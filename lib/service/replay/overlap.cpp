#include "service/replay/overlap.hpp"

#include <algorithm>

namespace durability::service {

void Overlap::open(const Guid& writer, const Window& window) {
    entries_.try_emplace(writer,
                         Entry{.window = window, .due = after(window.since, window.if_prompt)});
}

void Overlap::note(Entry& entry, SequenceRange held) {
    Window& window = entry.window;
    // A HEARTBEAT that was overtaken by a later one names too few samples.
    held.last = std::max(held.last, window.known_through);
    if (!window.serves_history) held.first = next(held.last);
    const SequenceNumber first_needed =
        entry.promised.empty() ? next(window.known_through)
                               : std::min(entry.promised.first, next(window.known_through));
    // A late answer can promise less than the daemon has already received.
    const bool has_written = held.last > window.known_through ||
                             (!entry.promised.empty() && held.last > entry.promised.last);
    if (held.first > first_needed || (window.drops_inside && has_written)) {
        const Dropped first{window.known_through, entry.promised, held, window.since};
        dropped_.try_emplace(window.source, first).first->second.after = held;
    }
    window.known_through = std::max(window.known_through, held.last);
    entry.promised = held;
}

void Overlap::on_answer(const Guid& writer,
                        SequenceRange held,
                        bool is_promise,
                        SequenceNumber received) {
    const auto found = entries_.find(writer);
    if (found == entries_.end() || found->second.phase == Phase::quiet) return;
    Entry& entry = found->second;
    if (is_promise && entry.window.serves_history && entry.promised.empty()) entry.promised = held;
    const SequenceNumber known_before = entry.window.known_through;
    note(entry, held);
    // Only stored samples can be sent, and only those that replaced others show which ones the
    // writer has dropped.
    if ((entry.window.drops_inside || !entry.window.serves_history) && received < held.last) {
        entry.window.known_through = std::max(known_before, received);
        entry.promised.last = received;
        if (entry.phase == Phase::pausing || entry.phase == Phase::closing)
            ahead_.insert_or_assign(writer, Ahead{entry, held}).first->second.entry.due =
                MonoTime::min();
    }
    if (entry.phase == Phase::pausing) entry.phase = Phase::quiet;
    if (entry.phase == Phase::closing) entries_.erase(found);
}

// Handover decides on the samples that the writer still held.
void Overlap::on_end(const Guid& writer, SequenceNumber first_held) {
    if (const auto ahead = ahead_.extract(writer)) note(ahead.mapped().entry, ahead.mapped().held);
    const auto ended = entries_.extract(writer);
    if (!ended || ended.mapped().phase == Phase::quiet) return;
    note(ended.mapped(), {first_held, previous(max_sequence_number)});
}

void Overlap::add_tail(const Guid& source, SequenceNumber after, MonoTime now) {
    const SequenceRange nothing{max_sequence_number, previous(max_sequence_number)};
    dropped_.try_emplace(source, Dropped{after, {}, nothing, now}).first->second.after = nothing;
}

bool Overlap::advance(Entry& entry,
                      const Handover::Evidence& evidence,
                      const Guid& writer,
                      MonoTime now) {
    const Window& window = entry.window;
    const WriterEvidence known = evidence(writer, window.since);
    const MonoTime limit = after(window.since, Timing::rediscovery);
    MonoTime until =
        std::min(limit, after(std::max(window.since, known.discovered_by), window.otherwise));
    if (entry.phase == Phase::early && known.is_prompt) {
        entry.due = std::min(known.discovered_by, limit);
        if (now < entry.due) return false;
        entry.phase = window.is_between_hosts ? Phase::pausing : Phase::closing;
        entry.due = window.is_between_hosts ? until : MonoTime::max();
        return true;
    }
    const bool is_paused = entry.phase == Phase::pausing || entry.phase == Phase::quiet;
    if (is_paused && known.missed < window.since) {
        entry.due = now < until ? until : MonoTime::max();
        return false;
    }
    // Between hosts a lost probe stands for lost announcements. On one host it shows a busy
    // process.
    if (known.missed >= window.since)
        until = window.is_between_hosts
                    ? limit
                    : std::clamp(after(known.missed, window.otherwise), until, limit);
    entry.phase = now < until ? Phase::long_ : Phase::closing;
    entry.due = now < until ? std::min(until, after(now, Timing::unreachable)) : MonoTime::max();
    return true;
}

void Overlap::catch_up(const Handover::Evidence& evidence, MonoTime now) {
    for (auto& [writer, ahead] : ahead_) {
        Entry& entry = ahead.entry;
        if (now < entry.due) continue;
        const bool has_all = evidence(writer, entry.window.since).received >= ahead.held.last;
        const bool is_late = now > after(entry.window.since, Timing::rediscovery);
        entry.due = has_all ? MonoTime::max()
                            : after(now, is_late ? Timing::unreachable : Timing::next_sample);
        if (has_all) note(entry, ahead.held);
    }
    std::erase_if(ahead_, [](const auto& one) { return one.second.entry.due == MonoTime::max(); });
}

std::vector<Guid> Overlap::step(const Handover::Evidence& evidence, MonoTime now) {
    catch_up(evidence, now);
    std::vector<Guid> probes;
    for (auto& [writer, entry] : entries_) {
        if (now >= entry.due && advance(entry, evidence, writer, now)) probes.push_back(writer);
    }
    std::erase_if(entries_, [](const auto& one) {
        return one.second.due == MonoTime::max() && one.second.phase != Phase::closing;
    });
    return probes;
}

MonoTime Overlap::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const auto& [writer, entry] : entries_)
        due = std::min(due, entry.due);
    for (const auto& [writer, ahead] : ahead_)
        due = std::min(due, ahead.entry.due);
    return due;
}

std::multimap<Guid, MonoTime> Overlap::unconfirmed() const {
    std::multimap<Guid, MonoTime> sources;
    for (const auto& [writer, entry] : entries_) {
        if (entry.due != MonoTime::max()) sources.emplace(entry.window.source, entry.window.since);
    }
    for (const auto& [writer, ahead] : ahead_)
        sources.emplace(ahead.entry.window.source, ahead.entry.window.since);
    for (const auto& [source, dropped] : dropped_)
        sources.emplace(source, dropped.since);
    return sources;
}

bool Overlap::is_open() const {
    return has_dropped() || next_deadline() != MonoTime::max();
}

}  // namespace durability::service
