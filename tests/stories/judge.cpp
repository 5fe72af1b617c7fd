#include "stories/judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

namespace stories {
namespace {

// No story gives a reason for any of these.
constexpr std::array alarming_events{"ConflictingDurabilityService",
                                     "CorruptLog",
                                     "IgnoredByPeer",
                                     "InvariantBroken",
                                     "KeyUnresolved",
                                     "MalformedMessage",
                                     "ReaderCannotBeServed",
                                     "ReaderStalled",
                                     "SampleLost",
                                     "SampleRejected",
                                     "TopicIncomplete",
                                     "TopicMetaMismatch",
                                     "WriterStalled"};

class Judge {
  public:
    Judge(const Story& story, const Observation& observation)
        : story_(story), observation_(observation) {
        for (std::size_t at = 0; at < observation.steps; ++at)
            follow(story.steps[at], at);
    }

    Findings findings() && {
        for (std::size_t reader = 0; reader < observation_.readers.size(); ++reader)
            judge_reader(reader);
        if (observation_.status) judge_status(*observation_.status);
        return std::move(findings_);
    }

  private:
    struct End {
        std::size_t step;
        bool is_announced;  // a clean exit while the daemon ran
    };

    // What an application makes of its samples.
    struct Holdings {
        std::set<std::size_t> seen;        // operations
        std::map<int, std::size_t> table;  // the value of each alive key
    };

    void follow(const Step& step, std::size_t at) {
        switch (step.action) {
            case Action::start_writer:
                ++started_writers_;
                break;
            case Action::operate:
                written_.push_back(at);
                last_[story_.scenario.operations[step.subject].key] = step.subject;
                break;
            case Action::exit_writer:
            case Action::crash_writer:
                ends_[step.subject] = {at, step.action == Action::exit_writer && is_daemon_up_};
                break;
            case Action::start_reader:
                running_readers_[step.subject] = at;
                stored_before_[step.subject] = stored_;
                break;
            case Action::store:
                submitted_[step.subject] = written_.size();
                break;
            case Action::await_writer:
                for (std::size_t one = 0; one < submitted_[step.subject]; ++one) {
                    if (story_.scenario.operations[one].writer == step.subject) stored_.insert(one);
                }
                break;
            case Action::exit_reader:
                running_readers_.erase(step.subject);
                break;
            case Action::stop_daemon:
            case Action::kill_daemon:
            case Action::start_daemon:
                is_daemon_up_ = step.action == Action::start_daemon || story_.has_two_daemons;
                break;
            default:
                break;
        }
    }

    void report(Flaw flaw, std::string text) { findings_.push_back({flaw, std::move(text)}); }

    // Without the daemon, a reader can expect only what is written while it runs.
    [[nodiscard]] bool is_owed(std::size_t reader, std::size_t operation) const {
        return story_.has_daemon || running_readers_.at(reader) < written_[operation];
    }

    // A value may be news only once, and a correction must change the table.
    void apply(std::size_t reader, const Taken& taken, Holdings& holdings) {
        if (taken.restores && story_.is_log()) return;
        const auto before = holdings.table;
        if (taken.operation) holdings.table[taken.key] = *taken.operation;
        if (taken.is_disposed) holdings.table.erase(taken.key);
        if (!taken.has_value) return;
        if (!taken.operation)
            return report(Flaw::wrong_state,
                          fmt::format("r{} got a value that nobody wrote", reader));
        const bool is_first = holdings.seen.insert(*taken.operation).second;
        if (!is_first && (!taken.restores || holdings.table == before))
            report(Flaw::duplicate, fmt::format("r{} got #{} again", reader, *taken.operation));
    }

    void judge_reader(std::size_t reader) {
        Holdings holdings;
        const std::span<const Taken> all = observation_.readers[reader];
        const auto history = observation_.histories.find(reader);
        const bool has_asked = history != observation_.histories.end();
        const std::size_t at_answer = has_asked ? history->second.value_or(0) : 0;
        for (const Taken& taken : all.first(at_answer))
            apply(reader, taken, holdings);
        if (has_asked && history->second) judge_answer(reader, holdings);
        if (has_asked && !history->second)
            report(Flaw::program_failed, fmt::format("r{} still waits for its history", reader));
        for (const Taken& taken : all.subspan(at_answer))
            apply(reader, taken, holdings);
        auto& [seen, table] = holdings;
        if (!running_readers_.contains(reader)) return;
        if (story_.is_log()) return judge_log(reader, seen);
        for (const auto& [key, last] : last_) {
            if (!is_owed(reader, last)) continue;
            judge_key(reader, last, table.contains(key) ? std::optional(table[key]) : std::nullopt);
        }
    }

    // Whether that operation, a later one or the end of their writers may have disposed the key.
    [[nodiscard]] bool may_be_disposed(std::size_t since) const {
        const auto& operations = story_.scenario.operations;
        return std::ranges::any_of(
            std::span(operations).first(written_.size()).subspan(since),
            [&](const oracle::Operation& one) {
                const oracle::Writer& writer = story_.scenario.writers[one.writer];
                return one.key == operations[since].key &&
                       (one.change != oracle::Change::write ||
                        (writer.autodispose && writer.vendor == oracle::Vendor::cyclone &&
                         ends_.contains(one.writer)));
            });
    }

