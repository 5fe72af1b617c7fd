// Answers the questions of deliveries from discovery, the publishers and the other daemons. It
// changes none of these.
#pragma once

#include "participant/participant.hpp"
#include "service/core/source_table.hpp"
#include "service/core/writer_news.hpp"
#include "service/core/writer_view.hpp"
#include "service/cover/cover_judge.hpp"
#include "service/peers/ended_processes.hpp"
#include "service/peers/peer_services.hpp"
#include "service/replay/late_reader.hpp"
#include "service/replay/reachability.hpp"
#include "service/replay/reader_progress.hpp"

#include <set>
#include <string>
#include <vector>

namespace durability::service {

class DomainFacts final : public DeliveryFacts {
  public:
    struct Sources {
        const participant::Participant& replay;
        WriterView writers;
        const SourceTable& publishers;
        const CoverJudge& cover;
        const PeerServices& peers;
        const EndedProcesses& ended;
        const Reachability& reachability;
        const WriterEnds& writer_ends;
        const ReaderProgress& progress;
    };
    DomainFacts(const Context& context, const Sources& sources)
        : context_(context), from_(sources) {}

    // The daemon's participants are announced from now on.
    void start(Now now) { started_ = now.mono; }

    // Whether the group's replay writer matches the reader, or may by its type.
    [[nodiscard]] bool matches(const ServedGroup& group,
                               const discovery::EndpointData& reader) const;
    // A new reader of the group, with what discovery knows of it.
    [[nodiscard]] LateReader describe(const ServedGroup& group,
                                      const discovery::EndpointData& reader,
                                      Now now) const;
    // The sources whose samples the rule's `hold` concerns, and that the reader would get.
    [[nodiscard]] std::vector<Guid> held_sources(const ServedGroup& group,
                                                 const LateReader& reader) const;
    // Whether the ingest participant knows the peer, and the replay participant has not heard it.
    [[nodiscard]] bool is_being_discovered(const GuidPrefix& peer) const;
    // Whether the reader may lack the samples that another daemon has sent.
    [[nodiscard]] bool may_lack(const LateReader& reader, const CopiedSource& copied) const;

    [[nodiscard]] std::optional<Pair::Traits> traits(const SourceWriter& writer,
                                                     const LateReader& reader) const override;
    [[nodiscard]] Window window(const SourceWriter& writer,
                                const LateReader& reader) const override;
    [[nodiscard]] std::map<std::string, Guid> newer_frames(const ServedGroup& group,
                                                           const Guid& source,
                                                           const std::set<std::string>& frames,
                                                           const LateReader& reader) const override;
    [[nodiscard]] std::vector<WriterEnd> writer_ends(const LateReader& reader) const override;
    [[nodiscard]] std::set<std::string> frames_of(const Guid& source) const override;
    [[nodiscard]] bool has_unseen_writer(const LateReader& reader,
                                         bool counts_unheard) const override;
    [[nodiscard]] WriterEvidence evidence(const Guid& writer,
                                          const LateReader& reader,
                                          MonoTime since) const override;
    [[nodiscard]] WriterState writer_state(const ServedGroup& group,
                                           const Guid& source,
                                           const LateReader& reader) const override;
    [[nodiscard]] std::vector<const ServedGroup*> competing_groups(
        const ServedGroup& group, const LateReader& reader) const override;
    [[nodiscard]] MonoTime hold_until(const ServedGroup& group,
                                      const LateReader& reader) const override;
    [[nodiscard]] std::vector<Guid> awaited_launches(const ServedGroup& group,
                                                     const LateReader& reader,
                                                     MonoTime since) const override;
    [[nodiscard]] MonoTime returning_until(const ServedGroup& group, MonoTime now) const override;
    [[nodiscard]] MonoTime link_returned() const override;
    [[nodiscard]] bool may_have_expired(const LateReader& reader, MonoTime since) const override;
    [[nodiscard]] MonoTime last_newcomer(const LateReader& reader) const override;
    [[nodiscard]] bool may_have_unnamed_writer(const LateReader& reader) const override;
    [[nodiscard]] bool expects_writers(const LateReader& reader, MonoTime since) const override;
    [[nodiscard]] Precedence precedence(const ServedGroup& group,
                                        const LateReader& reader,
                                        MonoTime now) const override;
    [[nodiscard]] std::string describe_daemon(const GuidPrefix& daemon) const override;
    [[nodiscard]] bool expects_siblings(const LateReader& reader) const override;
    [[nodiscard]] MonoTime last_heard(const LateReader& reader) const override;
    [[nodiscard]] const rtps::ReplayWriter& replay_writer(const ServedGroup& open) const override {
        return *from_.replay.replay_writer(open.replay.guid.entity);
    }
    // Nothing: the writer is on this machine, or has had time to discover its readers again.
    [[nodiscard]] std::optional<WriterSilence> recent_silence(const SourceWriter& writer,
                                                              MonoTime now) const;
    // Those of the source's transforms, given by child frame with their parents, that would close
    // a loop with live or newer ones of other publishers.
    [[nodiscard]] std::set<std::string> looping_frames(const ServedGroup& group,
                                                       const Guid& source,
                                                       std::map<std::string, std::string> parents,
                                                       const LateReader& reader) const;
    // Whether the writer sends a key hash with every sample, as Fast DDS does.
    [[nodiscard]] bool sends_key_hashes(const Guid& source) const;

  private:
    // The other authors of the topic whose samples the reader can get.
    [[nodiscard]] std::vector<Guid> rivals_of(const ServedGroup& group,
                                              const Guid& source,
                                              const LateReader& reader) const;
    [[nodiscard]] OrderedValue frame_of(const Guid& author, const std::string& frame) const;
    // Whether crash cover withholds the source from the reader, whatever its launch answers and
    // whichever other writers there are.
    [[nodiscard]] bool is_uncovered(const ServedGroup& group,
                                    const Guid& source,
                                    const LateReader& reader) const;
    [[nodiscard]] bool may_have_matched_before_start(const Window& window,
                                                     const LateReader& reader) const;
    [[nodiscard]] bool have_stayed_matched(const SourceWriter& writer,
                                           const LateReader& reader) const;

    const Context& context_;
    Sources from_;
    MonoTime started_{MonoTime::min()};
};

}  // namespace durability::service
