#include "oracle/disturbances.hpp"

#include "oracle/validity.hpp"

#include <algorithm>
#include <array>
#include <random>

namespace oracle {
namespace {

using namespace std::chrono_literals;

// A place is the index of the step before which a new step goes.
class Disturber {
  public:
    explicit Disturber(Scenario scenario)
        : scenario_(std::move(scenario)), random_(~scenario_.seed) {}

    Scenario disturb() && {
        std::vector kinds{
            &Disturber::add_second_daemon, &Disturber::add_reloads, &Disturber::add_siblings};
        if (scenario_.network != Network::two_hosts) kinds.push_back(&Disturber::add_power_cut);
        const auto certain = kinds[below(kinds.size())];
        for (const auto kind : kinds) {
            if (kind == certain || one_in(8)) (this->*kind)();
        }
        return std::move(scenario_);
    }

  private:
    std::size_t below(std::size_t bound) { return random_() % bound; }
    bool one_in(std::size_t cases) { return below(cases) == 0; }
    Time any_pause() {
        constexpr std::array<std::size_t, 7> longest_ms{2, 10, 10, 400, 400, 6'000, 40'000};
        return 1ms * static_cast<int>(1 + below(longest_ms[below(longest_ms.size())]));
    }

    // The last two readers still meet a settled system. Few places are within a burst of writes.
    std::size_t any_place(std::size_t first = 1) {
        const std::vector<Step>& steps = scenario_.steps;
        while (true) {
            const std::size_t place = first + below(steps.size() - 1 - first);
            if (steps[place].action != Action::operate || one_in(6)) return place;
        }
    }

    void insert(std::size_t place, Time pause, Action action, std::size_t subject = 0) {
        std::vector<Step>& steps = scenario_.steps;
        const Step step{steps[place - 1].at, action, subject};
        auto later = steps.insert(steps.begin() + static_cast<std::ptrdiff_t>(place), step);
        for (; later != steps.end(); ++later)
            later->at += pause;
    }

    // Draws the change again until the scenario is valid with it.
    void fit(const auto& change) {
        const Scenario before = scenario_;
        do {
            scenario_ = before;
            change();
        } while (!why_invalid(scenario_).empty());
    }

    void add_outage(Action begin, Action end, std::size_t subject = 0, Time shortest = {}) {
        fit([&] {
            const std::size_t from = any_place();
            insert(from, any_pause(), begin, subject);
            const std::size_t to = one_in(2) ? from + 1 : any_place(from + 1);
            insert(to, shortest + any_pause(), end, subject);
        });
    }

    void add_reloads() {
        for (std::size_t left = 1 + below(3); left > 0; --left) {
            if (one_in(2)) {
                add_outage(Action::withdraw_topic, Action::restore_topic);
            } else {
                const std::size_t place = any_place();
                insert(place, any_pause(), Action::reload);
            }
        }
    }

    void add_power_cut() {
        constexpr Time shortest_boot = 10s;
        scenario_.topic.is_on_disk = true;
        add_outage(Action::cut_power, Action::start_daemon, 0, shortest_boot);
    }

    void add_second_daemon() {
        scenario_.second_daemon = one_in(2) ? SecondDaemon::standby : SecondDaemon::preferred;
        if (one_in(3))
            add_outage(
                one_in(2) ? Action::stop_daemon : Action::kill_daemon, Action::start_daemon, 1);
        if (!one_in(3)) return;
        fit([&] {
            const std::size_t place = any_place();
            insert(place, any_pause(), Action::remove_daemon, 1);
        });
    }

    // Moves later readers, with their QoS, into the processes of earlier ones.
    void add_siblings() {
        std::vector<Reader>& readers = scenario_.readers;
        const std::size_t certain = 1 + below(readers.size() - 1);
        for (std::size_t index = 1; index < readers.size(); ++index) {
            if (index != certain && one_in(2)) continue;
            const std::size_t earlier = below(index);
            readers[index].process = readers[earlier].process.value_or(earlier);
            readers[index].vendor = readers[earlier].vendor;
            readers[index].version = readers[earlier].version;
            readers[index].is_remote = readers[earlier].is_remote;
        }
    }

    Scenario scenario_;
    std::mt19937_64 random_;
};

}  // namespace

Scenario disturb(Scenario scenario) {
    return Disturber(std::move(scenario)).disturb();
}

}  // namespace oracle
