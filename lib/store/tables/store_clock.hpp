// Tells the age of stored dates, although the wall clock of a robot may be wrong, and may step.
//
// Time is divided into epochs, each within one run and without a step. An epoch relates the wall
// clock to the time since the boot, which never steps. The records keep the epochs, and an arrival
// number says which epoch a date belongs to. Only the time for which the machine was off has to be
// taken from the wall clock. A date has a certain age and an apparent one, which differ if that
// time is unverified.
#pragma once

#include "store/tables/arrival_counter.hpp"

#include <map>

namespace durability::store {

// A reading of the wall clock.
struct Date {
    Arrival arrival{0};  // of the sample that it dates, or else the next number at that time
    WallTime wall{};
};

struct Age {
    Duration certain{};   // at least so much time has passed
    Duration apparent{};  // no less; also counts a downtime that no time service vouches for
};

class StoreClock {
  public:
    StoreClock(RecordFile& records, ArrivalCounter& arrivals)
        : records_(records), arrivals_(arrivals) {}

    // Reads the epochs, and begins one for this run. `has_lost_epochs`: the records lack some.
    void begin_run(bool has_lost_epochs);
    // With `has_periods`, something expires, and the running time is saved now and then.
    void observe(const Sweep& sweep, bool has_periods);
    // Saves the running time.
    void save();

    [[nodiscard]] Date date_of(WallTime now) const { return {arrivals_.next(), now}; }
    // At the last observation.
    [[nodiscard]] Age age_of(const Date& date) const;

  private:
    struct Epoch {
        enum class Kind : std::uint8_t {
            unobserved = 0,  // the run had no sweep; its dates are taken as they are
            observed = 1,
            forgotten = 2,  // stands for epochs that are not known any more
        };
        Kind kind{Kind::unobserved};
        bool is_synchronized{false};
        bool began_synchronized{false};
        Arrival boot{0};    // the first epoch of the same boot
        WallTime origin{};  // the wall clock at the boot
        Duration since{};   // since the boot, as the next two: the first observation
        Duration last{};
        // Not stored:
        Duration end{};        // the start of the boot's next epoch, else `last`
        Duration remaining{};  // running time from `since` until now
    };
    using Epochs = std::map<Arrival, Epoch>;  // by the first arrival number
    // What is known of a boot's wall clock.
    struct Boot {
        WallTime earliest_origin{WallTime::max()};
        WallTime best_origin{WallTime::min()};  // the synchronized one, else the latest
        bool is_synchronized{false};
        bool began_synchronized{false};
    };

    void save(const Epochs::value_type& epoch);
    void begin_epoch(const Sweep& sweep, std::optional<Arrival> boot);
    // The boot of an earlier run, if this observation continues it.
    [[nodiscard]] std::optional<Arrival> continued_boot(WallTime origin, Duration uptime) const;
    void summarize();
    // The time since the boot at which the date was read.
    [[nodiscard]] Duration uptime_of(Epochs::const_iterator epoch, WallTime wall) const;
    // `boot` is null for a date without an observed epoch.
    [[nodiscard]] Age age_across_boots(WallTime wall, const Boot* boot, Duration running) const;
    [[nodiscard]] Epoch& current() { return epochs_.rbegin()->second; }
    [[nodiscard]] const Epoch& current() const { return epochs_.rbegin()->second; }

    RecordFile& records_;
    ArrivalCounter& arrivals_;
    Epochs epochs_;
    std::map<Arrival, Boot> boots_;
    WallTime now_{};
    Duration saved_{};  // Epoch::last of the current epoch in the records
};

}  // namespace durability::store
