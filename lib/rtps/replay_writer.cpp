#include "rtps/replay_writer.hpp"

#include <algorithm>

namespace durability::rtps {
namespace {

// A reader of a live process answers a HEARTBEAT within milliseconds; one that does not for this
// long is broken, and the reader that waits for it is served all the same.
constexpr Duration barrier_patience = std::chrono::seconds{10};
// A sibling's own round may also wait for a discovery window, which takes up to 15 s.
constexpr Duration turn_patience = barrier_patience + std::chrono::seconds{15};

// See ReplayReader::allow_large_fragments().
bool is_single_use(const ReplayShare& share, const ReplayReader& reader) {
    return share.largest_payload > replay_pace::poll_octets && reader.may_take_large_fragments();
}

}  // namespace

ReplayWriter::ReplayWriter(EntityId own, std::int32_t first_count)
    : own_(own), heartbeat_count_(first_count) {}

void ReplayWriter::resume_process(const GuidPrefix& process, ReplayNumbers numbers) {
    Process& entry = processes_[process];
    if (entry.numbers.last() >= numbers.last()) return;
    entry.numbers = std::move(numbers);
    entry.contacted = true;
    entry.confirmed = true;
}

void ReplayWriter::match(const Guid& reader,
                         const GuidPrefix& process,
                         DestinationPtr destination,
                         ReplayReaderTraits traits) {
    if (index_.contains(reader)) return;
    Process& entry = process_of(process);
    entry.readers.push_back(std::make_unique<ReplayReader>(
        reader, ReplayChannel(own_, reader.entity, std::move(destination)), traits));
    index_.emplace(reader, Place{&entry, entry.readers.back().get()});
}

// The numbers stay: Cyclone DDS keeps its proxy writer, and with it the position, without readers.
void ReplayWriter::unmatch(const Guid& reader) {
    const auto known = index_.extract(reader);
    if (!known) return;
    const auto [process, gone] = known.mapped();
    process->prepared.erase(reader);
    process->follows.erase(reader);
    std::erase_if(process->readers,
                  [&, gone = gone](const auto& one) { return one.get() == gone; });
}

void ReplayWriter::lose_process(const GuidPrefix& process) {
    const auto entry = processes_.find(process);
    if (entry == processes_.end()) return;
    entry->second.contacted = entry->second.confirmed = entry->second.singly = false;
    entry->second.barriers.clear();
    if (entry->second.has_skipped_tail) entry->second.numbers.retire();
}

void ReplayWriter::forget_process(const GuidPrefix& process, bool may_return) {
    const auto entry = processes_.extract(process);
    if (!entry) return;
    const Process& gone = entry.mapped();
    for (const auto& reader : gone.readers)
        index_.erase(reader->guid());
    if (!may_return) return;
    ReplayNumbers& used_up = processes_[forgotten_processes].numbers;
    used_up = ReplayNumbers(std::max(used_up.last(), gone.numbers.last()));
}

ReplayWriter::Process& ReplayWriter::process_of(const GuidPrefix& name) {
    const auto [entry, is_new] = processes_.try_emplace(name);
    const ReplayNumbers* const used_up = numbers(forgotten_processes);
    if (is_new && used_up != nullptr) entry->second.numbers = *used_up;
    return entry->second;
}

bool ReplayWriter::is_matched(const Guid& reader) const {
    return index_.contains(reader);
}

bool ReplayWriter::asks_position(const Guid& reader) const {
    const ReplayReader* const target = find(reader).reader;
    return target != nullptr && target->asks_position();
}

std::vector<Guid> ReplayWriter::readers() const {
    std::vector<Guid> result;
    for (const auto& [guid, place] : index_)
        result.push_back(guid);
    return result;
}

bool ReplayWriter::process_contacted(const GuidPrefix& process) const {
    const auto entry = processes_.find(process);
    return entry != processes_.end() && entry->second.contacted;
}

const ReplayNumbers* ReplayWriter::numbers(const GuidPrefix& process) const {
    const auto entry = processes_.find(process);
    return entry == processes_.end() ? nullptr : &entry->second.numbers;
}

std::vector<ArrivalRange> ReplayWriter::unacknowledged(const Guid& reader) const {
    const auto [process, target] = find(reader);
    if (target == nullptr) return {};
    std::vector<ArrivalRange> result;
    for (const SequenceRange& range : target->unacknowledged()) {
        // The number behind a set stands for no sample.
        const auto arrivals = process->numbers.arrivals(range);
        result.insert(result.end(), arrivals.begin(), arrivals.end());
    }
    return merge(std::move(result));
}

std::optional<Arrival> ReplayWriter::first_unacknowledged(const Guid& reader) const {
    const auto [process, target] = find(reader);
    const auto number =
        target == nullptr ? std::nullopt : target->share().next_owned(target->acked());
    return number ? process->numbers.find(*number) : std::nullopt;
}

ReplayWriter::Place ReplayWriter::find(const Guid& reader) const {
    const auto entry = index_.find(reader);
    return entry == index_.end() ? Place{} : entry->second;
}

void ReplayWriter::prepare(std::vector<ReplayShare> shares, const HistoryOrder& order) {
    // Taken before any share is numbered, so that the readers of a process get the same numbers.
    SequenceNumber used{0};
    for (const ReplayShare& share : shares) {
        const Process* const process = find(share.reader).process;
        if (process != nullptr && share.needs_new_numbers) used = process->numbers.last();
    }
    if (shares.size() > 1 || (shares.size() == 1 && !shares.front().reserved.empty())) {
        std::vector<ArrivalRange> owed;
        std::vector<ArrivalRange> open;
        Process* process = nullptr;
        SequenceNumber above = used;
        for (const ReplayShare& share : shares) {
            owed.insert(owed.end(), share.owed.begin(), share.owed.end());
            owed.insert(owed.end(), share.reserved.begin(), share.reserved.end());
            open.insert(open.end(), share.open.begin(), share.open.end());
            const Place place = find(share.reader);
            if (place.reader == nullptr) continue;
            process = place.process;
            above = std::max(above, place.reader->share().high());
        }
        if (process == nullptr) return;
        owed = merge(std::move(owed));
        const std::vector<SequenceRange> first =
            process->numbers.assign(order.sorted(owed), above).owned;
        // What is left open for one and owed to another has to be numbered twice: then for the
        // former, and last.
        if (!overlap(owed, merge(open)))
            process->numbers.assign(order.sorted(merge(std::move(open))),
                                    first.empty() ? above : first.back().last);
    }
    std::erase_if(shares, [this](const ReplayShare& share) {
        const ReplayReader* const target = find(share.reader).reader;
        return target == nullptr || (target->begun() && !target->has_its_share());
    });
    // A sample's latest number is reused, so all owed samples precede the numbers of any open tail.
    for (const ReplayShare& share : shares) {
        const auto [process, target] = find(share.reader);
        if (is_single_use(share, *target)) continue;
        process->prepared[share.reader].owned =
            process->numbers
                .assign(order.sorted(share.owed), std::max(used, target->share().high()))
                .owned;
    }
    for (const ReplayShare& share : shares)
        prepare_rest(find(share.reader), share, order, used);
}

void ReplayWriter::prepare_rest(const Place& place,
                                const ReplayShare& share,
                                const HistoryOrder& order,
                                SequenceNumber used) {
    const auto [process, target] = place;
    Process::Prepared& prepared = process->prepared[share.reader];
    const SequenceNumber first_fresh = next(process->numbers.last());
    SequenceNumber above = std::max(used, target->share().high());
    if (is_single_use(share, *target)) {
        above = previous(first_fresh);
        prepared.owned = process->numbers.assign(order.sorted(share.owed), above).owned;
    }
    if (!prepared.owned.empty()) above = prepared.owned.back().last;
    prepared.open = process->numbers.assign(order.sorted(share.open), above).owned;
    prepared.end.reset();
    prepared.follows = share.follows;
    if (share.ends_sets && !(prepared.owned.empty() && prepared.open.empty()))
        prepared.end = process->numbers.skip();
    if (!is_single_use(share, *target)) return;
    process->numbers.retire();
    target->allow_large_fragments({first_fresh, process->numbers.last()});
}

void ReplayWriter::begin(const Guid& reader, MonoTime now, bool singly) {
    const auto [process, target] = find(reader);
    if (target == nullptr || (target->begun() && !target->has_its_share())) return;
    process->singly = process->singly || singly;
    auto prepared = process->prepared.extract(reader);
    const Process::Prepared nothing;
    const Process::Prepared& share = prepared ? prepared.mapped() : nothing;
    target->begin(share.owned, share.open, process->numbers.last(), now, share.end);
    guard(*process, *target, now);
    if (!share.follows.empty() && !(share.owned.empty() && share.open.empty()))
        follow(*process, reader, share.follows, now);
}

// A sibling may have matched the writer anew without the daemon's knowledge, so it is asked again.
void ReplayWriter::follow(Process& process,
                          const Guid& reader,
                          std::vector<Guid> siblings,
                          MonoTime now) {
    for (const Guid& guid : siblings) {
        if (ReplayReader* const sibling = find(guid).reader)
            sibling->confirm_position(process.numbers.last(), now);
    }
    process.follows[reader] = {std::move(siblings), after(now, turn_patience)};
}

bool ReplayWriter::have_caught_up(const std::vector<Guid>& readers) const {
    return std::ranges::none_of(readers, [this](const Guid& guid) {
        const ReplayReader* const reader = find(guid).reader;
        return reader != nullptr && reader->is_catching_up();
    });
}

void ReplayWriter::go_on(const Guid& reader) {
    const auto [process, target] = find(reader);
    if (target == nullptr || target->begun()) return;
    // An empty HEARTBEAT would end the history of a sibling reader that is not discovered yet.
    if (target->traits().shares_position && process->numbers.last() == SequenceNumber{0})
        process->numbers.skip();
    target->go_on(process->numbers.last());
}

void ReplayWriter::expect_single_reader(const GuidPrefix& process) {
    const auto found = processes_.find(process);
    if (found == processes_.end() || found->second.confirmed) return;
    const bool any_begun = std::ranges::any_of(found->second.readers,
                                               [](const auto& reader) { return reader->begun(); });
    found->second.singly = found->second.singly || any_begun;
}

void ReplayWriter::close(const Guid& reader, std::span<const ArrivalRange> send, MonoTime now) {
    const Place place = find(reader);
    ReplayReader* const target = place.reader;
    if (target == nullptr || !target->begun() || target->share().open().empty()) return;
    std::vector<SequenceRange> owned;
    const auto is_sent = [&](SequenceNumber number) {
        const auto arrival = place.process->numbers.find(number);
        if (!arrival) return false;
        const auto range = std::ranges::lower_bound(send, *arrival, {}, &ArrivalRange::last);
        return range != send.end() && range->first <= *arrival;
    };
    for (const SequenceRange& open : target->share().open()) {
        if (send.empty()) break;
        for (SequenceNumber number = open.first; number <= open.last; number = next(number)) {
            if (!is_sent(number)) continue;
            if (!owned.empty() && next(owned.back().last) == number) {
                owned.back().last = number;
            } else {
                owned.push_back({number, number});
            }
        }
    }
    if (!std::ranges::equal(owned, target->share().open())) place.process->has_skipped_tail = true;
    target->close(owned, now);
    if (!owned.empty()) guard(*place.process, *target, now);
    // The reader may have acknowledged the open numbers to an earlier run of the daemon.
    note_completion(*target, false);
}

// The first delivery also avoids volatile readers that are not discovered yet, unless a durable
// reader depends on the shared position.
void ReplayWriter::bypass_volatile(Process& process, ReplayReader& target) {
    if (target.share().samples() == 0) return;
    const ReplayReader* sibling = nullptr;
    bool all_catch_up = true;
    for (const auto& reader : process.readers) {
        if (reader->traits().is_volatile && reader.get() != &target) {
            sibling = reader.get();
        } else if (!reader->traits().catches_up) {
            all_catch_up = false;
        }
    }
    target.bypass(sibling);
    if (sibling != nullptr || (all_catch_up && !process.contacted)) process.singly = true;
}

void ReplayWriter::guard(Process& process, ReplayReader& target, MonoTime now) {
    if (!target.traits().shares_position) return;
    bypass_volatile(process, target);
    // Those above what each of them was told of, whether this reader or an earlier one made them.
    const SequenceNumber last = process.numbers.last();
    SequenceNumber from = next(last);
    const auto is_behind = [&](const auto& other) {
        return other.get() != &target && other->begun() && other->traits().reliable &&
               other->share().high() < last;
    };
    for (const auto& other : process.readers) {
        if (is_behind(other)) from = std::min(from, next(other->share().high()));
    }
    if (!target.share().owns_any({from, last})) return;
    for (const auto& other : process.readers) {
        if (is_behind(other)) other->extend(last, now);
    }
    process.barriers.push_back({from, last, after(now, barrier_patience)});
}

bool ReplayWriter::others_confirmed(const Process& process, const Process::Barrier& barrier) const {
    return std::ranges::all_of(process.readers, [&](const auto& other) {
        if (!other->begun() || !other->traits().reliable || process.follows.contains(other->guid()))
            return true;
        // Those that own numbers of the range wait with the first of them.
        // So do those to which they may still come.
        return other->share().high() < barrier.from || other->acked() > barrier.to ||
               other->share().owns_any({barrier.from, barrier.to}) ||
               other->share().is_open({barrier.from, barrier.to});
    });
}

bool ReplayWriter::lift_barriers(Process& process, MonoTime now) {
    std::size_t lifted = std::erase_if(process.barriers, [&](const Process::Barrier& barrier) {
        return now >= barrier.give_up || others_confirmed(process, barrier);
    });
    lifted += std::erase_if(process.follows, [&](const auto& one) {
        return now >= one.second.give_up || have_caught_up(one.second.after);
    });
    return lifted > 0;
}

SequenceNumber ReplayWriter::barrier_of(const Process& process, const ReplayReader& reader) {
    if (process.follows.contains(reader.guid())) return SequenceNumber{1};
    SequenceNumber barrier = max_sequence_number;
    for (const auto& entry : process.barriers) {
        if (reader.share().owns_any({entry.from, entry.to}))
            barrier = std::min(barrier, entry.from);
    }
    return barrier;
}

ReplayContext ReplayWriter::context(Process& process, const ReplayReader& reader) {
    return ReplayContext{heartbeat_count_,
                         process.numbers,
                         process.confirmed,
                         barrier_of(process, reader),
                         process.singly};
}

void ReplayWriter::note_completion(const ReplayReader& reader, bool was_settled) {
    if (!was_settled && reader.settled()) completed_.push_back({reader.guid()});
}

bool ReplayWriter::held(const Process& process, const ReplayReader& reader, MonoTime now) {
    if (!reader.traits().shares_position || reader.share().samples() > 0) return false;
    if (now < reader.quiet_until()) return true;
    // A barrier waits for this reader's answer.
    if (process.has_barrier()) return false;
    return std::ranges::any_of(process.readers, [](const auto& other) { return !other->begun(); });
}

void ReplayWriter::pump(Process& process, ReplayReader& reader, MonoTime now, Outbox& out) {
    if (reader.asks_position()) return reader.pump(context(process, reader), now, out);
    if (!reader.begun() || held(process, reader, now)) return;
    const bool was_settled = reader.settled();
    process.contacted = true;
    reader.pump(context(process, reader), now, out);
    note_completion(reader, was_settled);
}

void ReplayWriter::on_acknack(const Guid& reader,
                              const wire::AckNack& acknack,
                              MonoTime now,
                              Outbox& out) {
    const auto [process, target] = find(reader);
    if (target == nullptr) return;
    // Cyclone DDS sets the final flag in every ACKNACK but the pre-emptive one.
    const bool is_answer = acknack.final || acknack.state.base.value > 1;
    if (is_answer) process->confirmed = true;
    // Half of the numbers stay, whatever a reader claims.
    if (is_answer && target->asks_position() &&
        acknack.state.base.value < max_sequence_number.value / 2) {
        const SequenceNumber had = std::max(previous(acknack.state.base), SequenceNumber{0});
        process->numbers.skip_through(had);
        target->set_position(had);
    }
    target->note_position(acknack.state);
    if (held(*process, *target, now)) return;
    const bool was_settled = target->settled();
    process->contacted = true;
    target->on_acknack(acknack, context(*process, *target), now, out);
    note_completion(*target, was_settled);
    if (process->has_barrier()) {
        lift_barriers(*process, now);
        for (const auto& other : process->readers)
            pump(*process, *other, now, out);
        return;
    }
    pump(*process, *target, now, out);
}

void ReplayWriter::on_nack_frag(const Guid& reader,
                                const wire::NackFrag& nack,
                                MonoTime now,
                                Outbox& out) {
    const auto [process, target] = find(reader);
    if (target == nullptr) return;
    target->on_nack_frag(nack, context(*process, *target), now, out);
    pump(*process, *target, now, out);
}

void ReplayWriter::tick(MonoTime now, Outbox& out) {
    for (auto& [prefix, process] : processes_) {
        const bool lifted = lift_barriers(process, now);
        for (const auto& reader : process.readers) {
            if (lifted || reader->next_deadline() <= now) pump(process, *reader, now, out);
        }
    }
    assert_liveliness(now, out);
}

MonoTime ReplayWriter::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const auto& [prefix, process] : processes_) {
        for (const auto& barrier : process.barriers)
            due = std::min(due, barrier.give_up);
        // The awaited sibling may have left.
        for (const auto& [reader, turn] : process.follows)
            due = std::min(due, have_caught_up(turn.after) ? MonoTime::min() : turn.give_up);
        for (const auto& reader : process.readers) {
            if (!held(process, *reader, MonoTime::max()))
                due = std::min(due, std::max(reader->next_deadline(), reader->quiet_until()));
        }
    }
    if (assertion_period_ != infinite_duration && !index_.empty())
        due = std::min(due, after(asserted_, assertion_period_));
    return due;
}

