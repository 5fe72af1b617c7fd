#include "service/replay/reader_progress.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// The same numbers, of which those of these arrivals stand for nothing.
rtps::ReplayNumbers without(const rtps::ReplayNumbers& numbers, const ArrivalSet& arrivals) {
    if (arrivals.empty()) return numbers;
    std::vector<rtps::ReplayNumbers::Run> runs;
    for (const rtps::ReplayNumbers::Run& run : numbers.runs()) {
        SequenceNumber expected{};  // by the last piece of `runs`
        for (const auto& [first, arrival, count] : run) {
            const ArrivalSet whole(std::vector<ArrivalRange>{{arrival, arrival + count - 1}});
            for (const ArrivalSet rest = whole.without(arrivals);
                 const ArrivalRange& range : rest.ranges()) {
                const SequenceNumber number{first.value +
                                            static_cast<std::int64_t>(range.first - arrival)};
                if (number != expected) runs.emplace_back();
                runs.back().push_back({number, range.first, range.size()});
                expected.value = number.value + static_cast<std::int64_t>(range.size());
            }
        }
    }
    return {std::move(runs), numbers.last()};
}

}  // namespace

void ReaderProgress::restore(const store::Record& record, bool is_new_participant, MonoTime now) {
    if (record.kind != store::RecordKind::readers) return;
    if (auto given = decode_numbers(record.key, record.value)) {
        if (is_new_participant) {
            context_.erase(record.kind, record.key);
        } else {
            processes_[{given->replay_writer, given->process}].restored = std::move(given->numbers);
        }
    } else if (auto stored = decode_progress(record.key, record.value)) {
        lost_.emplace(stored->process, now);
        Process& process = processes_[{stored->replay_writer, stored->process}];
        process.readers = std::move(stored->readers);
        process.is_unseen = true;
    } else if (auto had = decode_acknowledged(record.key, record.value)) {
        // The record has outlived its process's progress.
        const auto process = processes_.find({had->replay_writer, had->process});
        if (process == processes_.end()) return context_.erase(record.kind, record.key);
        process->second.acknowledged = record.value;
        for (auto& [reader, progress] : process->second.readers) {
            progress.acknowledged = std::move(had->readers[reader].acknowledged);
            progress.autodisposing = std::move(had->readers[reader].autodisposing);
        }
    } else if (store::has_type(record, store::RecordType::format1_progress)) {
        context_.erase(record.kind, record.key);
    }
}

void ReaderProgress::merge_process(const DeliveryKey& from, const DeliveryKey& to) {
    const Process& source = processes_.at(from);
    Process& target = processes_[to];
    target.readers.insert(source.readers.begin(), source.readers.end());
    if (source.restored &&
        (!target.restored || target.restored->last() < source.restored->last())) {
        target.restored = source.restored;
        save_numbers(to, &*target.restored);
    }
    save(to);
}

bool ReaderProgress::is_present(const DeliveryKey& key) const {
    const auto process = processes_.find(key);
    return process != processes_.end() &&
           std::ranges::any_of(process->second.readers,
                               [](const auto& entry) { return entry.second.is_there(); });
}

std::vector<ProcessNumbers> ReaderProgress::take_numbers(EntityId writer) {
    std::vector<ProcessNumbers> result;
    for (auto& [key, process] : of_writer(processes_, writer)) {
        if (!process.restored) continue;
        result.push_back({writer, key.process, *std::exchange(process.restored, {})});
    }
    return result;
}

// --- readers

const Progress* ReaderProgress::find(const DeliveryKey& key, const Guid& reader) const {
    const auto process = processes_.find(key);
    if (process == processes_.end()) return nullptr;
    const auto found = process->second.readers.find(reader);
    return found == process->second.readers.end() ? nullptr : &found->second;
}

void ReaderProgress::add_missing_for_all(EntityId writer, std::span<const ArrivalRange> ranges) {
    const ArrivalSet arrivals(std::vector(ranges.begin(), ranges.end()));
    for (auto& [key, process] : of_writer(processes_, writer)) {
        for (auto& [reader, progress] : process.readers)
            progress.add_undelivered(arrivals);
        if (!process.readers.empty()) save(key);
    }
}

void ReaderProgress::note_unreached(EntityId writer,
                                    Arrival after,
                                    const std::function<bool(const DeliveryKey&)>& is_absent) {
    for (auto& [key, process] : of_writer(processes_, writer)) {
        if (!is_absent(key)) continue;
        bool has_changed = false;
        for (auto& [reader, progress] : process.readers) {
            if (!progress.is_there() || progress.join.lacks_after({}) <= after) continue;
            progress.join.add_lack({}, after);
            has_changed = true;
        }
        if (has_changed) save(key);
    }
}

