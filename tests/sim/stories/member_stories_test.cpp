// Random stories of a set of two or three daemons: long absences of members, purges, replaced
// hosts, and a visiting daemon. No answer may be false, and no deleted row may return.
#include "sim/schedules.hpp"
#include "sim/stories/table_world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <random>

namespace member_stories_test {

using namespace durability;
using namespace durability::test;

class Story {
  public:
    explicit Story(std::uint64_t seed) : random_(seed), world_(seed, seed % 4 == 0 ? 3 : 2) {}

    // Empty, or the steps up to the first fault.
    std::string play() && {
        for (std::size_t member = 0; member < world_.set_size; ++member)
            start(member);
        for (int step = 0; step < 30 && !has_failed_; ++step) {
            world_.vendor = both_vendors.at(below(2));
            world_.host = below(2) == 0 ? world_.workstation() : below(world_.set_size);
            take_step();
            world_.run(1ms * static_cast<int>(below(4) == 0 ? below(5'000) : below(50)));
        }
        if (!has_failed_) finish();
        return has_failed_ ? log_ : "";
    }

  private:
    std::size_t below(std::size_t count) { return random_() % count; }
    void note(const std::string& line) {
        log_ += fmt::format("{} ms: {}\n", world_.now().mono.time_since_epoch() / 1ms, line);
        if (number_from_environment("DURABILITYD_SIM_TRACE", 0) != 0) fmt::print("STEP {}\n", line);
    }
    void expect(bool holds, const std::string& fault) {
        if (holds) return;
        note("FAULT: " + fault);
        has_failed_ = true;
    }
    std::vector<std::size_t> members(bool running) {
        std::vector<std::size_t> found;
        for (std::size_t member = 0; member < world_.set_size; ++member) {
            if (world_.has_daemon(member) == running) found.push_back(member);
        }
        return found;
    }
    std::size_t any_of(const std::vector<std::size_t>& some) { return some.at(below(some.size())); }

    void start(std::size_t which) {
        note(fmt::format("daemon {} starts", which));
        SimDaemon& daemon = world_.start_daemon(which);
        daemon.sync_delay = 1ms * static_cast<int>(1 + below(50));
        REQUIRE(world_.run_until([&] { return daemon.service().serving(); }, 30s));
    }
    void stop(std::size_t which) {
        const auto ending = static_cast<Ending>(below(4));
        note(fmt::format("daemon {} ends in way {}", which, static_cast<int>(ending)));
        world_.end_daemon(ending, which);
        if (ending == Ending::power_cut) world_.restart_machine(which);
        acquainted_.erase(which);
    }
    void sync_all() {
        for (const std::size_t member : members(true)) {
            expect(world_.sync(member), fmt::format("sync on {} has timed out", member));
            acquainted_.insert(member);
        }
    }

    void take_step() {
        const std::size_t drawn = below(20);
        const std::vector<std::size_t> absent = members(false);
        if (members(true).empty() || (drawn < 3 && !absent.empty())) return start(any_of(absent));
        if (drawn < 8) return edit();
        if (drawn < 12) return read();
        if (drawn < 14) return stop(any_of(members(true)));
        if (drawn < 16) {
            note("a long time passes");
            return world_.run(1s * static_cast<int>(35 + below(100)));
        }
        if (drawn < 18)
            return world_.has_daemon(world_.visitor()) ? stop(world_.visitor())
                                                       : start(world_.visitor());
        if (drawn < 19) return purge();
        if (absent.empty()) replace();
    }

    void edit() {
        std::vector<int> written(below(3));
        std::vector<int> deleted(written.empty() ? 1 + below(2) : below(2));
        for (std::vector<int>* keys : {&written, &deleted})
            std::ranges::generate(*keys, [this] { return static_cast<int>(1 + below(5)); });
        note(fmt::format("host {} writes [{}] and deletes [{}]",
                         world_.host,
                         fmt::join(written, " "),
                         fmt::join(deleted, " ")));
        world_.edit(written, deleted);
    }

    void purge() {
        const std::size_t member = any_of(members(true));
        // The command refuses a topic that this daemon does not have.
        if (world_.daemon(member).service().groups().size() == 0) return;
        note(fmt::format("purge on {}", member));
        world_.purge(member);
        // The command does not wait for the other members.
        world_.run(1s);
    }

    void replace() {
        const std::size_t member = below(world_.set_size);
        note(fmt::format("host {} is replaced after a sync", member));
        sync_all();
        world_.replace_machine(member);
        acquainted_.erase(member);
    }

    void read() {
        note(fmt::format("host {} reads", world_.host));
        const TableWorld::Reading reading = world_.read(50s);
        expect(!reading.has_succeeded || reading.rows == world_.truth,
               fmt::format("the answer is {}, and the table {}", reading.rows, world_.truth));
        // A daemon on the reader's host is the one to answer.
        const bool has_acquainted = world_.has_daemon(world_.host)
                                        ? acquainted_.contains(world_.host)
                                        : !acquainted_.empty();
        const bool is_due = members(false).empty() || (has_acquainted && !world_.truth.empty());
        expect(reading.has_succeeded || !is_due, "there is no answer");
        if (members(false).empty() && below(2) == 0) sync_all();
    }

    void finish() {
        for (const std::size_t member : members(false))
            start(member);
        sync_all();
        read();
        world_.run(150s);
        for (const std::size_t member : members(true)) {
            expect(world_.stored(member) == world_.truth,
                   fmt::format("daemon {} has {}, and the table is {}",
                               member,
                               world_.stored(member),
                               world_.truth));
            expect(world_.samples(member) == world_.truth.size(),
                   fmt::format("daemon {} keeps a deletion", member));
            expect(world_.concerns(member).empty(), world_.concerns(member));
        }
    }

    std::mt19937_64 random_;
    TableWorld world_;
    std::set<std::size_t> acquainted_;  // running members that have caught up with all others
    std::string log_;
    bool has_failed_{false};
};

TEST_CASE("stories: members are away for long, and a daemon visits", "[stories][generator]") {
    run_schedules(100, [](std::uint64_t seed) { return Story(seed).play(); });
}

}  // namespace member_stories_test
