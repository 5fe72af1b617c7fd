// What each reader has received from each replay writer, and the records of that. A process that
// vanishes is remembered for a day, so that it gets only what it missed. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/core/identity.hpp"
#include "service/replay/arrival_clock.hpp"

#include <boost/range/iterator_range_core.hpp>

#include <compare>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

namespace durability::service {

struct DeliveryKey {
    EntityId writer;     // the replay writer
    GuidPrefix process;  // discovery::process_of()
    friend auto operator<=>(const DeliveryKey&, const DeliveryKey&) = default;
};

// The entries of one replay writer, in a map or set that is ordered by DeliveryKey.
template <class Table>
[[nodiscard]] auto of_writer(Table& table, EntityId writer) {
    return boost::make_iterator_range(table.lower_bound({writer, {}}),
                                      table.lower_bound({EntityId{writer.value + 1}, {}}));
}

class ReaderProgress {
  public:
    explicit ReaderProgress(Context& context) : context_(context) {}

    // Ignores records of other kinds. A new participant discards the old sequence numbers.
    void restore(const store::Record& record, bool is_new_participant, MonoTime now);
    // Adds what is known under `from` to `to`. The caller saves numbers that were already taken.
    void merge_process(const DeliveryKey& from, const DeliveryKey& to);
    // Whether any reader of the process counts as present.
    [[nodiscard]] bool is_present(const DeliveryKey& key) const;
    // The sequence numbers that an earlier run of the replay writer gave out.
    [[nodiscard]] std::vector<ProcessNumbers> take_numbers(EntityId writer);

    void note_arrivals(Arrival last, MonoTime now) { arrivals_.note(last, now); }
    // The last arrival in the store at that time.
    [[nodiscard]] Arrival arrival_at(MonoTime time) const { return arrivals_.at(time); }
    [[nodiscard]] ArrivalRange backlog() const { return arrivals_.backlog(); }

    // Null: nothing is known of the reader.
    [[nodiscard]] const Progress* find(const DeliveryKey& key, const Guid& reader) const;
    // The reader's progress, which is created if need be. save() stores a change.
    [[nodiscard]] Progress& of(const DeliveryKey& key, const Guid& reader) {
        Process& process = processes_[key];
        process.is_unseen = false;
        return process.readers[reader];
    }
    // The processes that pass the test were present in the last run, and are still not found. The
    // next run must not take them for having the arrivals after that one.
    void note_unreached(EntityId writer,
                        Arrival after,
                        const std::function<bool(const DeliveryKey&)>& is_absent);
    // No reader of the replay writer has these samples, whenever it was present.
    void add_missing_for_all(EntityId writer, std::span<const ArrivalRange> ranges);
    void forget_reader(const DeliveryKey& key, const Guid& reader);
    // The store answers with `ticket`, unless that is 0.
    void save(const DeliveryKey& key, std::uint64_t ticket = 0);
    // A GAP may skip the numbers of these samples, so the next run must not use them again.
    void note_open_tail(const DeliveryKey& key, const ArrivalSet& arrivals);
    void save_numbers(const DeliveryKey& key, const rtps::ReplayNumbers* numbers);

    void on_process_found(const GuidPrefix& process) { lost_.erase(process); }
    // The readers of the participant miss whatever arrived after `last_heard`.
    void on_participant_lost(const GuidPrefix& process,
                             const GuidPrefix& participant,
                             MonoTime last_heard);
    void on_process_lost(const GuidPrefix& process, MonoTime now) { lost_[process] = now; }
    // The lost processes beyond limits.lost_processes or Timing::lost_process.
    [[nodiscard]] std::vector<GuidPrefix> expired_processes(MonoTime now);
    // The replay writers that have served the process.
    [[nodiscard]] std::vector<EntityId> writers_of(const GuidPrefix& process) const;
    void forget_process(const GuidPrefix& process);
    [[nodiscard]] std::size_t lost_processes() const { return lost_.size(); }

    void copy_writer(EntityId from, EntityId to);
    void forget_numbers(EntityId writer);
    [[nodiscard]] bool has_readers(EntityId writer) const;
    [[nodiscard]] bool has_absent_readers(EntityId writer) const;
    void forget_writer(EntityId writer);

  private:
    struct Process {
        std::map<Guid, Progress> readers;
        Buffer acknowledged;                          // as it was saved
        std::optional<rtps::ReplayNumbers> restored;  // until take_numbers()
        ArrivalSet open_tails;
        bool is_unseen{false};  // in this run; see Progress::reached
    };
    void erase(const DeliveryKey& key);

    Context& context_;
    ArrivalClock arrivals_;
    std::map<DeliveryKey, Process> processes_;
    std::map<GuidPrefix, MonoTime> lost_;    // processes that said no goodbye, and since when
    MonoTime next_expiry_{MonoTime::min()};  // no process expires before
};

}  // namespace durability::service
