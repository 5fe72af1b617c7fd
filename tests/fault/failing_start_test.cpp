// A fault at every call of a start, a short run and its stop, after a run that has left unsynced
// frames. Then come another start, more writes and a power cut. No acknowledged sample may be lost.
#include "sample_ledger.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <cerrno>

namespace failing_start_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

enum class FirstEnd : std::uint8_t {
    killed_before_sync,
    killed_while_syncs_fail,
    stopped_while_syncs_fail
};

enum class Fault : std::uint8_t {
    one_call,
    one_call_without_space,
    all_calls,
    all_syncs,
    read_only
};

enum class Afterwards : std::uint8_t {
    restart,
    restart_with_cold_cache,
    healing,
    power_cut
};

constexpr std::array topics{"all", "state"};
constexpr std::uint8_t writers = 2;

class Day {
  public:
    Day(FirstEnd end, bool uses_write_ahead_log) {
        world_.options.segment_bytes = 4096;
        world_.options.index_floor = 200;
        world_.options.compaction_floor = 300;
        world_.options.logs_to_back_up = uses_write_ahead_log ? 1 : 1'000;
        REQUIRE(start());
        for (int round = 0; round < 5; ++round) {
            send();
            commit();
        }
        if (end != FirstEnd::killed_before_sync) files_.fail_syncs_at(1, ENOSPC);
        send();
        if (end != FirstEnd::killed_before_sync) commit();
        if (end == FirstEnd::stopped_while_syncs_fail) world_.close();
        world_.drop();
        files_.fail_syncs_at(0, 0);
    }

    // The fault begins with the nth call from now.
    void inject(Fault fault, std::uint64_t nth) {
        first_bad_call_ = files_.calls() + nth;
        if (fault == Fault::all_syncs) return files_.fail_syncs_at(first_bad_call_, ENOSPC);
        if (fault == Fault::read_only) return files_.turn_read_only_at(first_bad_call_);
        files_.fail_at(first_bad_call_,
                       fault == Fault::one_call_without_space ? ENOSPC : EIO,
                       fault == Fault::all_calls);
    }
    [[nodiscard]] bool has_fault_begun() const { return has_fault_begun_; }

    // The writers send again what is not acknowledged.
    bool start() {
        world_.out.clear();
        if (!world_.open()) return false;
        for (const std::string topic : topics) {
            const GroupHandle group = handles_[topic] =
                world_.group(topic == "all" ? unkeyed_topic(topic, keep_all())
                                            : keyed_topic(topic, keep_last(1)));
            if (group == ~GroupHandle{0}) return false;
            const std::vector<KnownWriter> known = world_.opened(topic).writers;
            ledger_.for_each_of(topic, [&](SampleLedger::Entry& entry) {
                const auto writer = std::ranges::find(
                    known, writer_guid(entry.writer), &KnownWriter::source_writer);
                if (writer != known.end() && entry.number <= writer->last_safe.value)
                    entry.is_promised = true;
                if (!entry.is_promised) append(entry);
            });
        }
        commit();
        return true;
    }

    // What is wrong at the end of the day; empty: nothing.
    std::string finish(Afterwards afterwards) {
        const bool is_running = start();
        if (is_running) {
            send();
            commit();
            world_.store->retry(world_.out);
            commit();
        }
        const bool heals = is_running && afterwards == Afterwards::healing;
        if (!heals && world_.store) world_.close();
        has_fault_begun_ = files_.calls() >= first_bad_call_;
        files_.fail_at(0, 0);
        files_.fail_syncs_at(0, 0);
        files_.turn_read_only_at(0);
        if (afterwards == Afterwards::restart_with_cold_cache || heals) files_.evict_cache();
        if (afterwards != Afterwards::power_cut) {
            if (!heals && !start()) return "no second start: " + world_.error.text();
            if (!world_.heal()) return "degraded on a good disk";
            send();
            commit();
        }
        world_.drop();
        files_.restart(PowerCut::drop_unsynced);
        return check();
    }

    [[nodiscard]] std::size_t promised() {
        std::size_t count = 0;
        ledger_.for_each_of("all",
                            [&](const auto& entry) { count += entry.is_promised ? 1U : 0U; });
        return count;
    }
    [[nodiscard]] StoreWorld& world() { return world_; }
    [[nodiscard]] FaultyFileSystem& files() { return files_; }

