// Makes a story from a seed. The QoS is that of durabilityd-plain-dds(7), and otherwise the
// default. Two writers change one key only one after the other, so the last operation decides its
// state.
#include "stories/story.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <random>
#include <set>
#include <utility>

namespace stories {
namespace {

using namespace std::chrono_literals;
using oracle::Change;
using oracle::Durability;
using oracle::Vendor;

class Generator {
  public:
    Generator(std::uint64_t seed, bool has_two_daemons) : random_(seed) {
        story_.plot = static_cast<Plot>(seed % plot_count);
        story_.scenario.seed = seed;
        if (one_in(2)) only_vendor_ = any_vendor();
        has_second_host_ = one_in(2);
        cyclone_durability_ = one_in(3) ? Durability::transient : Durability::persistent;
        story_.has_two_daemons = has_two_daemons;
        if (!has_two_daemons) return;
        story_.copies = one_in(2) ? 2 : 1;
        next_daemon_ = one_in(2) ? 1 : 0;
    }

    Story generate() && {
        switch (story_.plot) {
            case Plot::settings:
                settings();
                break;
            case Plot::alarms:
                alarms();
                break;
            case Plot::order_log:
                order_log();
                break;
            case Plot::hot_standby:
                hot_standby();
                break;
            case Plot::rolling_restart:
                rolling_restart();
                break;
        }
        if (one_in(3) || story_.has_two_daemons) restart_daemon();
        if (story_.has_two_daemons) restart_daemon();
        pause(500ms);
        start_reader(any_vendor());
        if (new_primary_ && may_match_dead_daemon()) take_over(*new_primary_);
        return std::move(story_);
    }

  private:
    using Script = std::function<void(std::size_t writer)>;

    int between(int least, int most) {
        return least + static_cast<int>(random_() % static_cast<unsigned>(most - least + 1));
    }
    bool one_in(int cases) { return between(1, cases) == 1; }
    void pause(std::chrono::milliseconds most) {
        pause_ += 1ms * between(0, static_cast<int>(most.count()));
    }
    void add(Action action, std::size_t subject = 0) {
        story_.steps.push_back({action, subject, std::exchange(pause_, 0ms)});
    }
    oracle::Topic& topic() { return story_.scenario.topic; }

    Vendor any_vendor() {
        return only_vendor_.value_or(one_in(2) ? Vendor::cyclone : Vendor::fast_dds);
    }

    oracle::Endpoint endpoint_of(Vendor vendor) {
        return {
            .vendor = vendor, .depth = topic().depth, .is_remote = has_second_host_ && one_in(2)};
    }

    // Fast DDS 2 offers TRANSIENT_LOCAL, which needs a rule. Its writers dispose nothing when they
    // are deleted, so nobody turns their autodispose off.
    oracle::Writer writer_of(Vendor vendor) {
        oracle::Writer writer{endpoint_of(vendor)};
        if (vendor == Vendor::cyclone) {
            writer.durability = cyclone_durability_;
        } else {
            writer.autodispose = true;
            topic().has_rule = true;
        }
        return writer;
    }

    std::size_t start_writer(const oracle::Writer& writer) {
        const std::size_t index = story_.scenario.writers.size();
        story_.scenario.writers.push_back(writer);
        add(Action::start_writer, index);
        return index;
    }

    // Fast DDS takes a live dispose of Cyclone DDS for another instance's; see vendor_test.cpp.
    std::size_t start_reader() {
        const Vendor vendor = any_vendor();
        return start_reader(story_.plot == Plot::alarms && !only_vendor_ ? Vendor::cyclone
                                                                         : vendor);
    }

    std::size_t start_reader(Vendor vendor) {
        const std::size_t index = story_.scenario.readers.size();
        story_.scenario.readers.push_back(endpoint_of(vendor));
        if (vendor == Vendor::fast_dds) fast_dds_readers_.insert(index);
        // As the manual says; see vendor_test.cpp.
        if (vendor == Vendor::fast_dds && topic().depth == 1)
            story_.scenario.readers.back().depth =
                topic().is_exclusive && story_.has_two_daemons ? 3 : 2;
        add(Action::start_reader, index);
        return index;
    }

    void check_and_exit(std::size_t reader) {
        add(Action::check);
        add(Action::exit_reader, reader);
        fast_dds_readers_.erase(reader);
    }

    void operate(std::size_t writer, int key, Change change = Change::write) {
        add(Action::operate, story_.scenario.operations.size());
        story_.scenario.operations.push_back({writer, change, key});
    }

    Script write_keys(int first, int last) {
        return [this, first, last](std::size_t writer) {
            for (int key = first; key <= last; ++key)
                operate(writer, key);
        };
    }

