#include "oracle/contract_model.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace oracle {
namespace {

using Table = ContractResult::Table;

class ContractModel {
  public:
    explicit ContractModel(const Scenario& scenario)
        : scenario_(scenario), writers_(scenario.writers.size()) {}

    ContractResult play() && {
        for (const Step& step : scenario_.steps) {
            perform(step);
            settle();
        }
        return std::move(result_);
    }

  private:
    struct WriterState {
        bool is_live{false};
        bool is_known{false};  // to the daemon
        bool reaches_daemon{false};
        bool reaches_reader{false};
        Table written;
    };

    [[nodiscard]] bool is_remote(std::size_t writer) const {
        return scenario_.writers[writer].is_remote;
    }
    [[nodiscard]] bool has_history(std::size_t writer) const {
        return !scenario_.writers[writer].forgets_acknowledged();
    }
    [[nodiscard]] bool connects(bool one_is_remote, bool other_is_remote) const {
        return is_link_up_ || one_is_remote == other_is_remote;
    }
    [[nodiscard]] bool is_reader_remote() const { return scenario_.readers.front().is_remote; }

    void perform(const Step& step) {
        const Action action = step.action;
        if (action == Action::start_writer) writers_[step.subject].is_live = true;
        if (action == Action::delete_writer || action == Action::crash_writer)
            writers_[step.subject].is_live = false;
        if (action == Action::start_reader) start_reader();
        if (action == Action::kill_daemon || action == Action::start_daemon)
            is_daemon_up_ = action == Action::start_daemon;
        if (action == Action::drop_link || action == Action::restore_link)
            is_link_up_ = action == Action::restore_link;
        if (action == Action::operate) write(step.subject);
    }

    // The daemon gives up a writer behind a failed link, and a later reader is new to it.
    void start_reader() {
        has_reader_ = true;
        for (std::size_t index = 0; index < writers_.size(); ++index) {
            if (!is_link_up_ && is_remote(index)) writers_[index].is_known = false;
        }
    }

    void write(std::size_t operation) {
        const auto& [index, change, key] = scenario_.operations[operation];
        WriterState& writer = writers_[index];
        writer.written[key] = operation;
        next_operation_ = operation + 1;
        if (writer.reaches_daemon) {
            result_.store[key] = operation;
            heard_.insert(operation);
        }
        if (writer.reaches_reader) deliver(key, operation);
        if (has_contact_) has_.insert(operation);
    }

    void deliver(int key, std::size_t operation) {
        result_.reader[key] = result_.without_daemon[key] = operation;
    }

    // A writer sends its history to whoever it matches anew. One without a history tells the daemon
    // only that it has written.
    void settle_writer(std::size_t index) {
        WriterState& writer = writers_[index];
        const bool reaches_daemon =
            writer.is_live && is_daemon_up_ && connects(is_remote(index), false);
        const bool reaches_reader =
            writer.is_live && has_reader_ && connects(is_remote(index), is_reader_remote());
        for (const auto& [key, operation] : writer.written) {
            if (reaches_reader && !writer.reaches_reader && has_history(index))
                deliver(key, operation);
            if (!reaches_daemon || !heard_.insert(operation).second) continue;
            if (!has_history(index)) {
                add_gap();
            } else if (!result_.store.contains(key) || result_.store.at(key) < operation) {
                result_.store[key] = operation;
            }
        }
        writer.is_known = writer.is_known || reaches_daemon;
        writer.reaches_daemon = reaches_daemon;
        writer.reaches_reader = reaches_reader;
    }

    // 3. Veto: the gap may be newer than all that has been written, and only a reader that exists
    // can have it.
    void add_gap() {
        if (has_reader_) gap_ = next_operation_;
    }

    void settle() {
        const bool has_contact =
            has_reader_ && is_daemon_up_ && connects(is_reader_remote(), false);
        for (std::size_t index = 0; index < writers_.size(); ++index) {
            // A writer that the daemon cannot hear, beside a reader that it cannot reach.
            const bool is_hidden =
                !is_daemon_up_ || (!is_link_up_ && is_remote(index) && is_reader_remote());
            const WriterState& writer = writers_[index];
            if (is_hidden && (writer.is_live || writer.reaches_reader)) hidden_.insert(index);
            settle_writer(index);
        }
        if (is_daemon_up_ && is_link_up_) note_hidden_ends();
        // 1. When.
        if (has_contact && !has_contact_) join();
        has_contact_ = has_contact;
        has_had_outage_ = has_had_outage_ || !is_daemon_up_ || !is_link_up_;
    }

    void note_hidden_ends() {
        for (const std::size_t index : std::exchange(hidden_, {})) {
            if (writers_[index].is_live) continue;
            if (writers_[index].is_known) add_gap();
            result_.has_unheard_writer = result_.has_unheard_writer || !writers_[index].is_known;
        }
    }

    // 2. What: all that the reader may lack and no live writer sends.
    void join() {
        for (const auto& [key, operation] : result_.store) {
            const std::size_t writer = scenario_.operations[operation].writer;
            const bool is_sent = writers_[writer].reaches_daemon && has_history(writer);
            // 5. The store has what the reader has had, and nothing else of this join.
            if (!has_.insert(operation).second || is_sent) continue;
            if (operation < gap_) {
                result_.is_vetoed = true;
                continue;
            }
            const auto own = result_.reader.find(key);
            result_.has_duplicate =
                result_.has_duplicate ||
                (!has_had_outage_ && own != result_.reader.end() && own->second == operation);
            result_.reader[key] = operation;
        }
    }

    const Scenario& scenario_;
    std::vector<WriterState> writers_;
    ContractResult result_;
    bool is_daemon_up_{true};
    bool is_link_up_{true};
    bool has_reader_{false};
    bool has_contact_{false};  // between the daemon and the reader
    bool has_had_outage_{false};
    std::size_t next_operation_{0};
    std::size_t gap_{0};            // the earlier operations may be older than a gap
    std::set<std::size_t> heard_;   // the operations that the daemon has, or knows that it lacks
    std::set<std::size_t> has_;     // the operations that the daemon does not owe the reader
    std::set<std::size_t> hidden_;  // writers, by the current outage
};

}  // namespace

bool ContractResult::is_harmed() const {
    return std::ranges::any_of(
        without_daemon, [this](const auto& row) { return reader.at(row.first) < row.second; });
}

ContractResult follow_contract(const Scenario& scenario) {
    return ContractModel(scenario).play();
}

}  // namespace oracle
