// Two faults in a row, in every combination: each is followed by a start and ordinary work. Then
// comes the cure that durabilityd(8) advises. Every acknowledged sample whose own bytes are intact
// must be back, and nothing that was purged.
// DURABILITYD_SIM_SEED and DURABILITYD_SIM_RUNS choose other schedules than the usual ones.
#include "sample_ledger.hpp"
#include "sim/schedules.hpp"

#include "store/repair/repair.hpp"
#include "store/repair/verify.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <map>
#include <random>

namespace two_faults_test {

using namespace durability;
using namespace durability::store;
using namespace durability::test;
using namespace std::chrono_literals;

namespace {

struct Fault {
    std::string what;
    std::string file{};  // its kind
};

std::vector<Fault> all_faults() {
    std::vector<Fault> faults{{"disk full"}, {"clock step"}};
    for (const char* file : {"segment", "buffer", "meta", "checkpoint", "records", "recent"}) {
        for (const char* what : {"unreadable", "flipped bit", "missing"})
            faults.push_back({what, file});
    }
    faults.push_back({"missing", "lease"});
    return faults;
}

std::string kind_of(const std::string& path) {
    std::string name = path.substr(path.rfind('/') + 1);
    if (name == "records.log" || name == "recent.log") return name.substr(0, name.find('.'));
    if (!name.ends_with(".log")) return name;
    return path.starts_with("mem/") ? "buffer" : "segment";
}

const std::array<std::string, 3> topics{"all", "state", "flushed"};
constexpr auto flush_interval = 60s;

GroupMeta meta_of(const std::string& topic) {
    Contract contract = topic == "all" ? keep_all() : keep_last(1);
    (topic == "state" ? contract.cleanup_delay : contract.max_age) = std::chrono::days{7};
    return topic == "all" ? unkeyed_topic(topic, contract) : keyed_topic(topic, contract);
}

class Day {
  public:
    explicit Day(std::uint64_t seed) : random_(seed) {
        world_.options.segment_bytes = 4096;
        world_.options.index_floor = 200;
        world_.options.compaction_floor = below(2) == 0 ? 300 : 2000;
        world_.options.logs_to_back_up = 1;
        world_.options.limits.reserve_disk = 64U << 10U;
        has_time_service_ = below(2) == 0;
    }

    // What went wrong; empty: nothing.
    std::string run(const Fault& first, const Fault& second) {
        start();
        for (const Fault& fault : {first, second}) {
            work();
            stop(fault.file);
            inject(fault);
            start();
            if (fault.what != "missing") check_reported();
        }
        work();
        stop({});
        start();
        cure();
        for (int round = 0; round < 2 && wrong_.empty(); ++round) {
            start();
            check();
            work();
            stop({});
        }
        return wrong_;
    }

  private:
    std::uint64_t below(std::uint64_t limit) { return random_() % limit; }
    void expect(bool holds, const std::string& otherwise) {
        if (!holds && wrong_.empty()) wrong_ = otherwise;
    }
    [[nodiscard]] WallTime wall() const { return true_time_ + clock_error_; }

    void pass(Duration time) {
        true_time_ += time;
        uptime_ += time;
        world_.store->set_time(uptime_);
    }

    void sweep() {
        world_.tell(Sweep{wall(), uptime_, has_time_service_ && clock_error_ == 0s});
        world_.work();
    }

    void start() {
        if (!wrong_.empty()) return;
        world_.out.clear();
        expect(world_.open(wall()), "the start fails: " + world_.error.text());
        if (!wrong_.empty()) return;
        pass(1s);
        sweep();
        for (const std::string& topic : topics)
            handles_[topic] =
                world_.group(meta_of(topic), topic == "flushed" ? flush_interval : 0s);
        has_reported_ = has_reported_ || world_.count(EventKind::CorruptLog) > 0;
        first_of_run_ = numbers_;
    }

