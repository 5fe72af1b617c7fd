// Answers the questions that applications put into the USER_DATA of their endpoints (decision 009).
// A writer asks whether its samples are stored, and a reader whether it has the history. Owns the
// open questions. No I/O; belongs to the loop.
#pragma once

#include "service/clients/answer_board.hpp"
#include "service/replay/history_request.hpp"
#include "service/replication/parts.hpp"

#include <map>

namespace durability::service {

class PeerServices;
class Replication;

class ClientQuestions {
  public:
    ClientQuestions(const DomainParts& parts, Replication& replication, PeerServices& services)
        : parts_(parts),
          replication_(replication),
          services_(services),
          board_(parts.replay_side, parts.ingest_side.prefix()) {}

    void on_ingest_event(const participant::ParticipantEvent& event, MonoTime now);
    void on_replay_event(const participant::ParticipantEvent& event, MonoTime now);
    void on_checked(const store::HistoryChecked& checked);
    // Once per turn, when the stored groups are open.
    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const { return due_; }

  private:
    struct Question {
        std::uint64_t number{0};  // the application's
        std::uint64_t ticket{0};
        MonoTime asked{};
        // Of a writer: its HEARTBEATs since the question, and the last sample that they name.
        int heartbeats{0};
        SequenceNumber last{};
        MonoTime probed{MonoTime::min()};
        // Of a reader: whether its round was requested, whether the store was asked if the reader
        // has everything, and its answer.
        bool has_round{false};
        bool is_checked{false};
        std::optional<store::HistoryChecked> checked{};
        MonoTime searched_until{MonoTime::min()};  // other daemons may answer a search until then
    };
    // Returns whether the endpoint has a new question.
    bool note(const discovery::EndpointData& endpoint, MonoTime now);
    void on_writer(const discovery::EndpointData& writer, MonoTime now);
    void on_reader(const discovery::EndpointData& reader, MonoTime now);
    void forget(const Guid& endpoint);
    // Both return the verdict. Empty: there is none yet.
    [[nodiscard]] std::string_view judge_writer(const Guid& guid, Question& question, MonoTime now);
    [[nodiscard]] std::string_view judge_reader(const Guid& guid, Question& question, MonoTime now);
    // Whether the daemon knows all groups that the reader may be owed samples of.
    [[nodiscard]] bool is_ready_for(const discovery::EndpointData& reader,
                                    const Question& question,
                                    MonoTime now);
    // Whether this daemon, and no other, is the one to answer.
    [[nodiscard]] bool may_answer(const discovery::EndpointData& reader,
                                  const Question& question,
                                  MonoTime now);
    // Has the reader's deliveries send everything. Adds their groups to `check`.
    [[nodiscard]] HistoryAnswer request_history(const discovery::EndpointData& reader,
                                                store::CheckHistory& check,
                                                MonoTime now);

    DomainParts parts_;
    Replication& replication_;
    PeerServices& services_;
    AnswerBoard board_;
    std::map<Guid, std::uint64_t> latest_;  // the number of each endpoint's last question
    std::map<Guid, Question> open_;
    // The announcement in which an EXCLUSIVE writer has last named its matched readers. The daemon
    // may discover those later, when the writer's next question has replaced it.
    std::map<Guid, discovery::EndpointData> match_reports_;
    MonoTime started_{MonoTime::max()};
    MonoTime due_{MonoTime::max()};
};

}  // namespace durability::service