    // The reader must have what its writers were told was stored before it started, or something
    // newer.
    void judge_answer(std::size_t reader, const Holdings& holdings) {
        for (const std::size_t stored : stored_before_.at(reader)) {
            const auto held = holdings.table.find(story_.scenario.operations[stored].key);
            const bool is_current =
                held == holdings.table.end() ? may_be_disposed(stored) : held->second >= stored;
            if (!(story_.is_log() ? holdings.seen.contains(stored) : is_current))
                report(Flaw::early_answer,
                       fmt::format("r{} was answered without #{}", reader, stored));
        }
    }

    void judge_log(std::size_t reader, const std::set<std::size_t>& seen) {
        for (std::size_t operation = 0; operation < written_.size(); ++operation) {
            if (is_owed(reader, operation) && !seen.contains(operation))
                report(Flaw::lost_sample, fmt::format("r{} lacks #{}", reader, operation));
        }
    }

    // `last` is the last operation on a key, and `held` the value that the reader has for that key.
    void judge_key(std::size_t reader, std::size_t last, std::optional<std::size_t> held) {
        const oracle::Operation& operation = story_.scenario.operations[last];
        const oracle::Writer& writer = story_.scenario.writers[operation.writer];
        const auto end = ends_.find(operation.writer);
        const bool autodisposes =
            end != ends_.end() && writer.autodispose && writer.vendor == oracle::Vendor::cyclone;
        if (operation.change != oracle::Change::write ||
            (autodisposes && end->second.is_announced)) {
            if (held)
                report(Flaw::wrong_state,
                       fmt::format("r{} holds #{}, which is disposed", reader, *held));
        } else if (!held) {
            // After any other end, only the readers that knew the writer dispose its instances.
            if (autodisposes &&
                (running_readers_.at(reader) < end->second.step ||
                 observation_.seem_to_have_met.contains({reader, operation.writer})))
                return;
            report(Flaw::lost_sample, fmt::format("r{} lacks #{}", reader, last));
        } else if (*held != last) {
            report(Flaw::wrong_state,
                   fmt::format("r{} holds #{} instead of #{}", reader, *held, last));
        }
    }

    void judge_count(const char* what, std::size_t shown, std::size_t real) {
        if (shown != real)
            report(Flaw::false_status, fmt::format("{} {} instead of {}", shown, what, real));
    }

    void judge_status(const Status& status) {
        if (status.topic_states.empty()) report(Flaw::false_status, "the topic is not listed");
        for (const std::string& state : status.topic_states) {
            if (state != "ok" && state != "gone" && !(state == "left" && story_.has_two_daemons))
                report(Flaw::false_status, "the topic is " + state);
        }
        for (const auto& [guid, states] : status.reader_states) {
            for (const std::string& state : states) {
                if (state != "complete" && state != "unconfirmed" &&
                    !(state == "left" && story_.has_two_daemons))
                    report(Flaw::false_status, fmt::format("reader {} is {}", guid, state));
            }
        }
        judge_count("readers", status.reader_states.size(), running_readers_.size());
        judge_count("publishers", status.publishers, started_writers_ - ends_.size());
        if (story_.is_log()) judge_count("samples", status.retained_samples, written_.size());
        for (const char* event : alarming_events) {
            if (status.events.contains(event))
                report(Flaw::false_status, fmt::format("event {}", event));
        }
    }

    const Story& story_;
    const Observation& observation_;
    std::vector<std::size_t> written_;                    // the step of each operation
    std::map<int, std::size_t> last_;                     // the last operation on each key
    std::map<std::size_t, std::size_t> running_readers_;  // with the step of their start
    std::map<std::size_t, End> ends_;                     // by writer
    // By writer: the number of operations before its last wait.
    std::map<std::size_t, std::size_t> submitted_;
    std::set<std::size_t> stored_;
    std::map<std::size_t, std::set<std::size_t>> stored_before_;  // the start of each reader
    std::size_t started_writers_{0};
    bool is_daemon_up_{true};
    Findings findings_;
};

}  // namespace

void Status::add_reader(const std::string& guid, std::string state, const std::string& reason) {
    if (reason.find("still checking") != std::string::npos) state = "still being checked";
    if (state == "unserved" && reason.starts_with("served by ")) state = "left";
    reader_states[guid].insert(std::move(state));
}

Findings judge(const Story& story, const Observation& observation) {
    return Judge(story, observation).findings();
}

std::set<Flaw> flaws_of(const Findings& findings) {
    std::set<Flaw> flaws;
    for (const Finding& finding : findings)
        flaws.insert(finding.flaw);
    return flaws;
}

std::string describe(const Findings& findings) {
    constexpr std::array names{"lost sample",
                               "duplicate",
                               "wrong state",
                               "false status",
                               "a program failed",
                               "early answer"};
    std::string lines;
    for (const auto& [flaw, text] : findings)
        lines += fmt::format("{}: {}\n", names.at(static_cast<std::size_t>(flaw)), text);
    return lines;
}

}  // namespace stories