    void send(const std::string& topic) {
        const auto writer = static_cast<std::uint8_t>(first_writer_[topic] + below(2));
        const auto instance = static_cast<std::uint32_t>(topic == "all" ? 0 : 1 + below(8));
        const auto& sample = ledger_.add(topic, writer, ++numbers_[{topic, writer}], instance);
        world_.append(handles_[topic],
                      writer_guid(writer),
                      sample.number,
                      sample.payload,
                      instance == 0 ? std::nullopt : std::optional(key_of(instance)),
                      Lifecycle::data,
                      wall());
    }

    void purge(const std::string& topic) {
        const auto instance = static_cast<std::uint32_t>(topic == "all" ? 0 : 1 + below(8));
        const auto writer = static_cast<std::uint8_t>(below(first_writer_[topic] + 2U));
        PurgeSamples command{++ticket_, handles_[topic], {}, {}};
        if (instance == 0) command.source_writer = writer_guid(writer);
        if (instance != 0) command.instance = key_of(instance);
        world_.tell(command);
        const bool is_confirmed = std::ranges::any_of(world_.out, [&](const Completion& one) {
            const auto* answer = std::get_if<SamplesPurged>(&one);
            return answer != nullptr && answer->ticket == ticket_ && answer->samples.has_value();
        });
        ledger_.for_each_of(topic, [&](SampleLedger::Entry& entry) {
            if (instance == 0 ? entry.writer != writer : entry.instance != instance) return;
            entry.may_be_purged = true;
            entry.is_purged = entry.is_purged || is_confirmed;
        });
    }

    void note_acknowledged(const std::string& topic) {
        ledger_.for_each_of(topic, [&](SampleLedger::Entry& entry) {
            if (entry.number > first_of_run_[{topic, entry.writer}] &&
                entry.number <= world_.committed(handles_[topic], writer_guid(entry.writer)))
                entry.is_promised = true;
        });
    }

    void work() {
        if (!wrong_.empty()) return;
        for (int step = 0; step < 40; ++step) {
            const std::string& topic = topics.at(below(topics.size()));
            const std::uint64_t dice = below(100);
            pass(3s);
            if (dice < 5) {
                purge(topic);
            } else if (dice < 10) {
                world_.tell(
                    WriterGone{handles_[topic], writer_guid(first_writer_[topic]++), wall()});
            } else if (dice < 14) {
                world_.tell(CompactGroup{1, handles_[topic]});
            } else if (dice < 18) {
                sweep();
            } else if (dice < 21) {
                world_.store->idle(world_.out);
            } else if (dice < 23) {
                clock_error_ = 0s;  // a time service answers
            } else {
                for (std::uint64_t left = 1 + below(3); left > 0; --left)
                    send(topic);
            }
            world_.heal();
            world_.work();
            world_.store->check_invariants();
        }
        pass(flush_interval);
        world_.work();
        // Its samples are acknowledged in memory. By now they are on a disk that takes them.
        if (!world_.store->degraded()) note_acknowledged("flushed");
        for (const std::string& topic : topics)
            send(topic);
        send("flushed");
        world_.sync();
        note_acknowledged("all");
        note_acknowledged("state");
    }

    // Leaves a file of that kind behind.
    void stop(const std::string& file) {
        if (!wrong_.empty()) return;
        const std::uint64_t how = file == "buffer" ? 0 : below(file == "recent" ? 2 : 3);
        if (how == 2) std::ignore = world_.close();
        world_.drop();
        for (const std::string& path : files_.files()) {
            if (kind_of(path) == "segment") written_[path] = files_.content(path).value();
        }
        if (how == 0) return;
        files_.restart(how == 1 && below(2) == 0 ? PowerCut::mangle : PowerCut::drop_unsynced,
                       random_());
        files_.wipe("mem");
        true_time_ += 10min;
        uptime_ = MonoTime{10s};
    }

