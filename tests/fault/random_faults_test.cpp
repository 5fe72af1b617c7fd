// Random schedules of a store whose disk refuses calls now and then: samples in rows, jobs that run
// while others arrive, small segments, compaction, recovery of topics, topics that go to the other
// storage and back, kills and power cuts. What
// was acknowledged is there, in order and unchanged, and what the store says it has it has.
// DURABILITYD_SIM_SEED and DURABILITYD_SIM_RUNS choose others than the usual ones.
#include "sim/schedules.hpp"
#include "store_world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cerrno>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace random_faults_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;

namespace {

constexpr std::int64_t depth = 6;

class Schedule {
  public:
    explicit Schedule(std::uint64_t seed) : random_(seed), world_(files_) {
        keeps_all_ = below(2) == 0;
        longest_row_ = below(2) == 0 ? 1 : 8;
        world_.options.segment_bytes = 4096;
        world_.options.index_floor = 200;
        world_.options.compaction_floor = below(2) == 0 ? 300 : 2000;
        world_.options.logs_to_back_up = 1 + below(3);
        if (below(2) == 0) world_.options.limits.uncommitted_bytes = 16U << 10U;
        if (below(3) == 0) world_.options.limits.open_files = 8;
        const std::uint64_t topics = 1 + below(5);
        // What is kept of the last samples of two writers is not for this test to say.
        const std::uint8_t writers = keeps_all_ && below(2) == 0 ? 2 : 1;
        for (std::uint64_t topic = 0; topic < topics; ++topic) {
            for (std::uint8_t writer = 1; writer <= writers; ++writer)
                writers_.push_back({"t" + std::to_string(topic), writer_guid(writer)});
        }
    }

    // What went wrong; empty: nothing.
    std::string run() {
        start();
        for (int step = 0; step < 300 && wrong_.empty(); ++step) {
            take_step();
            if (world_.store) world_.store->check_invariants();
            note();
            if (wrong_.empty() && below(8) == 0) {
                files_.fail_at(0, 0);
                check(&Writer::sent);
            }
            if (!wrong_.empty()) wrong_ = "step " + std::to_string(step) + ": " + wrong_;
        }
        return wrong_;
    }

  private:
    struct Writer {
        std::string topic;
        Guid guid;
        GroupHandle group{0};
        std::int64_t sent{0};
        std::int64_t safe{0};  // acknowledged, or said to be there after a start
        std::vector<std::pair<std::int64_t, std::int64_t>> sets{};  // first and last number
    };

    std::uint64_t below(std::uint64_t limit) { return random_() % limit; }
    [[nodiscard]] static Buffer payload(std::int64_t number) {
        // Some are a good part of a segment.
        return payload_of(number, 20 + static_cast<std::size_t>(number * 7919 % 13 * 90));
    }

