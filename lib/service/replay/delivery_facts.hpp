// What a Delivery asks about its domain, and what it asks to be done.
#pragma once

#include "rtps/replay_writer.hpp"
#include "service/peers/precedence.hpp"
#include "service/replay/late_reader.hpp"
#include "service/replay/reader_progress.hpp"

#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace durability::service {

// Questions without side effects. DomainFacts answers them; tests have answers of their own.
class DeliveryFacts {
  public:
    DeliveryFacts() = default;
    DeliveryFacts(const DeliveryFacts&) = delete;
    DeliveryFacts& operator=(const DeliveryFacts&) = delete;
    virtual ~DeliveryFacts() = default;

    // Nothing: the writer does not match the reader.
    [[nodiscard]] virtual std::optional<Handover::LiveRange> live_range(
        const SourceWriter& writer, const LateReader& reader) const = 0;
    // Nothing: the two discovered each other long ago.
    [[nodiscard]] virtual std::optional<Handover::Gap> discovery_gap(
        const SourceWriter& writer, const LateReader& reader) const = 0;
    // Nothing: the writer drops no sample that the reader needs, or the daemon has not matched it.
    [[nodiscard]] virtual std::optional<Overlap::Window> overlap_window(
        const SourceWriter& writer, const LateReader& reader) const = 0;
    [[nodiscard]] virtual WriterEvidence evidence(const Guid& writer,
                                                  const LateReader& reader,
                                                  MonoTime since) const = 0;
    [[nodiscard]] virtual SourceStanding standing(const ServedGroup& group,
                                                  const Guid& source,
                                                  const LateReader& reader) const = 0;
    // Whether a writer that matches the reader may have values that the daemon does not record.
    [[nodiscard]] virtual bool has_unrecorded_writer(const LateReader& reader) const = 0;
    // The groups whose values compete with those of `group` at the reader, `group` included.
    [[nodiscard]] virtual std::vector<const ServedGroup*> rivals(
        const ServedGroup& group, const LateReader& reader) const = 0;
    // Until when the rule's `hold` keeps samples from the reader. max(): it has not started.
    [[nodiscard]] virtual MonoTime hold_until(const ServedGroup& group,
                                              const LateReader& reader) const = 0;
    // The sources that the reader gets if their launches answer, and whose launches have not been
    // heard after `since`.
    [[nodiscard]] virtual std::vector<Guid> awaited_launches(const ServedGroup& group,
                                                             const LateReader& reader,
                                                             MonoTime since) const = 0;
    // After a start, until when live writers of the group may be undiscovered.
    [[nodiscard]] virtual MonoTime returning_until(const ServedGroup& group) const = 0;
    // When the daemon last discovered a participant other than the reader's.
    [[nodiscard]] virtual MonoTime last_newcomer(const LateReader& reader) const = 0;
    [[nodiscard]] virtual Precedence precedence(const ServedGroup& group,
                                                const LateReader& reader,
                                                MonoTime now) const = 0;
    [[nodiscard]] virtual std::string describe_daemon(const GuidPrefix& daemon) const = 0;
    // Whether the process has seen a HEARTBEAT of the replay writer.
    [[nodiscard]] virtual bool is_contacted(const DeliveryKey& key) const = 0;
    [[nodiscard]] virtual std::vector<ArrivalRange> unacknowledged(const DeliveryKey& key,
                                                                   const Guid& reader) const = 0;
};

[[nodiscard]] inline Handover::Evidence evidence_for(const DeliveryFacts& facts,
                                                     const LateReader& reader) {
    return [&facts, &reader](const Guid& writer, MonoTime since) {
        return facts.evidence(writer, reader, since);
    };
}

// For ingest, which alone talks to writers.
struct ProbeWriter {
    Guid writer;
    bool delays_acknowledgements{false};
};

namespace action {

struct Monitor {
    GuidPrefix participant;
    MonoTime until{};
};
struct StartHold {
    Guid reader;
};
struct ProbeLaunch {
    GuidPrefix participant;
};
struct TakeParticipant {  // from the daemon that has precedence
    GuidPrefix participant;
};
struct CheckOrder {  // see OrderRisks
    Guid reader;
    std::set<Guid> contenders{};
    Arrival unknown_after{store::max_arrival};
};
// The rest are calls of the rtps::ReplayWriter.
struct Prepare {
    std::vector<rtps::ReplayShare> shares;
    std::uint64_t ticket{0};  // for the records of the numbers and of the readers' progress
};
struct Begin {
    Guid reader;
    bool singly{false};
};
struct Resume {
    Guid reader;
};
struct ExpectSingleReader {};
struct Close {
    Guid reader;
    std::vector<ArrivalRange> send;
};

}  // namespace action

using DeliveryAction = std::variant<ProbeWriter,
                                    store::ListSamples,
                                    action::Monitor,
                                    action::StartHold,
                                    action::ProbeLaunch,
                                    action::TakeParticipant,
                                    action::CheckOrder,
                                    action::Prepare,
                                    action::Begin,
                                    action::Resume,
                                    action::ExpectSingleReader,
                                    action::Close>;

}  // namespace durability::service