    void commit() {
        world_.work();
        world_.store->idle(world_.out);
        for (const std::string topic : topics) {
            ledger_.for_each_of(topic, [&](SampleLedger::Entry& entry) {
                entry.is_promised =
                    entry.is_promised ||
                    entry.number <= world_.committed(handles_[topic], writer_guid(entry.writer));
            });
        }
    }

  private:
    void append(const SampleLedger::Entry& sample) {
        world_.append(handles_[sample.topic],
                      writer_guid(sample.writer),
                      sample.number,
                      sample.payload,
                      sample.instance == 0 ? std::nullopt : std::optional(key_of(sample.instance)));
    }

    void send() {
        for (int i = 0; i < 3; ++i) {
            const auto instance = static_cast<std::uint32_t>(1 + ++number_ % 4);
            for (std::uint8_t writer = 1; writer <= writers; ++writer)
                append(ledger_.add("all", writer, number_, 0));
            append(ledger_.add("state", 1, number_, instance));
        }
    }

    std::string check() {
        world_.out.clear();
        if (!world_.open()) return "no start after the power cut: " + world_.error.text();
        if (const Event* const damage = world_.find(EventKind::CorruptLog)) return to_line(*damage);
        for (const std::string topic : topics) {
            const std::vector<Kept> kept = world_.kept(world_.opened(topic).handle);
            if (const std::string lost = ledger_.first_missing(topic, kept); !lost.empty())
                return "lost: " + lost;
        }
        return {};
    }

    FaultyFileSystem files_;
    StoreWorld world_{files_};
    SampleLedger ledger_;
    std::map<std::string, GroupHandle> handles_;
    std::int64_t number_{0};
    std::uint64_t first_bad_call_{0};
    bool has_fault_begun_{true};
};

void check_each_call(FirstEnd end, bool uses_write_ahead_log, Fault fault, Afterwards afterwards) {
    std::string wrong;
    std::uint64_t call = 0;
    for (bool is_reached = true; is_reached && wrong.empty();) {
        Day day(end, uses_write_ahead_log);
        day.inject(fault, ++call);
        wrong = day.finish(afterwards);
        is_reached = day.has_fault_begun();
    }
    CAPTURE(end, fault, afterwards, call);
    CHECK(wrong == "");
    CHECK(call > 50);
}

void check_all_combinations(bool uses_write_ahead_log) {
    const FirstEnd end = GENERATE(FirstEnd::killed_before_sync,
                                  FirstEnd::killed_while_syncs_fail,
                                  FirstEnd::stopped_while_syncs_fail);
    const Fault fault = GENERATE(Fault::one_call,
                                 Fault::one_call_without_space,
                                 Fault::all_calls,
                                 Fault::all_syncs,
                                 Fault::read_only);
    const Afterwards afterwards = GENERATE(Afterwards::restart,
                                           Afterwards::restart_with_cold_cache,
                                           Afterwards::healing,
                                           Afterwards::power_cut);
    check_each_call(end, uses_write_ahead_log, fault, afterwards);
}

}  // namespace

TEST_CASE("a start on a failing disk is degraded, and acknowledges only what is committed") {
    Day day(GENERATE(FirstEnd::killed_before_sync, FirstEnd::killed_while_syncs_fail), false);
    const std::size_t before = day.promised();
    // The first four calls of a start take the locks, which need a writable disk.
    day.inject(GENERATE(Fault::all_syncs, Fault::read_only), 5);
    REQUIRE(day.start());
    CHECK(day.world().count(EventKind::StoreDegraded) == topics.size());
    CHECK(day.promised() == before);
    CHECK(day.world().kept(day.world().opened("all").handle).size() == before + 3 * writers);
    day.files().fail_syncs_at(0, 0);
    day.files().turn_read_only_at(0);
    CHECK(day.world().heal());
    day.commit();
    CHECK(day.promised() == before + 3 * writers);
}

TEST_CASE("a fault at any call of a start or a stop loses no acknowledged sample") {
    check_all_combinations(false);
}

TEST_CASE("a fault at any call of a write-ahead log's replay loses no acknowledged sample") {
    check_each_call(FirstEnd::killed_while_syncs_fail,
                    true,
                    GENERATE(Fault::one_call, Fault::all_syncs),
                    GENERATE(Afterwards::restart_with_cold_cache, Afterwards::power_cut));
}

TEST_CASE("nor does any other combination of faults with a write-ahead log", "[slow]") {
    check_all_combinations(true);
}

}  // namespace failing_start_test
