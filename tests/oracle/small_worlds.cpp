#include "oracle/small_worlds.hpp"

#include <algorithm>
#include <array>
#include <string>

namespace oracle {
namespace {

using namespace std::chrono_literals;

// Who is behind the link. If nobody is, the daemon fails instead of the link.
struct Placement {
    std::array<bool, 2> writers;
    bool reader;
};
constexpr std::array<Placement, 5> placements{{{{false, false}, false},
                                               {{false, false}, true},
                                               {{true, false}, true},
                                               {{false, true}, true},
                                               {{true, false}, false}}};

// The first writer writes both keys, then the first key again, and crashes. The second one writes
// the first key, and exits.
class Builder {
  public:
    Builder(Time pause, const Placement& placement, Durability durability)
        : pause_(pause), placement_(placement), durability_(durability) {
        scenario_.topic = {.keys = 2, .has_rule = true};
        scenario_.network = Network::two_hosts;
    }

    // `order` has a 0 or 1 for each step of that writer, and an r for the reader's start. The
    // outage begins before the step `from`, and ends before the step `to`.
    Scenario build(const std::string& order, std::size_t from, std::size_t to) && {
        const bool has_link = placement_.reader || placement_.writers[0];
        for (std::size_t step = 0; step <= order.size(); ++step) {
            if (step == from) add(has_link ? Action::drop_link : Action::kill_daemon, 0, pause_);
            if (step == to) add(has_link ? Action::restore_link : Action::start_daemon, 0, pause_);
            if (step == order.size()) break;
            if (order[step] == 'r') {
                start_reader();
            } else {
                act(order[step] == '0' ? 0 : 1);
            }
        }
        scenario_.until = now_;
        return std::move(scenario_);
    }

  private:
    void add(Action action, std::size_t subject, Time pause) {
        scenario_.steps.push_back({now_, action, subject});
        now_ += pause;
    }

    void start_reader() {
        scenario_.readers.push_back({.is_remote = placement_.reader});
        add(Action::start_reader, 0, pause_);
    }

    void write(std::size_t role, int key, Time pause) {
        scenario_.operations.push_back({indexes_.at(role), Change::write, key});
        add(Action::operate, scenario_.operations.size() - 1, pause);
    }

    void act(std::size_t role) {
        const std::size_t done = done_.at(role)++;
        if (done == 0) {
            indexes_.at(role) = scenario_.writers.size();
            Writer& writer = scenario_.writers.emplace_back();
            writer.durability = durability_;
            writer.is_remote = placement_.writers.at(role);
            writer.program = indexes_.at(role);
            add(Action::start_writer, indexes_.at(role), std::min<Time>(pause_, 1s));
            if (role == 0) write(role, 2, 1ms);
            write(role, 1, pause_);
        } else if (role == 0 && done == 1) {
            write(role, 1, pause_);
        } else {
            add(role == 0 ? Action::crash_writer : Action::delete_writer,
                indexes_.at(role),
                pause_);
        }
    }

    Time pause_;
    Placement placement_;
    Durability durability_;
    Scenario scenario_;
    Time now_{};
    std::array<std::size_t, 2> done_{};     // by role, its steps so far
    std::array<std::size_t, 2> indexes_{};  // by role, its place in Scenario::writers
};

}  // namespace

std::vector<Scenario> small_worlds(Time pause) {
    std::vector<Scenario> worlds;
    std::string order = "00011r";
    do {
        for (const Placement& placement : placements) {
            for (const auto durability : {Durability::transient_local, Durability::transient}) {
                for (std::size_t from = 0; from <= order.size(); ++from) {
                    for (std::size_t to = from; to <= order.size(); ++to) {
                        worlds.push_back(
                            Builder(pause, placement, durability).build(order, from, to));
                        worlds.back().seed = worlds.size();
                    }
                }
            }
        }
    } while (std::ranges::next_permutation(order).found);
    return worlds;
}

}  // namespace oracle
