// What a player observed while it played a scenario.
#pragma once

#include "oracle/scenario.hpp"

#include <map>
#include <set>

namespace oracle {

// A daemon that has vanished without a goodbye is given up after this time.
inline constexpr Time daemon_lease = std::chrono::seconds{30};

struct Period {
    Time from{never};
    Time to{never};
    [[nodiscard]] bool overlaps(const Period& other) const {
        return from <= other.to && other.from <= to;
    }
};

enum class Sender : std::uint8_t {
    writer,
    daemon,
    unknown
};

struct Sample {
    std::size_t operation{0};
    // The sample is the dispose that the deletion of the writer implies for this value.
    bool is_autodispose{false};
    Sender sender{Sender::daemon};
    Time at{};
    bool is_write_dispose{false};  // a value and its dispose came in one sample
};

struct OperationRecord {
    Time written{never};
    // When the daemon passed the sample to its store, or else acknowledged it. Of two daemons, the
    // later.
    Time received{never};
    std::set<std::size_t> addressed{};  // the readers that the writer had matched at the time
    bool is_held{false};                // a live writer has it in its history at the end
    // When any daemon first had the sample, also as a copy or before a power cut.
    Time first_seen{never};
};

struct WriterRecord {
    Period life;
    bool has_crashed{false};
};

struct ReaderRecord {
    Time started{never};
    std::vector<Sample> samples{};  // in the order of arrival
    std::size_t unknown_samples{0};
    // A real reader shows only the values that passed its ownership, order and depth. It reports
    // the disposed keys itself.
    std::optional<std::set<int>> disposed{};
    // By key: who sent the last dispose or unregister that a real reader showed. At depth 1 it can
    // hide the value before it.
    std::map<int, Sender> ended_by{};
    bool is_called_complete{false};  // by the status at the end, for each group
};

using StoredGroups = std::vector<std::vector<Sample>>;

struct Outcome {
    Outcome() = default;
    explicit Outcome(const Scenario& scenario)
        : operations(scenario.operations.size()),
          writers(scenario.writers.size()),
          readers(scenario.readers.size()) {}

    std::vector<OperationRecord> operations;
    std::vector<WriterRecord> writers;
    std::vector<ReaderRecord> readers;
    // A daemon is down, or the topic is out of the rules.
    std::vector<Period> daemon_down;
    std::vector<Time> clean_stops;
    std::vector<Time> power_cuts;
    std::vector<Period> link_down;
    // At the end, for each running daemon. Empty: the player cannot list a store.
    std::vector<StoredGroups> stores;
    std::size_t order_warnings{0};  // the OrderUnverified events of those daemons

    // Records the time of a step.
    void note(const Step& step, Time now);

  private:
    int open_downtimes_{0};  // which overlap in the last of daemon_down
};

inline void Outcome::note(const Step& step, Time now) {
    switch (step.action) {
        case Action::operate:
            operations[step.subject].written = now;
            break;
        case Action::start_writer:
            writers[step.subject].life.from = now;
            break;
        case Action::delete_writer:
        case Action::crash_writer:
            writers[step.subject].life.to = now;
            writers[step.subject].has_crashed = step.action == Action::crash_writer;
            break;
        case Action::start_reader:
            readers[step.subject].started = now;
            break;
        case Action::cut_power:
        case Action::stop_daemon:
            (step.action == Action::cut_power ? power_cuts : clean_stops).push_back(now);
            [[fallthrough]];
        case Action::kill_daemon:
        case Action::withdraw_topic:
            if (open_downtimes_++ == 0) daemon_down.push_back({now, never});
            break;
        case Action::start_daemon:
        case Action::restore_topic:
            if (--open_downtimes_ == 0) daemon_down.back().to = now;
            break;
        case Action::remove_daemon:
            daemon_down.push_back({now, now + daemon_lease});
            break;
        case Action::reload:
            break;
        case Action::drop_link:
            link_down.push_back({now, never});
            break;
        case Action::restore_link:
            link_down.back().to = now;
            break;
    }
}

}  // namespace oracle