    void take_step() {
        const std::uint64_t dice = below(100);
        if (dice < 45) {
            send(1 + below(longest_row_));
        } else if (dice < 70) {
            go_on_with_job();
        } else if (dice < 78) {
            if (dice < 73) world_.store->execute(Sweep{wall_at(1'800'000'000), {}}, world_.out);
            for (int slices = 0; slices < 3 && world_.store->work_due(); ++slices)
                world_.store->do_slice(world_.out);
            world_.store->settle(world_.out);
        } else if (dice < 82) {
            world_.store->idle(world_.out);
        } else if (dice < 86) {
            world_.store->retry(world_.out);
        } else if (dice < 91) {
            const bool lasts = below(6) == 0;
            files_.fail_at(files_.calls() + 1 + below(6), below(2) == 0 ? ENOSPC : EIO, lasts);
        } else if (dice < 93) {
            world_.store->execute(CompactGroup{1, any_writer().group}, world_.out);
        } else if (dice < 95) {
            files_.power_off_at(files_.calls() + 1 + below(25));
            for (int i = 0; i < 8; ++i) {
                send(1);
                go_on_with_job();
            }
            crash();
        } else if (dice < 96) {
            if (below(2) == 0) {
                crash();
            } else {
                kill();
            }
        } else if (dice < 97) {
            end_well();
        } else {
            const std::string topic = any_writer().topic;
            wanted_[topic] = below(2) == 0 ? StorageKind::memory : StorageKind::disk;
            world_.store->execute(OpenGroup{1, meta_of(topic)}, world_.out);
            // It may leave the disk from now on.
            if (wanted_[topic] == StorageKind::memory) on_disk_.erase(topic);
        }
    }

    Writer& any_writer() { return writers_[below(writers_.size())]; }
    void send(std::uint64_t count) {
        Writer& writer = any_writer();
        const std::int64_t first = writer.sent + 1;
        writer.sent += static_cast<std::int64_t>(count);
        std::vector<Buffer> payloads;
        std::vector<StoreWorld::Member> members;
        for (std::int64_t number = first; number <= writer.sent; ++number) {
            payloads.push_back(payload(number));
            members.push_back({payload(number)});
        }
        if (below(4) == 0) {
            world_.append_set(writer.group, writer.guid, first, members);
            writer.sets.emplace_back(first, writer.sent);
        } else {
            world_.append_row(writer.group, writer.guid, first, payloads);
        }
    }
    // It begins, runs and ends at different steps.
    void go_on_with_job() {
        if (!job_) {
            SyncJob job = world_.store->begin_sync(world_.out);
            if (!job.empty()) job_ = std::move(job);
            has_run_ = false;
        } else if (!has_run_) {
            Store::run(*job_);
            has_run_ = true;
        } else {
            world_.store->settle(world_.out);
            world_.store->end_sync(std::move(*job_), world_.out);
            job_.reset();
        }
    }

    void start() {
        if (!world_.open()) {
            wrong_ = "not opened: " + world_.error.text();
            return;
        }
        for (Writer& writer : writers_) {
            for (const KnownWriter& known : world_.opened(writer.topic).writers) {
                if (known.source_writer == writer.guid)
                    writer.safe = std::max(writer.safe, known.last_safe.value);
            }
            writer.sent = writer.safe;  // and goes on from there
            std::erase_if(writer.sets, [&](const auto& set) { return set.first > writer.safe; });
        }
        for (Writer& writer : writers_) {
            writer.group = world_.group(meta_of(writer.topic));
        }
        const Event* const damage = world_.find(EventKind::CorruptLog);
        if (damage != nullptr) wrong_ = "taken for damage: " + to_line(*damage);
        note();
        check(&Writer::safe);
    }
    void crash() {
        job_.reset();
        note();
        world_.drop();
        cut_power();
        start();
    }
    // The machine goes on, with what is in its memory.
    void kill() {
        job_.reset();
        note();
        world_.drop();
        files_.fail_at(0, 0);
        start();
    }
    // The disk takes everything again: all is acknowledged, and outlasts a clean end.
    void end_well() {
        files_.fail_at(0, 0);
        while (job_)
            go_on_with_job();
        for (int i = 0; i < 5; ++i)
            world_.heal();
        note();
        if (world_.store->degraded()) wrong_ = "does not recover";
        for (const Writer& writer : writers_) {
            if (writer.safe != writer.sent) wrong_ = "not acknowledged: all of " + writer.topic;
        }
        if (!world_.close()) wrong_ = "not closed";
        if (!wrong_.empty()) return;
        if (below(2) == 0) cut_power();
        start();
    }
    // Or kill the process alone.
    void cut_power() {
        const auto cut = PowerCut(below(3));
        files_.restart(cut, random_());
        if (cut == PowerCut::keep_everything) return;
        for (const std::string& path : files_.files()) {
            if (path.starts_with("mem/")) std::ignore = files_.remove(path);
        }
        // Nothing was promised of what is not known to be on disk.
        for (Writer& writer : writers_) {
            if (!on_disk_.contains(writer.topic)) writer.safe = 0;
        }
        on_disk_.clear();
    }
    // A topic that has come to the disk, with all of it.
    void note_places() {
        if (world_.store->degraded()) return;
        const StoreStatus status = world_.store->status();
        for (const GroupStatus& group : status.groups) {
            const std::string& topic = group.meta.key.topic;
            const bool belongs = wanted_[topic] == StorageKind::disk;
            if (belongs && group.meta.storage == StorageKind::disk) on_disk_.insert(topic);
        }
    }
    [[nodiscard]] GroupMeta meta_of(const std::string& topic) {
        GroupMeta meta = unkeyed_topic(topic, keeps_all_ ? keep_all() : keep_last(depth));
        meta.storage = wanted_[topic];
        return meta;
    }

    void note() {
        for (Writer& writer : writers_)
            writer.safe = std::max(writer.safe, world_.committed(writer.group, writer.guid));
        world_.out.clear();
        note_places();
    }
    // Everything up to that number is there.
    void check(std::int64_t Writer::*through) {
        for (const Writer& writer : writers_) {
            std::vector<std::int64_t> numbers;
            for (const Kept& one : world_.kept(writer.group)) {
                if (one.writer != writer.guid) continue;
                numbers.push_back(one.number);
                if (one.payload != payload(one.number)) wrong_ = "a sample was changed";
            }
            const std::int64_t last = numbers.empty() ? 0 : numbers.back();
            if (std::ranges::any_of(writer.sets, [last](const auto& set) {
                    return set.first <= last && last < set.second;
                }))
                wrong_ = writer.topic + ": half of a coherent set";
            std::vector<std::int64_t> expected;
            for (std::int64_t number = keeps_all_ ? 1 : std::max<std::int64_t>(1, last - depth + 1);
                 number <= last;
                 ++number)
                expected.push_back(number);
            if (last < writer.*through || numbers != expected) {
                wrong_ = writer.topic + ": of " + std::to_string(writer.*through) + " there are";
                for (const std::int64_t number : numbers)
                    wrong_ += " " + std::to_string(number);
            }
        }
    }

    std::mt19937_64 random_;
    FaultyFileSystem files_;
    StoreWorld world_;
    bool keeps_all_{false};
    std::uint64_t longest_row_{1};
    std::vector<Writer> writers_;
    std::optional<SyncJob> job_;
    bool has_run_{false};
    std::map<std::string, StorageKind> wanted_;
    std::set<std::string> on_disk_;  // topics of which a power cut takes nothing
    std::string wrong_;
};

}  // namespace

TEST_CASE("whatever the disk refuses and when, what was acknowledged is there", "[generator]") {
    run_schedules(100, [](std::uint64_t seed) { return Schedule(seed).run(); });
}

}  // namespace random_faults_test
