#include "player.hpp"

#include "oracle/report.hpp"
#include "peers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <thread>

namespace durability::interop {
namespace {

// Readers have this long to reach the model's state, and must then stay in it.
constexpr auto time_to_converge = 40s;
constexpr auto time_to_stay = 1s;
constexpr auto poll_interval = 250ms;

std::string rule_of(const oracle::Topic& topic) {
    if (!topic.has_rule) return "";
    return fmt::format(
        "  - {{topic: \"{}\", serve: transient_local, contract: {{{}, scope: {}}}}}\n",
        topic_of(topic),
        topic.depth == oracle::keep_all ? "history: keep_all"
                                        : fmt::format("depth: {}", topic.depth),
        topic.has_writer_scope ? "writer" : "topic");
}

Words options_of_writer(const oracle::Scenario& scenario, std::size_t index) {
    const oracle::Writer& writer = scenario.writers[index];
    Words words;
    const auto add = [&](const char* option, const std::string& value) {
        words.insert(words.end(), {option, value});
    };
    const bool is_latched = writer.durability == oracle::Durability::transient_local;
    add("--durability-service", history_word(is_latched ? writer.depth : scenario.topic.depth));
    if (writer.has_persistence_guid()) {
        add("--persistence-guid",
            fmt::format("77.72.69.74.65.72.5f.70.65.72.73.{:x}|0.0.1.{}",
                        writer.program + 1,
                        scenario.topic.keys > 0 ? 2 : 3));
    }
    return words;
}

oracle::Sender sender_of(const SampleLine& sample) {
    if (sample.sender.empty()) return oracle::Sender::unknown;
    return sample.is_from_daemon() ? oracle::Sender::daemon : oracle::Sender::writer;
}

// Cyclone DDS leaves the history of a TRANSIENT or PERSISTENT writer to a durability service.
bool serves_history(const oracle::Writer& writer) {
    return writer.vendor != oracle::Vendor::cyclone ||
           writer.durability == oracle::Durability::transient_local;
}

// Whether the writer may have dropped the operation unsent by the time of operation `last`. Only a
// KEEP_ALL writer keeps an unregistered instance, and only for a reader that it has matched.
bool may_be_dropped(const oracle::Scenario& scenario,
                    std::size_t operation,
                    std::size_t last,
                    bool is_matched) {
    const oracle::Operation& own = scenario.operations[operation];
    const int depth = scenario.writers[own.writer].depth;
    if (depth == oracle::keep_all && is_matched) return false;
    int held = 0;
    for (std::size_t index = operation; index <= last; ++index) {
        const oracle::Operation& one = scenario.operations[index];
        if (one.writer != own.writer || one.key != own.key) continue;
        if (one.change == oracle::Change::unregister && (index > operation || !is_matched))
            return true;
        ++held;
    }
    return depth != oracle::keep_all && held > depth;
}

class Player {
  public:
    explicit Player(oracle::Scenario& scenario)
        : scenario_(scenario),
          testbed_(scenario.network, rule_of(scenario.topic)),
          outcome_(scenario) {
        world_.start_daemon();
    }

    Played play() && {
        oracle::Time before{};
        for (const oracle::Step& step : scenario_.steps) {
            std::this_thread::sleep_for(step.at - std::exchange(before, step.at));
            if (step.action != oracle::Action::operate &&
                step.action != oracle::Action::start_reader)
                confirm_all();
            outcome_.note(step, elapsed());
            perform(step);
        }
        confirm_all();
        for (Publisher& publisher : publishers_) {
            if (publisher.is_live) confirm_history(publisher);
        }
        // Asking the daemon starts a process, so it is done at a low rate.
        const auto is_done = [this] {
            std::this_thread::sleep_for(poll_interval);
            read_all();
            return oracle::faults(oracle::judge(scenario_, outcome_)).empty() && is_settled();
        };
        const auto stays_done = [&] {
            return is_done() && !test::wait_until([&] { return !is_done(); }, time_to_stay);
        };
        const bool has_converged = test::wait_until(stays_done, time_to_converge);
        if (!has_converged && !is_settled())
            throw std::runtime_error("the daemon does not finish with a reader:\n" + peers_.logs());
        return {std::move(outcome_), has_converged ? "" : peers_.logs()};
    }

