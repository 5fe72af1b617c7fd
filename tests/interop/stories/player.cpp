#include "player.hpp"

#include "interop/oracle/peers.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <fstream>
#include <stdexcept>
#include <thread>

namespace stories {
namespace {

using namespace durability;
using namespace std::chrono_literals;
using interop::Words;

// For a program to do what it was told. A writer may wait for the lease of a reader that has left.
constexpr auto program_timeout = 60s;

std::set<std::string> events_in(const std::string& log) {
    constexpr std::string_view key = "event=";
    std::set<std::string> events;
    for (auto at = log.find(key); at != std::string::npos; at = log.find(key, at)) {
        at += key.size();
        events.insert(log.substr(at, log.find_first_of(" \n", at) - at));
    }
    return events;
}

void empty_folder(const std::filesystem::path& folder) {
    for (const auto& entry : std::filesystem::directory_iterator(folder))
        std::filesystem::remove_all(entry);
}

// See Observation::histories.
std::optional<std::size_t> samples_at_answer(const test::Process& reader) {
    const Words lines = reader.lines();
    const auto answer = std::ranges::find(lines, "HISTORY");
    if (answer == lines.end()) return std::nullopt;
    return std::count_if(
        lines.begin(), answer, [](const std::string& line) { return line.starts_with("SAMPLE "); });
}

// How a reader without an answer has ended, or else its stacks if gdb is installed.
std::string backtrace_of(test::Process& program) {
    if (const auto ended = program.wait(0ms))
        return fmt::format(
            "a reader has ended with status {}, signal {}\n", ended->status, ended->signal);
    test::Process gdb(
        {"gdb",
         {"-batch", "-nx", "-p", std::to_string(program.pid()), "-ex", "thread apply all bt"},
         {"DEBUGINFOD_URLS="}});
    return gdb.wait(program_timeout).value_or(test::Ended{}).status == 0 ? gdb.output() : "";
}

class Player {
  public:
    Player(const Story& story, std::chrono::seconds timeout) : story_(story), timeout_(timeout) {}

    Result play() && {
        try {
            for (std::size_t daemon = 0; daemon < daemons(); ++daemon)
                install(daemon);
            for (; played_ < story_.steps.size() && findings_.empty(); ++played_) {
                const Step& step = story_.steps[played_];
                std::this_thread::sleep_for(step.pause);
                const std::chrono::duration<double> now =
                    std::chrono::system_clock::now().time_since_epoch();
                trace_ += fmt::format("{:.3f} {}\n", now.count(), describe(story_, step));
                perform(step);
            }
            if (findings_.empty()) check_readers();
            if (findings_.empty()) check_end();
        } catch (const std::exception& error) {
            findings_.push_back({Flaw::program_failed, error.what()});
        }
        if (findings_.empty()) return {};
        for (std::size_t reader = 0; story_.has_daemon && reader < peers_.readers(); ++reader) {
            if (!samples_at_answer(peers_.reader(reader)))
                trace_ += backtrace_of(peers_.reader(reader));
        }
        if (daemons() > 1 && world(1).has_daemon())
            earlier_runs_ += "--- daemon 1\n" + world(1).daemon().output();
        return {findings_, trace_ + earlier_runs_ + peers_.logs()};
    }

  private:
    // What a writer has been told.
    struct Orders {
        std::ptrdiff_t stores{0};
        bool has_exit{false};
    };

    [[nodiscard]] std::size_t daemons() const {
        return (story_.has_daemon ? 1U : 0U) * (story_.has_two_daemons ? 2U : 1U);
    }
    [[nodiscard]] interop::World& world(std::size_t daemon) const {
        return daemon == 0 ? testbed_.world() : testbed_.second_world();
    }

    void install(std::size_t daemon) {
        const std::filesystem::path folder = world(daemon).directory();
        if (daemon > 0)
            std::filesystem::copy(world(0).directory() / "durabilityd.yaml",
                                  folder,
                                  std::filesystem::copy_options::overwrite_existing);
        if (daemon == 0 && story_.has_two_daemons)
            std::ofstream(folder / "durabilityd.yaml", std::ios::app)
                << "redundancy: { members: [first, second] }\n";
        if (story_.scenario.topic.has_rule) {
            std::ofstream(folder / "conf.d" / "story.yaml")
                << fmt::format("topics: [{{topic: {}, serve: transient_local{}}}]\n",
                               topic_,
                               story_.is_log() ? ", contract: {history: keep_all}" : "");
        }
        world(daemon).start_daemon();
    }

