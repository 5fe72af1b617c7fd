// A topic with a flush interval against the plain retention model, under random contracts. A kill
// loses nothing. A power cut leaves a state that the topic has had, at most one interval old.
// DURABILITYD_SIM_SEED and DURABILITYD_SIM_RUNS choose other schedules than the usual ones.
#include "sim/schedules.hpp"

#include "store/retention_model.hpp"
#include "store/store_world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <random>

namespace flush_model_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;
using namespace std::chrono_literals;

namespace {

constexpr Duration interval = 60s;

using Names = std::vector<std::string>;

std::string name_of(const Guid& writer, std::int64_t number) {
    return std::to_string(writer.prefix.octets.back()) + ":" + std::to_string(number);
}

Names names_of(const RetentionModel& model) {
    Names names;
    for (const RetentionModel::Item& item : model.items)
        names.push_back(name_of(item.writer, item.number));
    return names;
}

Contract last_values(std::mt19937_64& random) {
    Contract contract = random() % 2 == 0 ? random_contract(random) : keep_last(1 + random() % 3);
    contract.history = ContractHistory::keep_last;
    return contract;
}

class Trial {
  public:
    explicit Trial(std::uint64_t seed) : random_(seed) {
        world_.options.segment_bytes = 4096;
        world_.options.index_floor = 200;
        world_.options.compaction_floor = below(2) == 0 ? 300 : 2000;
        world_.options.logs_to_back_up = 1 + below(3);
        world_.options.sync = below(4) == 0 ? SyncPolicy::interval : SyncPolicy::commit;
    }

    void run() {
        start();
        for (int step = 0; step < 300; ++step) {
            const std::uint64_t dice = below(100);
            INFO("step " << step << ", dice " << dice);
            take_step(dice);
            world_.store->check_invariants();
            REQUIRE(kept() == names_of(model_));
            states_.emplace_back(now_, model_);
        }
    }

  private:
    std::uint64_t below(std::uint64_t limit) { return random_() % limit; }

    void take_step(std::uint64_t dice) {
        if (dice < 65) {
            send();
        } else if (dice < 85) {
            pass(std::chrono::seconds{below(25)});
        } else if (dice < 87) {
            world_.tell(WriterGone{topic_, writer_guid(first_writer_++), wall_at(1'800'000'000)});
        } else if (dice < 89) {
            contract_ = last_values(random_);
            model_.change(contract_);
            open_topic();
        } else if (dice < 91) {
            world_.tell(CompactGroup{1, topic_});
            world_.work();
        } else if (dice < 95) {
            kill();
        } else if (dice < 97) {
            REQUIRE(world_.close());
            reboot();
        } else {
            cut_power();
        }
    }

    void open_topic() {
        const auto meta = keyed_ ? keyed_topic("t", contract_) : unkeyed_topic("t", contract_);
        topic_ = world_.group(meta, interval);
        world_.work();
    }

    void start() {
        world_.out.clear();
        REQUIRE(world_.open());
        world_.store->set_time(now_);
        open_topic();
        REQUIRE(world_.count(EventKind::CorruptLog) == 0);
    }

    void pass(Duration time) {
        const MonoTime end = now_ + time;
        while (now_ < end) {
            now_ = std::clamp(world_.store->next_flush(), now_ + 1ms, end);
            world_.store->set_time(now_);
            world_.work();
            world_.sync();
        }
    }

    void send() {
        const Guid writer = writer_guid(static_cast<std::uint8_t>(first_writer_ + below(writers_)));
        const std::int64_t number = ++numbers_[writer];
        const auto instance = static_cast<std::uint32_t>(1 + below(5));
        const auto operation = static_cast<unsigned>(keyed_ && below(6) == 0 ? 1 + below(3) : 0);
        const Buffer payload = operation == 0 ? payload_of(number, 8 + below(90)) : Buffer{};
        world_.append(topic_,
                      writer,
                      number,
                      payload,
                      keyed_ ? std::optional(key_of(instance)) : std::nullopt,
                      static_cast<Lifecycle>(operation));
        world_.store->settle(world_.out);
        REQUIRE(world_.committed(topic_, writer) == number);
        model_.retain({0, instance, payload.size(), writer, number, operation});
    }

    // At any call of the next flush and compaction, or before them.
    void kill() {
        if (below(2) == 0) {
            files_.power_off_at(files_.calls() + 1 + below(30));
            world_.store->set_time(now_ + interval);
            world_.work();
        }
        world_.drop();
        files_.restart(PowerCut::keep_everything);
        start();
    }

    void reboot() {
        world_.drop();
        files_.restart(below(2) == 0 ? PowerCut::mangle : PowerCut::drop_unsynced, random_());
        files_.wipe("mem");
        start();
    }

    void cut_power() {
        world_.work();
        world_.sync();
        reboot();
        const Names found = kept();
        auto state = states_.rbegin();
        for (; state != states_.rend(); ++state) {
            model_ = state->second;
            if (names_of(model_) == found) break;
            REQUIRE(state->first >= now_ - interval);
        }
        if (state == states_.rend()) model_ = {contract_, keyed_};
        states_.clear();
        states_.emplace_back(MonoTime::min(), model_);
    }

    Names kept() {
        Names names;
        for (const Kept& one : world_.kept(topic_))
            names.push_back(name_of(one.writer, one.number));
        return names;
    }

    std::mt19937_64 random_;
    FaultyFileSystem files_;
    StoreWorld world_{files_};
    bool keyed_{below(3) != 0};
    std::uint64_t writers_{1 + below(3)};
    Contract contract_{last_values(random_)};
    RetentionModel model_{contract_, keyed_};
    std::vector<std::pair<MonoTime, RetentionModel>> states_;  // after each step
    GroupHandle topic_{0};
    std::uint8_t first_writer_{1};
    std::map<Guid, std::int64_t> numbers_;
    MonoTime now_{1'000s};
};

}  // namespace

TEST_CASE("with a flush interval a kill loses nothing, and a power cut at most that interval",
          "[generator]") {
    for (const std::uint64_t seed : chosen_seeds(300)) {
        INFO("DURABILITYD_SIM_SEED=" << seed);
        Trial(seed).run();
    }
}

// In this schedule max_bytes evicts a value in front of a dispose, a later value follows the
// dispose, and the write buffer is rewritten without the evicted value before a kill.
TEST_CASE("a dispose between an evicted value and a later one is retained alike after a kill") {
    Trial(40'707'907).run();
}

// In this schedule a smaller value replaces a flushed one, and is itself replaced before the flush.
TEST_CASE("a value that is never flushed does not change what max_bytes evicts at the start") {
    Trial(438'014'851).run();
}

}  // namespace flush_model_test
