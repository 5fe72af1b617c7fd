#include "acceptance/cycles.hpp"

#include "base/clock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

namespace durability::acceptance {
namespace {

using namespace std::chrono_literals;

constexpr auto patience = 30s;
// More says nothing new.
constexpr std::size_t most_faults = 10;

// These move with the work in progress, and by themselves.
bool moves_by_itself(std::string_view limit) {
    return limit == "limits.buffers" || limit == "limits.uncommitted_bytes" ||
           limit == "limits.open_files";
}

// What the daemon keeps for a while of writers that have left: their numbers, and their topic.
bool is_kept_for_a_while(std::string_view limit) {
    return limit == "limits.retired_writers" || limit == "limits.served_groups";
}

class Cycles {
  public:
    Cycles(const Scenario& scenario, Stage& stage, CyclesReport& report)
        : scenario_(scenario), stage_(stage), report_(report) {}

    void run_once() {
        const Limits before = stage_.daemon.limits();
        scenario_.prepare(stage_);
        Limits full = stage_.daemon.limits();
        std::uint64_t accepted = 0;
        while (true) {
            scenario_.ask(stage_, static_cast<int>(accepted));
            const Limits after = answer_to(full);
            if (of(after).refused > of(full).refused) {
                compare(full, after);
                break;
            }
            full = after;
            ++accepted;
            if (of(full).used > of(full).allowed) {
                blame(fmt::format("{} are used, {} are allowed", of(full).used, of(full).allowed));
                break;
            }
        }
        if (report_.cycles == 0) report_.accepted = accepted;
        if (accepted != report_.accepted) {
            blame(fmt::format(
                "{} were accepted, and {} in the first cycle", accepted, report_.accepted));
        }
        give_back(before);
        ++report_.cycles;
    }

  private:
    [[nodiscard]] const LimitRow& of(const Limits& limits) const {
        return limits.find(scenario_.limit)->second;
    }

    void blame(std::string fault) {
        if (report_.faults.size() < most_faults)
            report_.faults.push_back(fmt::format("cycle {}: {}", report_.cycles + 1, fault));
    }

    // What the daemon says once it has taken or refused what was asked for.
    Limits answer_to(const Limits& before) {
        Limits after;
        const auto answered = [&] {
            after = stage_.daemon.limits();
            return of(after).used != of(before).used || of(after).refused != of(before).refused;
        };
        if (stage_.peers.run_until(answered, patience)) return after;
        throw std::runtime_error(
            fmt::format("{}: the daemon neither took nor refused one more", scenario_.limit));
    }

    void compare(const Limits& before, const Limits& after) {
        for (const auto& [name, limit] : after) {
            const std::uint64_t used = before.find(name)->second.used;
            const bool may_change = moves_by_itself(name) ||
                                    std::ranges::find(scenario_.also, name) != scenario_.also.end();
            if (limit.used == used || may_change) continue;
            blame(fmt::format("the refusal changed {} from {} to {}", name, used, limit.used));
        }
    }

    void give_back(const Limits& before) {
        Limits after;
        const auto is_back = [&] {
            after = stage_.daemon.limits();
            return std::ranges::all_of(after, [&](const auto& entry) {
                return moves_by_itself(entry.first) ||
                       (is_kept_for_a_while(entry.first) && entry.first != scenario_.limit) ||
                       entry.second.used == before.find(entry.first)->second.used;
            });
        };
        for (int i = 0; i < 10; ++i) {
            scenario_.give_back(stage_);
            if (stage_.peers.run_until(is_back, 3s)) return;
        }
        for (const auto& [name, limit] : after) {
            const std::uint64_t used = before.find(name)->second.used;
            if (limit.used != used)
                blame(fmt::format("{} of {} did not come back", limit.used - used, name));
        }
    }

    const Scenario& scenario_;
    Stage& stage_;
    CyclesReport& report_;
};

}  // namespace

CyclesReport run_cycles(const Scenario& scenario,
                        const Programs& programs,
                        std::uint16_t port_base,
                        std::uint64_t cycles) {
    CyclesReport report;
    report.name = scenario.name;
    report.limit = scenario.limit;
    report.capability = scenario.capability;
    std::string config = fmt::format(
        "limits: {}\n"
        "topics: [{{ topic: \"*\", serve: transient_local, storage: {}, "
        "contract: {{ history: keep_all }} }}]\n",
        scenario.limits,
        scenario.storage);
    test::Keystore keystore;
    if (scenario.is_secured) {
        keystore.add("/durabilityd");
        config += fmt::format("security: {{ keystore: {} }}\n", keystore.path());
    }
    InstalledDaemon daemon(programs, port_base, config);
    test::Peers peers(port_base);
    Stage stage{peers, daemon, keystore, port_base};
    Cycles cycle(scenario, stage, report);
    std::vector<double> times;
    while (report.cycles < cycles) {
        const MonoTime begun = system_now().mono;
        cycle.run_once();
        times.push_back(
            std::chrono::duration<double, std::milli>(system_now().mono - begun).count());
        if (report.cycles == std::max<std::uint64_t>(1, cycles / 10))
            report.early = daemon.resources();
    }
    report.late = daemon.resources();
    const Limits limits = daemon.limits();
    report.allowed = limits.find(scenario.limit)->second.allowed;
    report.refused = limits.find(scenario.limit)->second.refused;
    std::ranges::sort(times);
    report.cycle_ms = times[times.size() / 2];
    daemon.stop();
    return report;
}

}  // namespace durability::acceptance