// The next one in the order of GUIDs after the last, in a circle.
ReplayReader* ReplayWriter::next_to_read() const {
    ReplayReader* chosen = nullptr;
    const auto comes_before = [this](const Guid& one, const Guid& other) {
        const bool one_later = one > read_last_;
        const bool other_later = other > read_last_;
        return one_later == other_later ? one < other : one_later;
    };
    for (const auto& [prefix, process] : processes_) {
        for (const auto& reader : process.readers) {
            if (chosen != nullptr && comes_before(chosen->guid(), reader->guid())) continue;
            // Only after a barrier is it known which siblings a sample can reach.
            if (reader->wants_read() && barrier_of(process, *reader) == max_sequence_number)
                chosen = reader.get();
        }
    }
    return chosen;
}

std::optional<ReplayRead> ReplayWriter::next_read() {
    while (ReplayReader* const reader = next_to_read()) {
        read_last_ = reader->guid();
        Process& process = *find(reader->guid()).process;
        std::vector<Arrival> arrivals = reader->next_read(context(process, *reader));
        if (!arrivals.empty())
            return ReplayRead{reader->guid(), std::move(arrivals), replay_pace::read_ahead};
    }
    return std::nullopt;
}

void ReplayWriter::provide(const Guid& reader,
                           std::vector<ReplaySample> samples,
                           MonoTime now,
                           Outbox& out) {
    const auto [process, target] = find(reader);
    if (target == nullptr) return;
    target->provide(std::move(samples));
    pump(*process, *target, now, out);
}

std::size_t ReplayWriter::supersede(const Guid& reader,
                                    std::uint64_t instance,
                                    const std::function<bool(Timestamp)>& is_replaced,
                                    MonoTime now) {
    ReplayReader* const target = find(reader).reader;
    return target == nullptr ? 0 : target->supersede(instance, is_replaced, now);
}

std::optional<ReplayCompleted> ReplayWriter::next_completed() {
    if (completed_.empty()) return std::nullopt;
    const ReplayCompleted completed = completed_.front();
    completed_.pop_front();
    return completed;
}

std::optional<ReplayWriter::ReaderStatus> ReplayWriter::status(const Guid& reader) const {
    const auto [process, target] = find(reader);
    if (target == nullptr) return std::nullopt;
    const ReplayReader& known = *target;
    return ReaderStatus{known.begun(),
                        known.complete(),
                        known.share().samples(),
                        known.samples_sent(),
                        known.samples_acknowledged(),
                        previous(known.acked()),
                        known.share().high(),
                        known.has_unacknowledged(),
                        known.progress(),
                        known.last_sent(),
                        barrier_of(*process, known) != max_sequence_number,
                        known.is_catching_up()};
}

}  // namespace durability::rtps
