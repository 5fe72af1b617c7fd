// Two robots with a daemon each, at random: the daemons see each other, and a process is seen by
// both of them or by one. Daemons are stopped and killed, and come back within their lease; the
// robots may lose each other for longer than that. Whatever happens, every reader has the history
// once.
#include "sim/schedules.hpp"
#include "sim/world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

namespace two_robots_test {

using namespace durability;
using namespace durability::test;

namespace {

constexpr std::int64_t samples = 10;
// A reader that comes shortly before a change, or before daemons have settled who goes first after
// it, may be served by both.
constexpr Duration shortly = 5s;
constexpr Duration settled = 10s;

class Schedule {
  public:
    Schedule(std::uint64_t seed, bool parts)
        : random_(seed), parts_(parts), world_(seed, conditions()) {}

    // Empty when every reader has what it should have.
    std::string run() {
        for (const std::size_t robot : {0U, 1U}) {
            world_.config.replay.priority = below(2);
            world_.start_daemon(robot);
        }
        world_.run(6s);
        Application& talker = world_.start_application(any_vendor());
        ModelWriter& writer = world_.write_history(talker, samples);
        world_.run(1s);
        world_.end_application(talker, Ending::farewell);
        world_.run(1s);
        const int steps = 5 + static_cast<int>(below(10));
        for (int step = 0; step < steps; ++step) {
            if (parts_ && below(4) == 0) are_apart_ ? meet() : part();
            act();
            world_.run(Duration{static_cast<std::int64_t>(below(4'000'000'000))});
        }
        for (const std::size_t robot : {0U, 1U})
            start_daemon(robot);
        if (are_apart_) meet();
        world_.run(60s);
        std::string complaint;
        for (const Listener& listener : listeners_)
            complaint += judge(listener, writer.guid());
        if (complaint.empty()) return complaint;
        complaint += story_;
        for (const std::size_t robot : {0U, 1U}) {
            complaint += fmt::format("daemon {}:\n", robot);
            for (const ReaderStatus& reader : world_.daemon(robot).status().readers) {
                complaint += fmt::format(
                    "{} sent {} {}\n", to_string(reader.guid), reader.sent, reader.reason);
            }
        }
        return complaint;
    }

  private:
    struct Seen {
        Application* application{nullptr};
        std::size_t hidden_from{2};  // that daemon; 2: none
        std::size_t robot{0};
    };
    struct Listener {
        const AppReader* reader{nullptr};
        const Application* application{nullptr};
    };

    std::uint64_t below(std::uint64_t bound) { return random_() % bound; }
    LinkConditions conditions() {
        LinkConditions link;
        if (below(2) == 0) link.max_delay = 8ms;
        return link;
    }
    VendorId any_vendor() { return below(2) == 0 ? vendor::eprosima : vendor::eclipse; }

    void act() {
        switch (below(5)) {
            case 0:
                return show_process();
            case 1:
                return change_daemon();
            default:
                return start_listener();
        }
    }
    void start_listener() {
        if (applications_.empty() || below(3) != 0) {
            // The lost robot does not hear it begin.
            if (are_apart_) world_.loses = [](const Buffer&) { return true; };
            Application& application = world_.start_application(any_vendor());
            world_.loses = {};
            const std::size_t hidden_from = below(are_apart_ ? 2 : 4);
            const std::size_t robot = hidden_from < 2 ? 1 - hidden_from : applications_.size() % 2;
            applications_.push_back({&application, hidden_from, robot});
            if (applications_.back().hidden_from < 2)
                world_.cut(application, applications_.back().hidden_from);
            story_ += fmt::format("{} ms: {} comes, hidden from {}\n",
                                  since_start(world_.now().mono),
                                  to_string(application.prefix()),
                                  applications_.back().hidden_from);
        }
        Application& application = *applications_[below(applications_.size())].application;
        listeners_.push_back({&world_.create_reader(application, {}), &application});
    }
    // The robot that did not see it sees it from now on.
    void show_process() {
        for (Seen& seen : applications_) {
            if (seen.hidden_from >= 2 || are_apart_) continue;
            tell(fmt::format(
                "daemon {} meets {}", seen.hidden_from, to_string(seen.application->prefix())));
            world_.restore(*seen.application, std::exchange(seen.hidden_from, 2));
            return;
        }
    }
    // Each process stays with its robot. Neither daemon begins or ends meanwhile: it could not know
    // whom the other one has served.
    void part() {
        for (const std::size_t robot : {0U, 1U})
            start_daemon(robot);
        world_.run(settled);
        are_apart_ = true;
        world_.cut(0, 1);
        for (Seen& seen : applications_) {
            seen.hidden_from = 1 - seen.robot;
            world_.cut(*seen.application, seen.hidden_from);
        }
        tell("the robots lose each other");
        if (below(3) != 0) world_.run(40s);
    }
    void meet() {
        are_apart_ = false;
        world_.restore(0, 1);
        for (Seen& seen : applications_)
            world_.restore(*seen.application, std::exchange(seen.hidden_from, 2));
        tell("the robots meet");
        world_.run(settled);
    }
    void change_daemon() {
        if (are_apart_) return;
        const std::size_t robot = below(2);
        if (!world_.has_daemon(robot)) return start_daemon(robot);
        if (!world_.has_daemon(1 - robot)) return;
        world_.end_daemon(below(2) == 0 ? Ending::killed : Ending::stopped, robot);
        tell(fmt::format("daemon {} ends", robot));
    }
    void start_daemon(std::size_t robot) {
        if (world_.has_daemon(robot)) return;
        world_.start_daemon(robot);
        tell(fmt::format("daemon {} starts", robot));
    }

    void tell(const std::string& change) {
        changes_.push_back(world_.now().mono);
        story_ += fmt::format("{} ms: {}\n", since_start(changes_.back()), change);
    }
    static std::int64_t since_start(MonoTime time) { return (time - MonoTime{1h}) / 1ms; }

    std::string judge(const Listener& listener, const Guid& writer) {
        std::string wanted;
        for (std::int64_t number = 1; number <= samples; ++number)
            wanted += (number == 1 ? "" : " ") + std::to_string(number);
        const AppReader& reader = *listener.reader;
        const std::string got = reader.numbers_of(writer);
        if (got == wanted) return {};
        const bool is_undecided = std::ranges::any_of(changes_, [&](MonoTime change) {
            return change - reader.created < shortly && reader.created - change < settled;
        });
        if (is_undecided && reader.count() > samples) return {};
        return fmt::format(
            "{} of {} ms has {}\n", to_string(reader.data.guid), since_start(reader.created), got);
    }

    std::mt19937_64 random_;
    bool parts_;
    bool are_apart_{false};
    World world_;
    std::vector<Seen> applications_;
    std::vector<Listener> listeners_;
    std::vector<MonoTime> changes_;
    std::string story_;
};

}  // namespace

TEST_CASE("and so it is on two robots whose daemons see each other", "[two_robots][generator]") {
    run_schedules(200, [](std::uint64_t seed) { return Schedule(seed, false).run(); });
}

TEST_CASE("and so it is while the robots lose each other, and meet again",
          "[two_robots][generator]") {
    run_schedules(200, [](std::uint64_t seed) { return Schedule(seed, true).run(); });
}

}  // namespace two_robots_test
