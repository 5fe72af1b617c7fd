// The latest answers to each process that has asked, in the text of durabilityd-client(7). No I/O.
#pragma once

#include "discovery/peer_facts.hpp"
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
    void answer(const Guid& endpoint,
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
    // The replay participant must know the participant.
    [[nodiscard]] GuidPrefix process_of(const GuidPrefix& participant) const {
        return discovery::process_of(replay_.spdp().find(participant)->data);
    }

    participant::Participant& replay_;
    GuidPrefix ingest_;
    std::map<GuidPrefix, std::deque<Answer>> processes_;
    std::set<GuidPrefix> unsent_;  // participants
};

}  // namespace durability::service
