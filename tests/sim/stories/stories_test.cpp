// The stories with two daemons, on simulated hosts whose disks, links and discovery are slow at
// random. A seed repeats exactly, and costs a small part of a story with stock peers.
#include "sim/scenario_qos.hpp"
#include "sim/schedules.hpp"
#include "sim/stories/reader_program.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <random>

namespace stories_test {

using namespace durability;
using namespace durability::test;
using stories::Action;

constexpr Duration timeout = 60s;

class Player {
  public:
    Player(const stories::Story& story, bool closes_ports)
        : stage_{story, World(story.scenario.seed)}, random_(~story.scenario.seed) {
        world_.use_hosts(2);
        world_.set_size = 2;
        world_.reports_unreachable = closes_ports;
        world_.config = config_of(story.scenario);
        world_.applications_describe_types = story.scenario.topic.keys > 0;
        world_.network.stalls = {0.03, up_to(700ms)};
    }

    stories::Findings play() && {
        try {
            start_daemon(0);
            start_daemon(1);
            for (; played_ < story_.steps.size() && findings_.empty(); ++played_)
                perform(story_.steps[played_]);
            if (findings_.empty()) check_readers();
            if (findings_.empty()) check_daemon(0);
            if (findings_.empty()) check_daemon(1);
        } catch (const std::runtime_error& error) {
            findings_.push_back({stories::Flaw::program_failed, error.what()});
        }
        return findings_;
    }

  private:
    // Short times are more likely than long ones.
    Duration up_to(std::chrono::milliseconds most) {
        const auto drawn = random_() % static_cast<std::uint64_t>(most.count());
        return 1ms * static_cast<std::int64_t>(1 + (drawn >> (random_() % 4)));
    }

    void trace(const std::string& line) const {
        if (number_from_environment("DURABILITYD_SIM_TRACE", 0) != 0)
            fmt::print("{} ms {}\n", world_.now().mono.time_since_epoch() / 1ms, line);
    }

    void run(Duration duration) {
        const auto read = [this] {
            std::ranges::for_each(readers_, &ReaderProgram::step);
            return false;
        };
        for (const MonoTime end = world_.now().mono + duration; world_.now().mono < end;) {
            std::ranges::for_each(writers_, &WriterProgram::step);
            const bool is_busy = std::ranges::any_of(writers_, &WriterProgram::is_busy);
            std::ignore = world_.run_until(
                read, std::min<Duration>(is_busy ? 2ms : 100ms, end - world_.now().mono));
            while (!undiscovered_.empty() && undiscovered_.begin()->first <= world_.now().mono) {
                const auto [process, daemon] =
                    undiscovered_.extract(undiscovered_.begin()).mapped();
                world_.restore(*process, daemon);
            }
        }
    }

    bool poll(const std::function<bool()>& is_done, Duration interval) {
        for (Duration spent{}; !is_done(); spent += interval) {
            if (spent >= timeout) return false;
            run(interval);
        }
        return true;
    }

    void await_writer(std::size_t writer) {
        if (!poll([&] { return !writers_[writer].is_busy(); }, 10ms))
            throw std::runtime_error(fmt::format("w{} still waits", writer));
    }

    void perform(const stories::Step& step) {
        const std::size_t subject = step.subject;
        run(step.pause);
        trace(describe(story_, step));
        switch (step.action) {
            case Action::start_writer:
                return trace(
                    to_string(writers_.emplace_back(stage_, story_.scenario.writers[subject])
                                  .process()
                                  .prefix()));
            case Action::operate:
                return writers_[story_.scenario.operations[subject].writer].tell(step);
            case Action::find_service:
            case Action::store:
            case Action::exit_writer:
                return writers_[subject].tell(step);
            case Action::meet_readers:
                writers_[subject].tell(step);
                [[fallthrough]];
            case Action::await_writer:
                return await_writer(subject);
            case Action::crash_writer:
                return writers_[subject].end(Ending::killed);
            case Action::start_reader:
                for (std::size_t writer = 0; writer < writers_.size(); ++writer) {
                    if (!writers_[writer].is_running() &&
                        world_.is_stalled(writers_[writer].process(), 50ms))
                        seem_to_have_met_.emplace(subject, writer);
                }
                return trace(
                    to_string(readers_.emplace_back(stage_, story_.scenario.readers[subject])
                                  .process()
                                  .prefix()));
            case Action::exit_reader:
                return readers_[subject].exit();
            case Action::check:
                return check_readers();
            default:
                run(up_to(100ms));
                control_daemon(step.action, subject);
        }
    }

    void control_daemon(Action action, std::size_t which) {
        switch (action) {
            case Action::stop_daemon:
            case Action::kill_daemon:
                note_events(which);
                return world_.end_daemon(
                    action == Action::stop_daemon ? Ending::stopped : Ending::killed, which);
            case Action::reboot_host:
                return world_.restart_machine(which);
            case Action::replace_host:
                return world_.replace_machine(which);
            case Action::sync_daemon:
                return sync(which);
            default:
                start_daemon(which);
        }
    }

