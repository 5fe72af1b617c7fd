// Questions to one domain's store that are answered later: what an operator asks for. Commands go
// in, completions come back, each question ends in one call. Belongs to the loop; whoever asks
// bounds how long he waits.
#pragma once

#include "types/key_plan.hpp"

#include "durability/error.hpp"
#include "model/sample.hpp"
#include "model/status.hpp"
#include "store/api/commands.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::runtime {

struct PurgeRequest {
    std::string topic;
    std::optional<Guid> writer;
    std::optional<KeyHash> instance;
    bool dry_run{false};
    bool purges_pins{false};
    bool only_old_types{false};  // and no versions
    // By source: what living publishers hold themselves, from that number on.
    std::map<Guid, SequenceNumber> latched{};
    // If set, it gets the last samples that the purge has removed.
    std::shared_ptr<store::LastSamples> removed{};
};

class StoreRequests {
  public:
    // A store that does not answer is not asked more questions than this.
    static constexpr std::size_t max_waiting = 64;
    // Groups that one request asks at once; the next one is asked when one of them has answered.
    static constexpr std::size_t max_asked_at_once = 16;
    using Submit = std::function<bool(store::Command&)>;
    using StatusDone = std::function<void(Result<store::StoreStatus>)>;
    using PurgeDone = std::function<void(Result<PurgeOutcome>)>;
    using InstancesDone = std::function<void(Result<InstanceList>)>;
    // How keys of a topic are read; nothing where they cannot be.
    using PlanKeys = std::function<std::optional<types::KeyPlan>(const GroupMeta&)>;
    // What one answer holds at most.
    static constexpr std::size_t max_instances = 10'000;
    using CompactDone = std::function<void(Result<CompactionOutcome>)>;

    explicit StoreRequests(Submit submit) : submit_(std::move(submit)) {}

    // With the groups of these topics, or of all if none is named. Errors: unavailable (stopped, or
    // it answers nothing).
    void status(std::vector<std::string> topics, StatusDone done);
    // The sums alone, without groups and writers.
    void totals(StatusDone done);
    // Every group of that topic; none is no error here. When a group refuses, the others are purged
    // all the same, and the error says so.
    void purge(PurgeRequest request, PurgeDone done);
    // Every group of that topic, all when it is empty.
    void compact(std::string topic, CompactDone done);

    // Of every group of that topic.
    void instances(std::string topic, PlanKeys plan_keys, InstancesDone done);

    // Answers when all records that were saved before are on disk.
    void sync_records(std::function<void(const Status&)> done);

    // Any command with a ticket whose `Answer` has a `result`, which `done` gets.
    template <class Answer, class Question, class Done>
    void send(Question question, Done done) {
        question.ticket = ++last_ticket_;
        const auto answered = [done](store::Completion& completion) {
            done(std::move(std::get<Answer>(completion).result));
        };
        if (!ask(last_ticket_, std::move(question), answered)) done(no_answer());
    }
    // A command without an answer. False when the store has stopped.
    [[nodiscard]] bool tell(store::Command command) { return submit_(command); }

    // True when the completion belonged to one of these questions.
    bool complete(store::Completion& completion);

  private:
    [[nodiscard]] static tl::unexpected<Error> no_answer();
    void purge_versions(const PurgeRequest& request, PurgeOutcome outcome, PurgeDone done);
    void ask_status(store::QueryStatus query, StatusDone done);
    using Answered = std::function<void(store::Completion&)>;
    // False, and nothing is called later, when the store takes no more.
    bool ask(std::uint64_t ticket, store::Command command, Answered answered);

    // One question to any number of groups.
    struct Round {
        std::vector<GroupHandle> groups;
        std::function<store::Command(std::uint64_t ticket, GroupHandle group)> question;
        std::function<Status(store::Completion&)> take;  // an answer; an error: it refused
        std::function<void(const Status&)> done;         // with the first refusal
        std::size_t next{0};                             // of groups, to be asked
        std::size_t asked{0};                            // that have not answered yet
        Status first_error{};
        void note(const Status& outcome) {
            if (!outcome && first_error) first_error = outcome;
        }
    };
    void ask_groups(const std::shared_ptr<Round>& round);

    Submit submit_;
    std::map<std::uint64_t, Answered> waiting_;  // by ticket
    // The service, whose tickets are lower, gets some of these answers too.
    static constexpr std::uint64_t first_ticket = std::uint64_t{1} << 63U;
    std::uint64_t last_ticket_{first_ticket};
};

}  // namespace durability::runtime