  private:
    struct Publisher {
        test::Process* process;
        bool is_recorded{false};
        std::vector<std::size_t> unconfirmed{};  // operations
        bool is_live{true};
        bool is_new_to_daemon{false};  // it has started during the present downtime
        // The operations in its history when the daemon matched it, and the time of that.
        std::vector<std::size_t> history{};
        oracle::Time matched{};
    };

    [[nodiscard]] oracle::Time elapsed(
        SampleLine::Time until = std::chrono::system_clock::now()) const {
        return std::chrono::duration_cast<oracle::Time>(until - start_);
    }

    [[nodiscard]] bool is_daemon_down() const {
        return !outcome_.daemon_down.empty() && outcome_.daemon_down.back().to == oracle::never;
    }

    [[nodiscard]] bool is_settled() const { return has_settled(world_, topic_of(scenario_.topic)); }

    void perform(const oracle::Step& step) {
        switch (step.action) {
            case oracle::Action::operate:
                return operate(step.subject);
            case oracle::Action::start_writer:
                return start_writer(step.subject);
            case oracle::Action::delete_writer:
                return end_writer(step.subject, Fate::ended);
            case oracle::Action::crash_writer:
                return end_writer(step.subject, Fate::killed);
            case oracle::Action::start_reader:
                return peers_.start_reader({});
            case oracle::Action::stop_daemon:
                return world_.stop_daemon();
            case oracle::Action::kill_daemon:
                return world_.kill_daemon();
            case oracle::Action::start_daemon:
                return restart_daemon();
            case oracle::Action::drop_link:
            case oracle::Action::restore_link:
                throw std::runtime_error("stock peers have no link to drop");
            default:
                throw std::runtime_error("only the simulator plays disturbances");
        }
    }

    void order(test::Process& peer, const std::string& line, std::string_view answer) const {
        const std::size_t from = peer.line_count();
        const double cpu_before = peer.cpu_seconds().value_or(0);
        if (peer.write_line(line) && peer.wait_line(answer, time_to_converge, from)) return;
        // A peer that only waits needs no second of processor time.
        const bool spins = peer.cpu_seconds().value_or(0) > cpu_before + 1;
        throw std::runtime_error(fmt::format("{}no answer to {}:\n{}{}",
                                             spins ? "the peer spins; " : "",
                                             line,
                                             peer.output(),
                                             peers_.logs()));
    }

    [[nodiscard]] std::size_t present_readers(const oracle::Writer& writer) const {
        return static_cast<std::size_t>(std::count_if(
            scenario_.readers.begin(),
            scenario_.readers.begin() + static_cast<std::ptrdiff_t>(peers_.readers()),
            [&](const oracle::Reader& reader) { return oracle::matches(writer, reader); }));
    }

    // Waits until the writer has matched the present readers and, if it is kept, a running daemon.
    void await_matches(std::size_t index) {
        const oracle::Writer& writer = scenario_.writers[index];
        Publisher& publisher = publishers_[index];
        const test::Process& peer = *publisher.process;
        const std::size_t expected = present_readers(writer) + (is_daemon_down() ? 0 : 1);
        // Nothing tells that the daemon will leave a writer alone.
        const bool is_certain = is_daemon_down() || scenario_.topic.has_rule ||
                                writer.durability >= oracle::Durability::transient;
        const bool is_matched = test::wait_until([&] { return matches_of(peer) >= expected; },
                                                 is_certain ? time_to_converge : time_to_stay);
        if (is_certain && !is_matched)
            throw std::runtime_error(fmt::format("w{} is not matched:\n{}", index, peer.output()));
        publisher.is_new_to_daemon = is_daemon_down();
        publisher.is_recorded = is_matched && !is_daemon_down();
    }

    void start_writer(std::size_t index) {
        oracle::Writer& writer = scenario_.writers[index];
        // A present Fast DDS reader never acknowledges a writer that has lost its database, so
        // that writer starts as a new program, with a persistence GUID of its own.
        if (writer.has_persistence_guid() && present_readers(writer) > 0) writer.program = index;
        publishers_.push_back({&peers_.start_writer(options_of_writer(scenario_, index))});
        await_matches(index);
    }