    void inject(const Fault& fault) {
        if (fault.what == "disk full") {
            // Down to the reserve, or to the last byte.
            const std::uint64_t free = below(2) * world_.options.limits.reserve_disk;
            return files_.set_capacity("disk", files_.bytes_in("disk") + free);
        }
        if (fault.what == "clock step") {
            const Duration size = below(2) == 0 ? std::chrono::days{30} : std::chrono::days{3'650};
            clock_error_ = below(2) == 0 ? size : -size;
            return;
        }
        std::vector<std::string> paths = files_.files();
        std::erase_if(paths, [&](const std::string& path) { return kind_of(path) != fault.file; });
        if (paths.empty()) return;
        const std::string path = paths[below(paths.size())];
        Buffer content = files_.content(path).value();
        if (fault.file == "checkpoint") ledger_.doubt_purges();
        if (fault.what == "unreadable") {
            const int reason = below(2) == 0 ? EACCES : EIO;
            files_.make_unreadable(path, reason, reason == EIO);
        } else if (fault.what == "missing") {
            // The write-ahead log only completes a segment that is there.
            if (fault.file == "segment") content = written_.at(path);
            ledger_.destroy(content, 0, content.size());
            has_reported_ = true;  // nothing need tell of a file that no other names
            REQUIRE(files_.remove(path));
        } else if (!content.empty()) {
            // The end of recent.log is zeros.
            const auto used = std::find_if(content.rbegin(), content.rend() - 1, std::identity{});
            const std::size_t offset = below(static_cast<std::size_t>(content.rend() - used));
            ledger_.destroy(content, offset, offset + 1);
            content[offset] ^= static_cast<std::uint8_t>(1U << below(8));
            files_.put(path, content);
        }
    }

    void check_reported() {
        if (!wrong_.empty() || has_reported_) return;
        for (const std::string& topic : topics) {
            const std::string missing = ledger_.first_missing(topic, world_.kept(handles_[topic]));
            expect(missing.empty(), "missing without an event: " + missing);
        }
    }

    void cure() {
        if (!wrong_.empty()) return;
        std::ignore = world_.close();
        for (const std::string& path : files_.files())
            files_.make_unreadable(path, 0, false);
        files_.set_capacity("disk", std::uint64_t{1} << 40U);
        clock_error_ = 0s;
        // The start quarantines what it could not look at before.
        start();
        if (!wrong_.empty()) return;
        expect(world_.close(), "the store does not close");
        if (verify(files_, "disk").value().sound()) return;
        const auto report = repair(files_, {"disk"}, world_.out);
        expect(report && !report->remains(), "repair leaves damage");
        expect(verify(files_, "disk").value().damaged == 0, "verify finds damage after the repair");
    }

    void check() {
        if (!wrong_.empty()) return;
        for (const std::string& topic : topics) {
            const std::vector<Kept> kept = world_.kept(handles_[topic]);
            const std::string missing = ledger_.first_missing(topic, kept);
            expect(missing.empty(), "lost: " + missing);
            const std::string wrong = ledger_.first_wrong(topic, kept);
            expect(wrong.empty(), wrong);
        }
    }

    using Numbers = std::map<std::pair<std::string, std::uint8_t>, std::int64_t>;

    std::mt19937_64 random_;
    FaultyFileSystem files_;
    StoreWorld world_{files_};
    SampleLedger ledger_;
    std::map<std::string, GroupHandle> handles_;
    std::map<std::string, Buffer> written_;  // segments as they were before the last stop
    std::map<std::string, std::uint8_t> first_writer_;  // it and the next one are live
    Numbers numbers_;                                   // sent so far
    Numbers first_of_run_;                              // sent before this run
    WallTime true_time_{wall_at(1'800'000'000)};
    Duration clock_error_{};
    MonoTime uptime_{10s};
    bool has_time_service_{false};
    bool has_reported_{false};
    std::uint64_t ticket_{1};
    std::string wrong_;
};

}  // namespace

TEST_CASE("after any two faults and their cure, every intact acknowledged sample is back") {
    const std::vector<Fault> faults = all_faults();
    // Each seed is one pair of faults, and the pairs repeat.
    for (const std::uint64_t seed : chosen_seeds(2 * faults.size() * faults.size())) {
        const Fault& first = faults[seed % faults.size()];
        const Fault& second = faults[seed / faults.size() % faults.size()];
        INFO("DURABILITYD_SIM_SEED=" << seed << ": " << first.what << " " << first.file << ", "
                                     << second.what << " " << second.file);
        CHECK(Day(seed).run(first, second) == "");
    }
}

}  // namespace two_faults_test
