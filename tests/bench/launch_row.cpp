// R6: what the daemon adds to a large launch.
#include "numbers.hpp"
#include "rows.hpp"
#include "world.hpp"

#include "support/places.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <thread>

namespace durability::bench {
namespace {

constexpr double launch_target = 1.05;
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

double launch_seconds(const Settings& settings, unsigned count, bool with_daemon) {
    World world(settings.directory, {.has_packaged_rules = true});
    if (with_daemon) world.start_daemon();
    const auto started = Clock::now();
    std::vector<LaunchedNode> nodes;
    for (unsigned number = 0; number < count; ++number)
        nodes.emplace_back(world, number, count);
    for (LaunchedNode& node : nodes)
        node.await_matches();
    const double seconds = std::chrono::duration<double>(Clock::now() - started).count();
    if (settings.verbose) {
        say(with_daemon ? fmt::format("  ours {:.2f} s, of which the daemon computes {:.2f} s",
                                      seconds,
                                      world.daemon().cpu_seconds().value_or(0))
                        : fmt::format("  {:.2f} s", seconds));
    }
    return seconds;
}

}  // namespace

Lines large_launch(const Settings& settings) {
    const unsigned count = std::max(settings.samples(60), topics_of_node + 1);
    std::vector<double> theirs;
    std::vector<double> ours;
    for (std::size_t run = 0; run < settings.runs; ++run) {
        theirs.push_back(launch_seconds(settings, count, false));
        ours.push_back(launch_seconds(settings, count, true));
    }
    const double growth = median(ours) / median(theirs);
    return {{"R6",
             fmt::format("launch of {} Cyclone nodes with {} endpoints each, until all are matched",
                         count,
                         2 * topics_of_node),
             fmt::format("without the daemon {:.2f} s", median(theirs)),
             fmt::format("{:.2f} s, {:.2f} times as long", median(ours), growth),
             fmt::format("{:.2f}", 1 / growth),
             fmt::format("{:.2f} times as long at most", launch_target),
             at_most(growth, launch_target)}};
}

}  // namespace durability::bench
