// R6 and R7: what the daemon adds to a large launch, and what many launches leave in the daemon.
#include "numbers.hpp"
#include "rows.hpp"
#include "world.hpp"

#include "support/places.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <thread>

namespace durability::bench {
namespace {

constexpr double launch_target = 1.03;
constexpr double datagram_target = 1.15;
constexpr double churn_target = 1.5;
// Each node has so many publishers, and as many subscriptions to other nodes.
constexpr unsigned topics_of_node = 10;
constexpr unsigned latched_topics = 2;

class LaunchedNode {
  public:
    LaunchedNode(const World& world, unsigned number, unsigned nodes)
        : process_(world.start(test::program_path("ros_node_cyclone"),
                               {fmt::format("node_{}", number)})) {
        for (unsigned k = 0; k < topics_of_node; ++k) {
            const std::string own = fmt::format("/node_{}/topic_{}", number, k);
            const char* qos = k < latched_topics ? "" : " volatile";
            subscribed_.push_back(fmt::format("/node_{}/topic_{}", (number + k + 1) % nodes, k));
            command("advertise " + own + qos);
            command("subscribe " + subscribed_.back() + qos);
            if (k < latched_topics) command("publish " + own + " value");
        }
    }

    // Each subscription has its publisher, and each latched one its value.
    void await_matches() {
        const auto deadline = Clock::now() + patience;
        for (const std::string& topic : subscribed_) {
            while (ask("alive " + topic) == "DONE 0") {
                if (Clock::now() > deadline) throw std::runtime_error(topic + " is not matched");
                std::this_thread::sleep_for(5ms);
            }
        }
        for (unsigned k = 0; k < latched_topics; ++k)
            need_line(*process_, fmt::format("GOT {} value", subscribed_[k]));
    }

  private:
    void command(const std::string& line) {
        process_->write_line(line);
        ++unanswered_;
    }

    std::string ask(const std::string& line) {
        command(line);
        std::string answer;
        // An empty text matches the first line that is not read yet.
        while (unanswered_ > 0) {
            const auto next = process_->wait_line("", patience, lines_read_++);
            if (!next) throw std::runtime_error("a node does not answer:\n" + process_->output());
            if (!next->starts_with("DONE")) continue;
            answer = *next;
            --unanswered_;
        }
        return answer;
    }

    std::unique_ptr<test::Process> process_;
    std::vector<std::string> subscribed_;
    std::size_t unanswered_{0};
    std::size_t lines_read_{0};
};

std::vector<LaunchedNode> launch(const World& world, unsigned count) {
    std::vector<LaunchedNode> nodes;
    for (unsigned number = 0; number < count; ++number)
        nodes.emplace_back(world, number, count);
    for (LaunchedNode& node : nodes)
        node.await_matches();
    return nodes;
}

// The UDP datagrams sent by all processes in the benchmark's network namespace.
double sent_datagrams() {
    std::ifstream table("/proc/net/snmp");
    for (std::string line; std::getline(table, line);) {
        std::istringstream columns(line);
        std::string protocol;
        double skipped = 0;
        double sent = 0;
        if (columns >> protocol >> skipped >> skipped >> skipped >> sent && protocol == "Udp:")
            return sent;
    }
    throw std::runtime_error("/proc/net/snmp has no count of UDP datagrams");
}

struct LaunchCost {
    double seconds{};
    double datagrams{};  // including those of the two seconds that follow
};

// The daemon is two participants, so the reference has two idle ones.
LaunchCost launch_cost(const Settings& settings, unsigned count, bool with_daemon) {
    World world(settings.directory, {.has_packaged_rules = true});
    std::vector<std::unique_ptr<test::Process>> idle;
    if (with_daemon) world.start_daemon();
    while (!with_daemon && idle.size() < 2)
        idle.push_back(world.start(test::program_path("ros_node_cyclone"),
                                   {fmt::format("idle_{}", idle.size())}));
    std::this_thread::sleep_for(1s);
    const double before = sent_datagrams();
    const auto started = Clock::now();
    const std::vector<LaunchedNode> nodes = launch(world, count);
    const double seconds = std::chrono::duration<double>(Clock::now() - started).count();
    std::this_thread::sleep_for(2s);
    const LaunchCost cost{seconds, sent_datagrams() - before};
    if (settings.verbose)
        say(fmt::format("  {} {:.2f} s, {:.0f} datagrams",
                        with_daemon ? "ours" : "reference",
                        cost.seconds,
                        cost.datagrams));
    if (settings.verbose && with_daemon)
        say(fmt::format("  the daemon computes {:.2f} s",
                        world.daemon().cpu_seconds().value_or(0)));
    return cost;
}

struct Comparison {
    std::string_view reference;
    double theirs{};
    double ours{};
};

Comparison compare_launches(const Settings& settings, unsigned count, double LaunchCost::*figure) {
    std::vector<double> theirs;
    std::vector<double> ours;
    for (std::size_t run = 0; run < settings.runs; ++run) {
        theirs.push_back(launch_cost(settings, count, false).*figure);
        ours.push_back(launch_cost(settings, count, true).*figure);
    }
    return {"beside two idle participants", median(theirs), median(ours)};
}

Lines::value_type growth_line(const char* row,
                              const std::string& workload,
                              const Comparison& result,
                              double target) {
    const double growth = result.ours / result.theirs;
    return {row,
            workload,
            fmt::format("{} {:.5g}", result.reference, result.theirs),
            fmt::format("{:.5g}, {:.2f} times", result.ours, growth),
            fmt::format("{:.2f}", 1 / growth),
            fmt::format("{:.2f} times at most", target),
            at_most(growth, target)};
}

struct Footprint {
    double resident_mib{};
    double files{};
};

// Each launch is killed. The pause at the end outlasts the leases and a cleanup.
Footprint footprint_after(World& world, unsigned launches) {
    for (unsigned done = 0; done < launches; ++done) {
        const std::vector<LaunchedNode> nodes = launch(world, 3);
        std::this_thread::sleep_for(200ms);
    }
    std::this_thread::sleep_for(45s);
    const auto files =
        std::ranges::count_if(std::filesystem::recursive_directory_iterator(world.directory()),
                              [](const auto& entry) { return entry.is_regular_file(); });
    return {need_resident_kib(world.daemon()) / 1024, static_cast<double>(files)};
}

}  // namespace

Lines large_launch(const Settings& settings) {
    const unsigned count = std::max(settings.samples(60), topics_of_node + 1);
    return {
        growth_line("R6",
                    "datagrams of a launch of 18 Cyclone nodes",
                    compare_launches(settings, 18, &LaunchCost::datagrams),
                    datagram_target),
        growth_line("R6",
                    fmt::format("seconds until {} Cyclone nodes with {} endpoints each are matched",
                                count,
                                2 * topics_of_node),
                    compare_launches(settings, count, &LaunchCost::seconds),
                    launch_target)};
}

Lines repeated_launches(const Settings& settings) {
    constexpr unsigned few = 10;
    const unsigned count = std::max(settings.samples(1'000), 2 * few);
    World world(settings.directory, {.has_packaged_rules = true});
    world.start_daemon();
    const Footprint first = footprint_after(world, few);
    const Footprint last = footprint_after(world, count - few);
    const std::string workload = fmt::format("after {} launches of the same 3 nodes", count);
    return {growth_line("R7",
                        "resident MiB " + workload,
                        {"after 10", first.resident_mib, last.resident_mib},
                        churn_target),
            growth_line(
                "R7", "files " + workload, {"after 10", first.files, last.files}, churn_target)};
}

}  // namespace durability::bench