    void start_daemon(std::size_t which) {
        // A stock peer may answer a daemon only after its next periodic announcement.
        for (const WriterProgram& writer : writers_) {
            if (!writer.is_running() || random_() % 4 != 0) continue;
            const Duration delay = up_to(2s);
            trace(fmt::format(
                "{} is heard in {} ms", to_string(writer.process().prefix()), delay / 1ms));
            world_.cut(writer.process(), which);
            undiscovered_.insert({world_.now().mono + delay, {&writer.process(), which}});
        }
        SimDaemon& daemon = world_.start_daemon(which);
        daemon.sync_delay = up_to(100ms);
        daemon.store_delay = up_to(20ms);
        stage_.daemons[daemon.addresses().prefixes[service::Side::ingest]] =
            world_.replay_prefix(which);
        REQUIRE(poll([&] { return daemon.service().serving(); }, 10ms));
    }

    // As `durabilityctl sync` does.
    void sync(std::size_t which) {
        world_.daemon(which).start_sync(world_.now());
        const auto has_caught_up = [&] {
            return std::ranges::count(world_.daemon(which).status().other_daemons,
                                      SyncState::caught_up,
                                      &OtherDaemonStatus::state) > 0;
        };
        if (!poll(has_caught_up, 50ms)) throw std::runtime_error("sync has timed out");
    }

    void note_events(std::size_t which) {
        for (const Event& event : world_.daemon(which).events())
            events_.emplace(name(event.kind));
    }

    [[nodiscard]] stories::Status status_of(std::size_t which) {
        note_events(which);
        const DomainStatus said = world_.daemon(which).status();
        stories::Status status;
        status.events = events_;
        for (const TopicStatus& group : said.topics) {
            status.topic_states.emplace_back(name(group.state));
            status.publishers += group.publishers;
            status.retained_samples += group.retained_samples;
        }
        for (const ReaderStatus& reader : said.readers)
            status.add_reader(to_string(reader.guid), reader.state, reader.reason);
        return status;
    }

    bool is_right(std::optional<stories::Status> status) {
        stories::Observation observation{played_, {}, std::move(status)};
        observation.seem_to_have_met = seem_to_have_met_;
        for (const ReaderProgram& reader : readers_) {
            observation.histories[observation.readers.size()] = reader.taken_at_answer();
            observation.readers.push_back(reader.taken());
        }
        findings_ = judge(story_, observation);
        return findings_.empty();
    }

    void check_readers() {
        poll([this] { return is_right(std::nullopt); }, 100ms);
    }

    // Either daemon may be lost next, so each must have the last operation on each key.
    void check_daemon(std::size_t which) {
        run(1s);
        if (!poll([&] { return is_right(status_of(which)); }, 1s)) return;
        sync(1 - which);
        std::set<std::size_t> stored;
        for (const auto& group : world_.daemon(which).retained()) {
            for (const store::ListedSample& sample : group)
                stored.insert(stage_.operation_at(sample.source_timestamp));
        }
        std::map<int, std::size_t> last;
        for (std::size_t index = 0; index < story_.scenario.operations.size(); ++index)
            last[story_.scenario.operations[index].key] = index;
        for (const auto& [key, operation] : last) {
            if (!stored.contains(operation))
                findings_.push_back({stories::Flaw::lost_sample,
                                     fmt::format("daemon {} lacks #{}", which, operation)});
        }
    }

    StoryStage stage_;
    const stories::Story& story_{stage_.story};
    World& world_{stage_.world};
    std::mt19937_64 random_;
    std::deque<WriterProgram> writers_;
    std::deque<ReaderProgram> readers_;
    // The processes and daemons that hear each other only from that time on.
    std::multimap<MonoTime, std::pair<const Application*, std::size_t>> undiscovered_;
    std::set<std::pair<std::size_t, std::size_t>> seem_to_have_met_;  // see Observation
    std::size_t played_{0};                                           // steps
    std::set<std::string> events_;
    stories::Findings findings_;
};

// With `closes_ports`, a crash shows at the next probe, and otherwise when the lease ends.
void check_stories(const std::vector<std::uint64_t>& seeds, bool closes_ports = false) {
    for (const std::uint64_t seed : seeds) {
        const stories::Story story = stories::generate(seed, true);
        const std::string findings = describe(Player(story, closes_ports).play());
        INFO(title(story) << '\n' << findings);
        CHECK(findings.empty());
    }
}

TEST_CASE("stories: two simulated daemons are killed, rebooted and replaced in turn",
          "[stories][generator]") {
    check_stories(chosen_seeds(300));
}

TEST_CASE("stories: the same where a crash closes the writer's port", "[stories][generator]") {
    check_stories(chosen_seeds(300), true);
}

TEST_CASE("stories: races that few seeds have") {
    check_stories({
        2327,  // a writer that seems confined exits before the copy of its sample arrives
        2476,  // one daemon sees a gap before the other has received those samples
        3168,  // the lease of an owner runs out while its exit waits for a fetch
        4094,  // a value overtakes a slightly older one of its host, which the other daemon has
               // stored
        4305,  // the other daemon reports a gap whose samples wait here for the fetch
        4495,  // a moved writer's old samples arrive after another group's, and the host reboots
        5138,  // a daemon misses the owner's goodbye, and a delayed announcement revives that owner
        5354,  // a writer crashes unheard, and the daemon that has vouched for it restarts
        900681,     // a reader starts just after the crash of a writer with autodispose
        910248,     // a new primary's samples arrive as copies beside a live standby
        605929106,  // a rebooted daemon has copies of a writer with autodispose before it finds it
        780197358,  // a copy of a crashed owner's sample arrives while the standby's samples wait
    });
    check_stories(
        {
            920794,  // a backlog is older than a value from its host by less than the clock
                     // tolerance
            922363,  // a standby exits while its samples wait for the lease of a crashed owner
        },
        true);
}

}  // namespace stories_test