    void perform(const Step& step) {
        const std::size_t subject = step.subject;
        switch (step.action) {
            case Action::start_writer:
                return start_writer(subject);
            case Action::operate:
                return operate(story_.scenario.operations[subject]);
            case Action::find_service:
                return tell(subject, story_.has_daemon ? "wait_service" : "");
            case Action::meet_readers:
                return meet_readers(subject);
            case Action::store:
                ++orders_[subject].stores;
                return tell(
                    subject,
                    story_.has_daemon ? fmt::format("wait_stored {}", story_.copies) : "wait_acks");
            case Action::exit_writer:
                orders_[subject].has_exit = true;
                return tell(subject, "exit");
            case Action::await_writer:
                return await_writer(subject);
            case Action::crash_writer:
                return meet(peers_.writer(subject), interop::Fate::killed);
            case Action::start_reader:
                return start_reader();
            case Action::exit_reader:
                --running_readers_;
                return meet(peers_.reader(subject), interop::Fate::ended);
            case Action::check:
                return check_readers();
            default:
                if (story_.has_daemon) control_daemon(step.action, subject);
        }
    }

    void control_daemon(Action action, std::size_t daemon) {
        interop::World& host = world(daemon);
        switch (action) {
            case Action::stop_daemon:
                return host.stop_daemon();
            case Action::kill_daemon:
                return host.kill_daemon();
            case Action::replace_host:
                empty_folder(host.state_directory());
                [[fallthrough]];
            case Action::reboot_host:
                return empty_folder(host.directory() / "run");
            case Action::sync_daemon:
                if (const std::string said = run_tool(host, {"sync", "--timeout", "25s"});
                    said.find("timeout") != std::string::npos)
                    throw std::runtime_error(said);
                return;
            case Action::purge:
                // A purge spares what a live writer may still hold.
                run_tool_until(host, {"writers", topic_, "--json"}, {R"("retired":true)"});
                trace_ += run_tool(host, {"purge", topic_, "--yes"});
                return;
            default:
                earlier_runs_ += fmt::format("--- daemon {}\n{}", daemon, host.daemon().output());
                host.start_daemon();
        }
    }

    [[nodiscard]] Words common_options() const {
        if (!story_.scenario.topic.is_exclusive) return {"--client"};
        return {"--client", "--liveliness-lease", std::to_string(liveliness_lease.count())};
    }

    void tell(std::size_t writer, const std::string& order) const {
        if (!peers_.writer(writer).write_line(order))
            throw std::runtime_error(fmt::format("w{} has ended", writer));
    }

    void start_writer(std::size_t writer) {
        Words options = common_options();
        if (story_.is_log()) options.insert(options.end(), {"--durability-service", "keep_all"});
        peers_.start_writer(options);
        if (story_.has_daemon) tell(writer, "wait_service");
    }

    void start_reader() {
        Words options = common_options();
        if (story_.has_daemon) options.emplace_back("--wait-history");
        ++running_readers_;
        peers_.start_reader(options);
    }

    void meet_readers(std::size_t writer) const {
        test::Process& process = peers_.writer(writer);
        const auto is_matched = [&] {
            return interop::matches_of(process) >= running_readers_ + daemons();
        };
        if (!test::wait_until(is_matched, program_timeout))
            throw std::runtime_error(fmt::format("w{} is not matched", writer));
        // That count includes a replaced daemon until its lease ends.
        if (story_.has_two_daemons) tell(writer, fmt::format("wait_readers {}", running_readers_));
    }

    void operate(const oracle::Operation& operation) const {
        if (!story_.has_daemon) meet_readers(operation.writer);
        tell(operation.writer, interop::order_for(operation));
    }

