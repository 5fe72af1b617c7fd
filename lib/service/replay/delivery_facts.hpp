// What a Delivery asks about its domain, and what it asks to be done.
#pragma once

#include "rtps/replay_writer.hpp"
#include "service/peers/precedence.hpp"
#include "service/replay/pair.hpp"
#include "service/replay/reader_progress.hpp"
#include "service/replay/replay_mode.hpp"
#include "service/replay/round/round_input.hpp"
#include "service/replay/writer_ends.hpp"

#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace durability::service {

struct LateReader;

// Questions without side effects. DomainFacts answers them; tests have answers of their own.
class DeliveryFacts {
  public:
    DeliveryFacts() = default;
    DeliveryFacts(const DeliveryFacts&) = delete;
    DeliveryFacts& operator=(const DeliveryFacts&) = delete;
    virtual ~DeliveryFacts() = default;

    // Nothing: the writer does not match the reader.
    [[nodiscard]] virtual std::optional<Pair::Traits> traits(const SourceWriter& writer,
                                                             const LateReader& reader) const = 0;
    // The window in which a matching pair discover each other, without Window::after.
    [[nodiscard]] virtual Window window(const SourceWriter& writer,
                                        const LateReader& reader) const = 0;
    [[nodiscard]] virtual WriterEvidence evidence(const Guid& writer,
                                                  const LateReader& reader,
                                                  MonoTime since) const = 0;
    [[nodiscard]] virtual WriterState writer_state(const ServedGroup& group,
                                                   const Guid& source,
                                                   const LateReader& reader) const = 0;
    // Whether a writer that matches the reader may have values that the daemon does not record.
    // `counts_unheard`: also a recorded writer that has not said yet whether it has samples.
    [[nodiscard]] virtual bool has_unseen_writer(const LateReader& reader,
                                                 bool counts_unheard) const = 0;
    // Of WriterEnds, the writers that the reader could have matched.
    [[nodiscard]] virtual std::vector<WriterEnd> writer_ends(const LateReader& reader) const = 0;
    // The groups whose values compete with those of `group` at the reader, `group` included.
    [[nodiscard]] virtual std::vector<const ServedGroup*> competing_groups(
        const ServedGroup& group, const LateReader& reader) const = 0;
    // Of the source's `frames` on a tf_static topic, those that must not reach the reader, each
    // with a source of a newer value.
    [[nodiscard]] virtual std::map<std::string, Guid> newer_frames(
        const ServedGroup& group,
        const Guid& source,
        const std::set<std::string>& frames,
        const LateReader& reader) const = 0;
    [[nodiscard]] virtual std::set<std::string> frames_of(const Guid& source) const = 0;
    // Until when the rule's `hold` keeps samples from the reader. max(): it has not started.
    [[nodiscard]] virtual MonoTime hold_until(const ServedGroup& group,
                                              const LateReader& reader) const = 0;
    // The sources that the reader gets if their launches answer, and whose launches have not been
    // heard after `since`.
    [[nodiscard]] virtual std::vector<Guid> awaited_launches(const ServedGroup& group,
                                                             const LateReader& reader,
                                                             MonoTime since) const = 0;
    // After a start, until when live writers of the group may be undiscovered.
    [[nodiscard]] virtual MonoTime returning_until(const ServedGroup& group,
                                                   MonoTime now) const = 0;
    // When a link to another host seems to have returned last. min(): none has.
    [[nodiscard]] virtual MonoTime link_returned() const = 0;
    // Whether the reader's lease may have expired at other participants since that time, although
    // it has not at the replay participant.
    [[nodiscard]] virtual bool may_have_expired(const LateReader& reader, MonoTime since) const = 0;
    // When the daemon last discovered a participant other than the reader's.
    [[nodiscard]] virtual MonoTime last_newcomer(const LateReader& reader) const = 0;
    // Whether such a participant, discovered after `since`, may have writers that are unknown.
    [[nodiscard]] virtual bool expects_writers(const LateReader& reader, MonoTime since) const = 0;
    // Whether a new participant may have given the waiting reader a value, and has not named the
    // writer, because it is slow or has ended.
    [[nodiscard]] virtual bool may_have_unnamed_writer(const LateReader& reader) const = 0;
    // Whether the reader's participant has readers whose announcements are still on their way.
    [[nodiscard]] virtual bool expects_siblings(const LateReader& reader) const = 0;
    // When the reader's participant last sent anything.
    [[nodiscard]] virtual MonoTime last_heard(const LateReader& reader) const = 0;
    [[nodiscard]] virtual Precedence precedence(const ServedGroup& group,
                                                const LateReader& reader,
                                                MonoTime now) const = 0;
    [[nodiscard]] virtual std::string describe_daemon(const GuidPrefix& daemon) const = 0;
    [[nodiscard]] virtual const rtps::ReplayWriter& replay_writer(
        const ServedGroup& open) const = 0;
};

// One reader of a delivery and its surroundings, for the duration of one call.
struct ReaderScope {
    const LateReader& reader;
    const ServedGroup& group;
    const DeliveryFacts& facts;
    const ReaderProgress& progress;
    Timing timing;
    MonoTime now;

    [[nodiscard]] bool has_windows() const { return service::has_windows(group, reader); }
    [[nodiscard]] std::vector<const ServedGroup*> competing_groups() const {
        return facts.competing_groups(group, reader);
    }
    [[nodiscard]] WriterEvidence evidence(const Guid& writer, const Pair& pair) const {
        return facts.evidence(writer, reader, pair.window().since);
    }
};

namespace action {

struct ProbeWriter {  // through ingest, which alone talks to writers
    Guid writer;
};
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
struct PollHost {  // of the reader
    Guid reader;
};
struct AwaitReaders {  // see AwaitedTraffic
    GuidPrefix participant;
};
struct AwaitAnswer {
    GuidPrefix participant;
    MonoTime since{};
};
struct TakeParticipant {  // from the daemon that has precedence
    GuidPrefix participant;
};
struct ShowWriter {};  // to the delivery's process; see ServedGroup::is_shown_to()
// The rest are calls of the rtps::ReplayWriter.
struct Prepare {
    std::vector<rtps::ReplayShare> shares;
    ArrivalSet last{};        // see Decision::last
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
    ArrivalSet send;
};

}  // namespace action

using DeliveryAction = std::variant<action::ProbeWriter,
                                    store::ListSamples,
                                    action::Monitor,
                                    action::StartHold,
                                    action::ProbeLaunch,
                                    action::PollHost,
                                    action::AwaitReaders,
                                    action::AwaitAnswer,
                                    action::TakeParticipant,
                                    action::ShowWriter,
                                    action::Prepare,
                                    action::Begin,
                                    action::Resume,
                                    action::ExpectSingleReader,
                                    action::Close>;

}  // namespace durability::service