    void end_writer(std::size_t index, Fate fate) {
        Publisher& publisher = publishers_[index];
        meet(*publisher.process, fate);
        publisher.is_live = false;
        publisher.unconfirmed.clear();
    }

    // The daemon gets the backlogs of all writers in an unknown order, so they share one time.
    void restart_daemon() {
        world_.start_daemon();
        outcome_.daemon_down.back().to = elapsed();
        std::vector<std::size_t> backlog;
        std::vector<Publisher*> newcomers;
        for (std::size_t index = 0; index < publishers_.size(); ++index) {
            Publisher& publisher = publishers_[index];
            if (publisher.is_live && publisher.is_new_to_daemon) {
                await_matches(index);
                publisher.history = std::exchange(publisher.unconfirmed, {});
                if (!serves_history(scenario_.writers[index])) publisher.history.clear();
                newcomers.push_back(&publisher);
            } else if (publisher.is_recorded) {
                backlog.insert(
                    backlog.end(), publisher.unconfirmed.begin(), publisher.unconfirmed.end());
            }
        }
        confirm_all();
        const oracle::Time now = elapsed();
        for (const std::size_t operation : backlog)
            outcome_.operations[operation].received = now;
        for (Publisher* publisher : newcomers)
            publisher->matched = now;
    }

    void operate(std::size_t index) {
        const oracle::Operation& operation = scenario_.operations[index];
        Publisher& publisher = publishers_[operation.writer];
        publisher.unconfirmed.push_back(index);
        std::erase_if(publisher.unconfirmed, [&](std::size_t older) {
            return may_be_dropped(scenario_, older, index, !publisher.is_new_to_daemon);
        });
        std::erase_if(publisher.history, [&](std::size_t older) {
            return may_be_dropped(scenario_, older, index, false);
        });
        order(*publisher.process, order_for(operation), "WRITTEN ");
    }

    // A writer does not wait for the acknowledgement of what it wrote before the match. So only a
    // later acknowledgement, or a life up to the end, shows that the daemon was given its history.
    void confirm_history(Publisher& publisher) {
        for (const std::size_t operation : std::exchange(publisher.history, {})) {
            if (publisher.is_recorded) outcome_.operations[operation].received = publisher.matched;
        }
    }

    void confirm_all() {
        if (is_daemon_down()) return;
        for (Publisher& publisher : publishers_) {
            if (publisher.unconfirmed.empty()) continue;
            order(*publisher.process, "wait_acks", "ACKED ");
            confirm_history(publisher);
            for (const std::size_t operation : std::exchange(publisher.unconfirmed, {})) {
                oracle::OperationRecord& record = outcome_.operations[operation];
                if (publisher.is_recorded) record.received = record.written;
            }
        }
    }

    void read(const SampleLine& sample, oracle::ReaderRecord& record) const {
        const int key = scenario_.topic.keys > 0 ? static_cast<int>(sample.key) : 0;
        record.disposed->erase(key);
        if (sample.state == "disposed") record.disposed->insert(key);
        record.ended_by.erase(key);
        // A line with a value names the sender of the value alone.
        if (sample.state != "alive")
            record.ended_by[key] = sample.has_value ? oracle::Sender::unknown : sender_of(sample);
        if (!sample.has_value) return;
        if (sample.sender.empty())
            throw std::runtime_error("a reader cannot name a sender:\n" + peers_.logs());
        if (!sample.is_intact) ++record.unknown_samples;
        record.samples.push_back({.operation = peers_.operation_of(sample).value(),
                                  .sender = sender_of(sample),
                                  .at = elapsed(sample.taken)});
    }

    void read_all() {
        for (std::size_t index = 0; index < peers_.readers(); ++index) {
            oracle::ReaderRecord& record = outcome_.readers[index];
            record = {.started = record.started, .disposed = std::set<int>{}};
            for (const SampleLine& sample : peers_.samples(index))
                read(sample, record);
        }
    }

    oracle::Scenario& scenario_;
    Testbed testbed_;
    World& world_{testbed_.world()};
    oracle::Outcome outcome_;
    SampleLine::Time start_{std::chrono::system_clock::now()};
    std::vector<Publisher> publishers_;
    Peers peers_{scenario_, testbed_};
};

}  // namespace

Played play_with_peers(oracle::Scenario& scenario) {
    return Player(scenario).play();
}

}  // namespace durability::interop
