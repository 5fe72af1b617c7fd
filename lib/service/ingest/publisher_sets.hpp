// Coherent sets that span several writers of one publisher (RTPS 2.5, 8.7.6). The sample that ends
// one writer's part waits, with all that follows it, until the other parts have ended too. So all
// parts reach the store in one batch, or all are dropped. No I/O.
//
// Discovery does not tell publishers apart, so each GROUP-coherent writer of the participant
// counts.
#pragma once

#include "service/ingest/delayed_samples.hpp"
#include "service/ingest/recorder.hpp"

#include <deque>
#include <map>

namespace durability::service {

class PublisherSets {
  public:
    PublisherSets(Context& context,
                  participant::Participant& participant,
                  Recorder& recorder,
                  const DelayedSamples& delayed)
        : context_(context), participant_(participant), recorder_(recorder), delayed_(delayed) {}

    // Also when the writer's unacknowledged samples are received once more.
    void add_writer(const discovery::EndpointData& writer);
    // Sets that may have a part of the writer are dropped, unless that has arrived.
    void remove_writer(const Guid& writer, bool has_crashed);
    void on_answered(const Guid& writer, MonoTime now);
    // Passes the sample to the recorder, now or in release().
    void take(ServedGroup& group, SourceWriter& source, rtps::ReceivedSample& sample, Now now);
    void release(MonoTime now);

  private:
    struct Member {
        SequenceNumber open{};    // the set of which the recorder holds a part; 0: none
        SequenceNumber ended{};   // the last set that the writer has ended
        SequenceNumber broken{};  // the participant's last set that has lost a part
        std::deque<DelayedSamples::Entry> waiting{};  // the first ends the open part
        bool is_probed{false};
        MonoTime answered{MonoTime::min()};
        SequenceNumber answered_last{};
    };
    using Members = std::map<Guid, Member>;
    // How long the other writers' parts are awaited.
    enum class Patience : std::uint8_t {
        until_known,
        announced_only,  // a writer without announced samples has no part
        none
    };

    [[nodiscard]] std::vector<Members::value_type*> members_of(const GuidPrefix& participant);
    [[nodiscard]] SourceWriter& source_of(const Guid& writer) const;
    // Whether `other` may still deliver a part of the set that `ended` has ended.
    [[nodiscard]] bool is_outstanding(const Members::value_type& other,
                                      const Member& ended,
                                      Patience patience) const;
    // False: the writer's part has to wait.
    bool finish_set(const Guid& writer, Patience patience);
    // Records the first waiting sample, and those behind it up to the end of the next part.
    void resume(Member& member);
    void probe_outstanding(MonoTime now);
    void record(Member& member, rtps::ReceivedSample& sample, Now now);

    Context& context_;
    participant::Participant& participant_;
    Recorder& recorder_;
    const DelayedSamples& delayed_;
    Members members_;
    std::size_t bytes_{0};  // of all waiting samples
};

}  // namespace durability::service