    void await_writer(std::size_t writer) {
        test::Process& process = peers_.writer(writer);
        const auto is_answer = [](const std::string& line) {
            return line.starts_with("STORED ") || line.starts_with("ACKED ");
        };
        const auto is_done = [&] {
            if (const auto error = process.wait_line("ERROR ", 0ms))
                throw std::runtime_error(fmt::format("w{}: {}", writer, *error));
            return std::ranges::count_if(process.lines(), is_answer) == orders_[writer].stores;
        };
        if (!test::wait_until(is_done, program_timeout))
            throw std::runtime_error(fmt::format("w{} still waits", writer));
        if (orders_[writer].has_exit &&
            process.wait(program_timeout).value_or(test::Ended{}).status != 0)
            throw std::runtime_error(fmt::format("w{} does not exit with status 0", writer));
    }

    [[nodiscard]] Observation observe(std::optional<Status> status) const {
        Observation observation{played_, {}, std::move(status)};
        for (std::size_t reader = 0; reader < peers_.readers(); ++reader) {
            if (story_.has_daemon)
                observation.histories[reader] = samples_at_answer(peers_.reader(reader));
            std::vector<Taken>& taken = observation.readers.emplace_back();
            for (const interop::SampleLine& sample : peers_.samples(reader)) {
                taken.push_back({.key = static_cast<int>(sample.key),
                                 .has_value = sample.has_value,
                                 .is_disposed = sample.state == "disposed",
                                 .restores = sample.restores});
                if (sample.has_value && sample.is_intact)
                    taken.back().operation = peers_.operation_of(sample);
            }
        }
        return observation;
    }

    [[nodiscard]] std::optional<Status> ask_status(std::size_t daemon) const {
        if (!story_.has_daemon) return std::nullopt;
        const auto answer = nlohmann::json::parse(ask_daemon(world(daemon), {"status"}));
        Status status;
        for (const char* list : {"topics", "not_kept"}) {
            for (const auto& group : answer.at(list)) {
                status.topic_states.push_back(group.at("state").get<std::string>());
                status.publishers += group.at("publishers").get<std::size_t>();
                status.retained_samples += group.at("retained_samples").get<std::size_t>();
            }
        }
        for (const auto& reader : answer.at("readers"))
            status.add_reader(reader.at("guid").get<std::string>(),
                              reader.at("state").get<std::string>(),
                              reader.value("reason", ""));
        status.events = events_in(earlier_runs_ + world(daemon).daemon().output());
        return status;
    }

    void check_readers() {
        const auto deadline = std::chrono::steady_clock::now() + timeout_;
        for (auto interval = 20ms;; interval = std::min(2 * interval, 500ms)) {
            findings_ = judge(story_, observe(std::nullopt));
            if (findings_.empty() || is_final(deadline)) return;
            std::this_thread::sleep_for(interval);
        }
    }

    // The right status shows that the daemon has seen each end and has nothing left to send. It
    // must be right twice in a row, with all readers.
    void check_end() {
        const auto deadline = std::chrono::steady_clock::now() + timeout_;
        for (int in_a_row = 0; in_a_row < 2;) {
            std::this_thread::sleep_for(1s);
            findings_ = judge(story_, observe(ask_status(0)));
            if (findings_.empty() && daemons() > 1)
                findings_ = judge(story_, observe(ask_status(1)));
            in_a_row = findings_.empty() ? in_a_row + 1 : 0;
            if (in_a_row == 0 && is_final(deadline)) return;
        }
    }

    // Whether there is no point in waiting for the findings to go away.
    [[nodiscard]] bool is_final(std::chrono::steady_clock::time_point deadline) const {
        return std::chrono::steady_clock::now() > deadline ||
               flaws_of(findings_).contains(Flaw::duplicate);
    }

    const Story& story_;
    std::chrono::seconds timeout_;
    std::string topic_{interop::topic_of(story_.scenario.topic)};
    interop::Testbed testbed_;
    interop::Peers peers_{story_.scenario, testbed_};
    std::map<std::size_t, Orders> orders_;  // by writer
    std::size_t running_readers_{0};
    std::size_t played_{0};  // steps
    std::string trace_;
    std::string earlier_runs_;  // the daemon's output
    Findings findings_;
};

}  // namespace

Result play(const Story& story, std::chrono::seconds timeout) {
    try {
        return Player(story, timeout).play();
    } catch (const std::exception& error) {
        return {{{Flaw::program_failed, error.what()}}, ""};
    }
}

}  // namespace stories