    // Writes up to `most` samples of any keys, at once or as a stream.
    Script write_some(int most) {
        return [this, most](std::size_t writer) {
            const bool is_stream = one_in(2);
            for (int left = between(1, most); left > 0; --left) {
                if (is_stream) pause(40ms);
                operate(writer, topic().keys > 0 ? between(1, topic().keys) : 0);
            }
        };
    }

    void restart_daemon(const std::function<void()>& meanwhile = [] {}) {
        // Two daemons go down in turn, and only when the other one has caught up.
        const std::size_t daemon = next_daemon_;
        if (story_.has_two_daemons)
            add(Action::sync_daemon, std::exchange(next_daemon_, 1 - daemon));
        add(one_in(2) ? Action::stop_daemon : Action::kill_daemon, daemon);
        if (story_.has_two_daemons && !one_in(3))
            add(one_in(2) ? Action::reboot_host : Action::replace_host, daemon);
        meanwhile();
        pause(one_in(3) ? 1'500ms : 200ms);
        add(Action::start_daemon, daemon);
    }

    // The work happens alone, while a reader starts, or during or just before a restart.
    void disturb(const std::function<void()>& work) {
        pause(300ms);
        const int choice = between(1, story_.has_two_daemons ? 5 : 10);
        if (choice == 1) {
            return restart_daemon([&] {
                if (one_in(3)) start_reader();
                work();
            });
        }
        if (choice == 2) start_reader();
        work();
        if (choice != 3) return;
        pause(one_in(2) ? 400ms : 5ms);
        restart_daemon();
    }

    // A running writer performs the script, and has it stored.
    void update(std::size_t writer, const Script& script) {
        disturb([&] {
            if (story_.has_two_daemons) add(Action::find_service, writer);
            script(writer);
            add(Action::store, writer);
        });
        add(Action::await_writer, writer);
    }

    // A new writer does that. A tool then exits at once.
    std::size_t launch(const oracle::Writer& program, const Script& script, bool is_tool = false) {
        const std::size_t writer = story_.scenario.writers.size();
        disturb([&] {
            script(start_writer(program));
            add(Action::store, writer);
            if (is_tool) add(Action::exit_writer, writer);
        });
        add(Action::await_writer, writer);
        return writer;
    }

    void run_tool(const Script& script) { launch(writer_of(any_vendor()), script, true); }

    // A tool that prints the topic and exits.
    void run_viewer() {
        std::size_t reader = 0;
        disturb([&] { reader = start_reader(); });
        check_and_exit(reader);
    }

    // Returns whether it crashes.
    bool end_writer(std::size_t writer) {
        const bool crashes = one_in(2);
        const auto end = [&] {
            add(crashes ? Action::crash_writer : Action::exit_writer, writer);
            add(Action::await_writer, writer);
        };
        if (one_in(5)) {
            restart_daemon(end);
        } else {
            end();
        }
        return crashes;
    }

    // A program writes the defaults, and tools change and print single settings.
    void settings() {
        topic().keys = between(2, 8);
        if (one_in(2)) start_reader();
        const bool is_tool = one_in(2);
        const std::size_t first =
            launch(writer_of(any_vendor()), write_keys(1, topic().keys), is_tool);
        for (int left = between(2, 3); left > 0; --left) {
            run_tool(write_some(2));
            if (one_in(3)) run_viewer();
            if (!is_tool && one_in(3)) update(first, write_some(3));
        }
    }

    // Raises, updates and clears the alarms from `first` to `last`.
    Script change_alarms(int first, int last) {
        return [this, first, last](std::size_t writer) {
            for (int left = between(2, 8); left > 0; --left) {
                const int key = between(first, last);
                const bool clears = !raised_.insert(key).second && !one_in(4);
                if (clears) raised_.erase(key);
                if (one_in(2)) pause(60ms);
                operate(writer, key, clears ? Change::dispose : Change::write);
            }
        };
    }

    // Two monitors have four alarms each. An operator's tool annotates and clears one.
    void alarms() {
        topic().keys = 8;
        if (!one_in(4)) start_reader();
        for (const int first : {1, 5}) {
            oracle::Writer program = writer_of(any_vendor());
            if (only_vendor_ && one_in(2)) program.autodispose = true;
            const Script script = change_alarms(first, first + 3);
            const std::size_t monitor = launch(program, script);
            for (int left = between(1, 2); left > 0; --left)
                update(monitor, script);
            if (one_in(2)) continue;
            end_writer(monitor);
            // Fast DDS hides the dispose of an instance without writers; see vendor_test.cpp.
            if (!fast_dds_readers_.empty())
                raised_.erase(raised_.lower_bound(first), raised_.end());
            // No restart comes before a viewer has shown that the daemon knows of the end.
            check_and_exit(start_reader(any_vendor()));
        }
        if (raised_.empty() || one_in(2)) return;
        run_tool([&](std::size_t tool) {
            operate(tool, *raised_.begin());
            operate(tool, *raised_.begin(), Change::dispose);
        });
    }

    // A server and tools append orders, also at the same time.
    void order_log() {
        topic().depth = oracle::keep_all;
        topic().keys = one_in(2) ? 0 : 3;
        if (one_in(2)) start_reader();
        const oracle::Writer program = writer_of(any_vendor());
        std::size_t server = launch(program, write_some(20));
        for (int left = 2; left > 0; --left) {
            run_tool([&](std::size_t tool) {
                write_some(3)(tool);
                write_some(10)(server);
            });
            if (one_in(3)) start_reader();
            update(server, write_some(20));
            if (one_in(4)) run_viewer();
            if (!one_in(3)) continue;
            end_writer(server);
            if (left > 1) server = launch(program, write_some(20));
        }
    }

    // A Fast DDS 2.9 reader mostly waits for the participant's lease; see vendor_test.cpp.
    [[nodiscard]] std::chrono::milliseconds time_to_fail_over(Vendor owner,
                                                              bool has_crashed) const {
        if (!fast_dds_readers_.empty() && owner == Vendor::cyclone) return 10s;
        if (!has_crashed) return 0s;
        return fast_dds_readers_.empty() ? liveliness_lease : 20s;
    }

    // A replay has strength 0, so only the primary itself can take instances from a live standby.
    void take_over(std::size_t primary) {
        add(Action::meet_readers, primary);
        add(Action::find_service, primary);  // which tells the daemons of those readers
        write_keys(1, topic().keys)(primary);
        add(Action::store, primary);
        add(Action::await_writer, primary);
    }

    // Then a Cyclone DDS standby sends a new reader its old values; see vendor_test.cpp.
    [[nodiscard]] bool may_match_dead_daemon() const {
        return std::ranges::count(story_.steps, Action::replace_host, &Step::action) > 0;
    }

    // One program runs twice. The standby is silent or writes along, until the primary ends.
    void hot_standby() {
        topic().keys = between(1, 3);
        topic().is_exclusive = true;
        if (!one_in(4)) start_reader();
        oracle::Writer strong = writer_of(any_vendor());
        oracle::Writer weak = writer_of(strong.vendor);
        strong.strength = 20;
        weak.strength = 10;
        const Script write_all = write_keys(1, topic().keys);
        const bool writes_along = one_in(2);
        const std::size_t primary = launch(strong, write_all);
        const std::size_t standby = launch(
            weak, writes_along ? write_all : [](std::size_t) {});
        if (writes_along) take_over(primary);
        update(primary, write_all);
        if (one_in(3)) run_viewer();
        const bool has_crashed = end_writer(primary);
        pause_ += 1s + time_to_fail_over(strong.vendor, has_crashed);
        update(standby, writes_along ? write_all : write_some(3));
        if (one_in(2)) run_viewer();
        std::optional<std::size_t> successor;
        if (one_in(3)) take_over(successor.emplace(launch(strong, write_all)));
        if (one_in(2)) {
            end_writer(standby);
        } else if (strong.vendor == Vendor::cyclone) {
            new_primary_ = successor;
        }
    }

    // Each node has two keys. The nodes, the daemon and a monitor are replaced one after the other.
    void rolling_restart() {
        topic().keys = 2 * between(2, 3);
        std::size_t monitor = start_reader();
        std::map<int, std::size_t> nodes;  // by first key
        for (int key = 1; key < topic().keys; key += 2)
            nodes[key] = launch(writer_of(any_vendor()), write_keys(key, key + 1));
        for (const auto& [key, node] : nodes) {
            const oracle::Writer program = story_.scenario.writers[node];
            const bool overlaps = one_in(2);
            if (one_in(2)) update(node, write_keys(key, key + 1));
            if (!overlaps) end_writer(node);
            launch(program, write_keys(key, between(key, key + 1)));
            if (overlaps) end_writer(node);
            if (key != 1) continue;
            restart_daemon();
            check_and_exit(monitor);
            monitor = start_reader();
        }
    }

    std::mt19937_64 random_;
    Story story_;
    std::chrono::milliseconds pause_{0};  // before the next step
    std::optional<Vendor> only_vendor_;
    std::optional<std::size_t> new_primary_;  // of Cyclone DDS, beside a live standby
    bool has_second_host_{false};
    std::size_t next_daemon_{0};
    Durability cyclone_durability_{};
    std::set<int> raised_;                    // the alarms that can be cleared
    std::set<std::size_t> fast_dds_readers_;  // that are running
};

}  // namespace

Story generate(std::uint64_t seed, bool has_two_daemons) {
    return Generator(seed, has_two_daemons).generate();
}

}  // namespace stories