void ReaderProgress::forget_reader(const DeliveryKey& key, const Guid& reader) {
    const auto process = processes_.find(key);
    if (process != processes_.end() && process->second.readers.erase(reader) != 0) save(key);
}

void ReaderProgress::save(const DeliveryKey& key, std::uint64_t ticket) {
    Process& process = processes_[key];
    const Buffer before = std::exchange(process.acknowledged, encode_acknowledged(process.readers));
    if (before != process.acknowledged)
        context_.save(store::RecordKind::readers,
                      acknowledged_key(key.writer, key.process),
                      process.acknowledged);
    context_.commands.emplace_back(store::SaveRecord{ticket,
                                                     store::RecordKind::readers,
                                                     progress_key(key.writer, key.process),
                                                     encode(key.process, process.readers),
                                                     false});
}

void ReaderProgress::save_numbers(const DeliveryKey& key, const rtps::ReplayNumbers* numbers) {
    if (numbers == nullptr) return;
    context_.save(store::RecordKind::readers,
                  numbers_key(key.writer, key.process),
                  encode(without(*numbers, processes_[key].open_tails)));
}

void ReaderProgress::note_open_tail(const DeliveryKey& key, const ArrivalSet& arrivals) {
    ArrivalSet& tails = processes_[key].open_tails;
    tails.add(arrivals);
    tails.fill_last_holes(Progress::most_missing);
}

void ReaderProgress::erase(const DeliveryKey& key) {
    context_.erase(store::RecordKind::readers, progress_key(key.writer, key.process));
    context_.erase(store::RecordKind::readers, numbers_key(key.writer, key.process));
    context_.erase(store::RecordKind::readers, acknowledged_key(key.writer, key.process));
    processes_.erase(processes_.find(key));
}

// --- processes

void ReaderProgress::on_participant_lost(const GuidPrefix& process,
                                         const GuidPrefix& participant,
                                         MonoTime last_heard) {
    for (const EntityId writer : writers_of(process)) {
        Process& known = processes_.at({writer, process});
        for (auto& [reader, progress] : known.readers) {
            const Arrival reached = known.is_unseen ? progress.reached : store::max_arrival;
            if (reader.prefix == participant)
                progress.go(std::min(reached, arrivals_.at(last_heard)));
        }
        save({writer, process});
    }
}

std::vector<GuidPrefix> ReaderProgress::expired_processes(MonoTime now) {
    if (lost_.size() > context_.config.limits.lost_processes)
        return {
            std::ranges::min_element(lost_, {}, [](const auto& one) { return one.second; })->first};
    std::vector<GuidPrefix> expired;
    if (now < next_expiry_) return expired;
    next_expiry_ = after(now, Timing::lost_process);
    for (const auto& [process, since] : lost_) {
        const MonoTime expiry = after(since, Timing::lost_process);
        if (now >= expiry) expired.push_back(process);
        next_expiry_ = std::min(next_expiry_, expiry);
    }
    return expired;
}

std::vector<EntityId> ReaderProgress::writers_of(const GuidPrefix& process) const {
    std::vector<EntityId> writers;
    for (const auto& [key, known] : processes_) {
        if (key.process == process) writers.push_back(key.writer);
    }
    return writers;
}

void ReaderProgress::forget_process(const GuidPrefix& process) {
    for (const EntityId writer : writers_of(process))
        erase({writer, process});
    lost_.erase(process);
}

// --- replay writers

void ReaderProgress::copy_writer(EntityId from, EntityId to) {
    const auto range = of_writer(processes_, from);
    for (const auto& [key, process] : std::map<DeliveryKey, Process>(range.begin(), range.end())) {
        if (process.readers.empty()) continue;
        processes_[{to, key.process}].readers = process.readers;
        save({to, key.process});
    }
}

void ReaderProgress::forget_numbers(EntityId writer) {
    for (auto& [key, process] : of_writer(processes_, writer)) {
        process.restored.reset();
        context_.erase(store::RecordKind::readers, numbers_key(writer, key.process));
    }
}

bool ReaderProgress::has_readers(EntityId writer) const {
    return std::ranges::any_of(of_writer(processes_, writer),
                               [](const auto& entry) { return !entry.second.readers.empty(); });
}

bool ReaderProgress::has_absent_readers(EntityId writer) const {
    const auto is_absent = [](const auto& reader) { return !reader.second.is_there(); };
    return std::ranges::any_of(of_writer(processes_, writer), [&](const auto& entry) {
        return std::ranges::any_of(entry.second.readers, is_absent);
    });
}

void ReaderProgress::forget_writer(EntityId writer) {
    while (!of_writer(processes_, writer).empty())
        erase(of_writer(processes_, writer).begin()->first);
}

}  // namespace durability::service
