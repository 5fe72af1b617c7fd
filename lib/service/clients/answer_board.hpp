// The latest answers to the endpoints that have asked, in the text of durabilityd-client(7). No
// I/O.
#pragma once

#include "participant/participant.hpp"

#include <deque>
#include <map>
#include <set>
#include <string>

namespace durability::service {

class AnswerBoard {
  public:
    AnswerBoard(participant::Participant& replay, const GuidPrefix& ingest)
        : replay_(replay), ingest_(ingest) {}

    // Shows the participant that this daemon answers questions.
    void greet(const GuidPrefix& participant);
    // Repeats the answers that were given before the replay side had found the participant.
    void on_found(const GuidPrefix& participant);
    // The replay participant must know the endpoint's participant.
    void answer(const discovery::EndpointData& endpoint,
                std::uint64_t question,
                std::string_view verdict,
                MonoTime now);
    void forget(const GuidPrefix& process) { processes_.erase(process); }
    void flush(MonoTime now);

  private:
    struct Answer {
        Guid endpoint;
        std::string text;
        MonoTime given;
    };
    using Answers = std::deque<Answer>;
    // A discovery server shows a client only the counterparts of its own endpoints. So one such
    // counterpart, which matches nothing, carries the answers to a topic's readers or writers.
    struct Counterpart {
        std::string topic;
        Answers answers{};
    };

    [[nodiscard]] GuidPrefix process_of(const GuidPrefix& participant) const;
    // Marks the list as unsent. Null: there are too many counterparts.
    [[nodiscard]] Answers* answers_to(const discovery::EndpointData& endpoint);
    [[nodiscard]] Buffer text_of(const Answers& answers) const;

    participant::Participant& replay_;
    GuidPrefix ingest_;
    std::map<GuidPrefix, Answers> processes_;
    std::set<GuidPrefix> unsent_;  // participants
    std::map<EntityId, Counterpart> counterparts_;
    std::set<EntityId> unannounced_;
};

}  // namespace durability::service
