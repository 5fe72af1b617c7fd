// Random boots with wrong and stepping clocks, against the true time. Nothing is deleted early, and
// what has certainly expired does not stay.
// DURABILITYD_SIM_SEED and DURABILITYD_SIM_RUNS choose other schedules than the usual ones.
#include "sim/schedules.hpp"

#include "store/store_world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <random>

namespace clock_model_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;
using namespace std::chrono_literals;

namespace {

constexpr Duration period = 10h;

class Timeline {
  public:
    explicit Timeline(std::uint64_t seed) : random_(seed) {
        (below(2) == 0 ? contract_.max_age : contract_.cleanup_delay) = period;
    }

    std::string run() {
        start();
        for (int step = 0; step < 120; ++step) {
            take_step();
            sweep();
            if (std::string wrong = check(); !wrong.empty())
                return "step " + std::to_string(step) + ": " + wrong;
        }
        return {};
    }

  private:
    struct Sent {
        WallTime at;          // the true time
        Duration running_at;  // see running_
    };

    std::uint64_t below(std::uint64_t limit) { return random_() % limit; }
    [[nodiscard]] WallTime wall() const { return true_time_ + error_; }

    void set_clock() {
        const std::array<Duration, 4> sizes{
            3h, 30 * 24h, 3'650 * 24h, true_time_.time_since_epoch()};
        const std::size_t size = below(sizes.size());
        error_ = below(2) == 0 ? 0s : sizes.at(size) * (size == 3 || below(2) == 0 ? -1 : 1);
        is_synchronized_ = error_ == 0s && below(2) == 0;
    }

    void pass(Duration time) {
        true_time_ += time;
        uptime_ += time;
        running_ += time;
    }

    void sweep() {
        world_.tell(Sweep{wall(), uptime_, is_synchronized_});
        world_.work();
    }

    void start() {
        world_.out.clear();
        REQUIRE(world_.open(wall()));
        sweep();
        topic_ = world_.group(unkeyed_topic("t", contract_));
    }

    // Each writer has one sample, and ends at once.
    void publish() {
        const auto writer = static_cast<std::uint8_t>(sent_.size());
        world_.append(topic_, writer_guid(writer), 1, payload_of(1), {}, Lifecycle::data, wall());
        world_.tell(WriterGone{topic_, writer_guid(writer), wall()});
        sent_[writer_guid(writer)] = {true_time_, running_};
    }

    void take_step() {
        const std::uint64_t dice = below(100);
        pass(std::chrono::minutes{dice < 40 ? 20 + below(100) : 1});
        if (dice >= 85) return restart();
        if (dice >= 70) set_clock();
        // Perhaps before the store has noticed the step.
        if (dice >= 40 && dice < 78) publish();
    }

    void restart() {
        if (below(2) == 0) {
            REQUIRE(world_.close());
        } else {
            world_.drop();
            running_ -= 11min;  // what it had not saved
        }
        const Duration downtime = std::chrono::minutes{below(below(2) == 0 ? 10 : 1'000)};
        true_time_ += downtime;
        uptime_ += downtime;
        if (below(2) == 0) {
            files_.restart(PowerCut::drop_unsynced);
            uptime_ = MonoTime{std::chrono::seconds{10 + below(20)}};
            true_time_ += 30s;
        }
        if (below(2) == 0) set_clock();
        start();
    }

    std::string check() {
        const std::vector<Kept> kept = world_.kept(topic_);
        for (const auto& [writer, sent] : sent_) {
            const bool is_kept = std::ranges::count(kept, writer, &Kept::writer) > 0;
            if (!is_kept && true_time_ - sent.at < period) return "early: " + to_string(writer);
            // The store divides max_age into parts. A date that the clock has shown twice, around a
            // step of 3 h, counts as the later one.
            if (is_kept && running_ - sent.running_at > period + 30min + 3h)
                return "late: " + to_string(writer);
        }
        return {};
    }

    std::mt19937_64 random_;
    FaultyFileSystem files_;
    StoreWorld world_{files_};
    Contract contract_{keep_all()};
    GroupHandle topic_{0};
    std::map<Guid, Sent> sent_;
    WallTime true_time_{wall_at(1'800'000'000)};
    Duration error_{};
    bool is_synchronized_{false};
    MonoTime uptime_{10s};
    Duration running_{};  // of the store, in all its runs
};

}  // namespace

TEST_CASE("no wrong or stepping clock expires a sample early", "[generator]") {
    run_schedules(200, [](std::uint64_t seed) { return Timeline(seed).run(); });
}

}  // namespace clock_model_test
