// The groups being served, and what is known of their source writers. Plain state with look-ups;
// what happens to it is decided in ingest and replay. Belongs to the loop.
#pragma once

#include "types/key_plan.hpp"
#include "types/type_identity.hpp"
#include "types/type_information.hpp"
#include "types/type_library.hpp"

#include "discovery/endpoint_data.hpp"
#include "discovery/location.hpp"
#include "durability/config.hpp"
#include "model/group.hpp"
#include "model/publisher.hpp"
#include "service/core/coherent_sets.hpp"
#include "service/core/first_samples.hpp"
#include "service/core/gaps.hpp"
#include "service/core/relayed_samples.hpp"
#include "service/core/restart_loop.hpp"
#include "service/core/sample_pace.hpp"
#include "service/core/serve_policy.hpp"
#include "service/core/source_set.hpp"
#include "service/core/timing.hpp"
#include "store/api/commands.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

namespace durability::service {

// A discovered writer of a served group.
struct SourceWriter {
    discovery::EndpointData data;
    // Whose numbers its samples carry: itself, or the identity that outlives its restarts (PID
    // 0x8002).
    Guid source;
    // MonoTime::min(): it was there before the daemon was started.
    MonoTime appeared{};
    discovery::Location location;
    EntityId ingest_reader;  // unknown until the store has said where the writer goes on
    bool conflict_reported{false};
    bool is_resumed{false};                   // the store knew samples of it at the match
    bool was_refused{false};                  // so the daemon has matched the writer anew
    bool has_restarted{false};                // its numbers; until the store has answered
    bool has_written{false};                  // in this run
    std::uint64_t samples{0};                 // handed to the store in this run
    MonoTime first_written{MonoTime::max()};  // the first of those, at the earliest
    MonoTime last_stamped{MonoTime::min()};   // the last of those, by its source timestamp
    std::optional<WriterClock> clock;         // by their arrival
    bool is_order_reported{false};            // by OrderUnverified
    bool is_keyless{false};            // it sent samples of which only the type says the instance
    SequenceNumber last_unregister{};  // the greatest number of such an operation
    SequenceNumber stored_through{};   // an earlier run or copies have given the store these
    SequenceNumber last_skipped{};     // the end of the last gap above that
    Now skipped_at{};
    // With a persistence GUID: the highest number of a copy that is older than this endpoint.
    SequenceNumber copied_from_earlier_run{};
    SequenceNumber first_delayed{max_sequence_number};  // see DelayedSamples
    RelayedSamples relayed;                             // in this run
    WriterSets sets;
    std::uint64_t lost_in_sets{0};  // samples of sets that were not whole
    SamplePace pace;
    FirstSamples first_samples;
    // `samples` when it last lost its liveliness, and with that its instances. Set by OwnerWatch.
    std::optional<std::uint64_t> samples_at_lapse;
    std::uint64_t largest_sample{0};  // by sample_limit(), as its reader was last told
    Buffer transforms;                // see joins_transforms(): the last message that was stored

    // Whether a link has hidden the writer since its creation, or its host's clock is behind.
    [[nodiscard]] bool is_found_late(WallTime now) const {
        return !location.is_on_this_machine() && data.created.valid() &&
               now - to_wall_time(data.created) > Timing::unreachable;
    }
    // Whether a sample of the source with that timestamp is from an earlier run of the program.
    [[nodiscard]] bool is_created_after(Timestamp written) const {
        return source != data.guid && data.created.valid() && written.valid() &&
               written < data.created;
    }
    // Whether this endpoint has written a sample with that timestamp a moment ago. An earlier
    // endpoint with the same GUID has not, even if the clock was set back since.
    [[nodiscard]] bool has_just_written(Timestamp written, WallTime now) const {
        return data.created.valid() && written.valid() && data.created <= written &&
               std::chrono::abs(now - to_wall_time(written)) < Timing::unreachable;
    }
};

// What is known of a group's type, and what that is good for.
struct GroupType {
    enum class State : std::uint8_t {
        untold,  // no writer described one
        asked,
        known,
        unavailable
    };
    State state{State::untold};
    // While it is asked for: what, at whom, at whom in vain, what came.
    types::TypeInformation wanted;
    GuidPrefix asked;
    std::vector<types::TypeId> waits_for;
    std::set<GuidPrefix> in_vain;
    types::TypeLibrary library;
    MonoTime wait_until{};
    bool overdue{false};    // nobody waits for it any longer
    bool of_reader{false};  // what is asked for is how a reader understands the topic
    bool settled{false};    // its replay writer may be announced
    // How keys are found; nothing when they are only known as received.
    std::optional<types::KeyPlan> key_plan;
    // Where no writer describes the type: how a reader understands it. Good for telling a reader
    // which instance ended, once the key it gives has the hash that the writer sent.
    std::optional<types::KeyPlan> reader_plan;
    std::string problem;                 // why there is no key_plan
    std::optional<Guid> keyless_writer;  // the last one that sent a sample without a known key
    bool unresolved_reported{false};

    // A reader that is about to be served had better wait.
    [[nodiscard]] bool is_awaited() const { return state == State::asked && !overdue; }
    // A writer without key hashes had better stay: it may be the only one who can describe the type
    // that says which instances its samples are about.
    [[nodiscard]] bool holds_up_keyless_writers() const { return !of_reader && is_awaited(); }
};

struct ServedGroup {
    enum class State : std::uint8_t {
        opening,
        open,
        failed,  // to be opened, and tried again (GroupOpener::tick())
    };
    // Who asked for it to be served.
    enum class Origin : std::uint8_t {
        writer,
        rule,  // that names it exactly
        store,
    };

    GroupMeta meta;
    const TopicRule* rule{nullptr};  // lives as long as the configuration in force
    ServePolicy policy;              // follows from the rule: see set_rule()
    // In force on the wire. It differs from that of the key for samples of an earlier governance.
    Protection protection;
    State state{State::opening};
    Origin origin{Origin::writer};
    // The store was asked to open it, or to put another contract in force, and has not answered (0:
    // it has). And why it did not do so the last time.
    std::uint64_t ticket{0};
    std::string problem;
    GroupHandle handle{0};
    MonoTime opened{};
    // What the replay writer is announced as; its entity id is data.guid.entity.
    discovery::EndpointData replay;
    bool is_hidden{false};  // applications are not told of that writer; set by ReplayWriters
    // With ServePolicy::hides_when_idle, the processes that are told of it; set by ReplayWriters.
    std::set<GuidPrefix> shown_to;
    // SourceTable decides who is in these three, and describes the states.
    std::map<Guid, SourceWriter> writers;  // discovered writers, by endpoint GUID
    SourceSet returning;  // sources that were live when the daemon stopped, and are not back yet
    SourceSet authors;    // sources of which the store may have samples
    // On tf_static: there are samples, and none has a transform. Set by FrameTable.
    bool lacks_frames{false};
    // When its last publisher went; nothing while one is there, or when it went before this run.
    std::optional<MonoTime> unpublished_since;
    GroupType types;
    std::uint64_t samples_taken{0};  // in this run
    // No stored sample has a later source timestamp. For those of earlier runs it is an estimate.
    WallTime last_written{WallTime::min()};
    WallTime last_written_in_run{WallTime::min()};  // the same without that estimate
    // Without a key: the source of the last value, and when that was written at the earliest.
    std::pair<Guid, MonoTime> last_value{{}, MonoTime::min()};
    bool has_unread_files{false};  // see store::OpenedGroup
    bool has_data{false};          // a writer has shown that it has samples, stored or not
    // A reader of the topic is being served that must hear of what living writers write meanwhile.
    bool is_minded{false};
    bool lacks_newest{false};   // that was larger than sample_limit()
    std::uint64_t replayed{0};  // samples handed to late readers in this run
    std::uint64_t resent{0};    // of these, samples that their reader may have had already
    // By source writer: the last sample above sample_limit() that never reached the store.
    std::map<Guid, SequenceNumber> oversized;
    Gaps gaps;
    RestartLoop restarts;  // written by SourceTable
    // Late readers wait until then, because samples wait for their ruling. Set by OwnerWatch.
    MonoTime undecided_until{MonoTime::min()};

    // Whether the readers of that process are to match the replay writer.
    [[nodiscard]] bool is_shown_to(const GuidPrefix& process) const {
        return !is_hidden && (!policy.hides_when_idle || shown_to.contains(process));
    }
    // Whether daemons on other hosts get the group's samples.
    [[nodiscard]] bool is_replicated() const {
        return policy.is_shared_with_daemons && !policy.is_for_local_readers() &&
               !meta.key.stays_on_host;
    }
    // The group has never had a sample, and gives way at limits.served_groups.
    [[nodiscard]] bool is_idle() const {
        return origin == Origin::writer && !has_data && authors.empty();
    }
    // The group has only withheld samples and no writer, so it gives way too.
    [[nodiscard]] bool is_spent() const {
        return is_hidden && writers.empty() && returning.empty();
    }
    // A writer of that source GUID is discovered and within its lease.
    [[nodiscard]] bool has_writer_of(const Guid& source) const;
    // It writes there, or did so when the daemon went.
    [[nodiscard]] bool knows(const discovery::EndpointData& writer) const {
        return writers.contains(writer.guid) ||
               returning.contains(writer.persistence_guid.value_or(writer.guid));
    }
    // Whose participant is awaited for a returning source, which `endpoint` was last. An owner with
    // a persistence GUID must not lose its instances because that GUID names no participant.
    [[nodiscard]] Guid awaited_as(const Guid& source, const Guid& endpoint) const {
        return meta.key.ownership == OwnershipKind::exclusive && endpoint != Guid{} ? endpoint
                                                                                    : source;
    }
    // A writer that is there has sent samples of that source.
    [[nodiscard]] bool is_relayed(const Guid& source) const;
    // Whether the store may discard by OWNERSHIP a sample of `author` that the writer delivers.
    [[nodiscard]] bool is_contested(const SourceWriter& writer, const Guid& author) const;
    // Whether the store is certain to discard the writer's next sample by OWNERSHIP.
    [[nodiscard]] bool is_outranked(const SourceWriter& writer) const;
};

class ServedGroups {
  public:
    [[nodiscard]] ServedGroup* find(const GroupKey& key) const;
    [[nodiscard]] ServedGroup* find(GroupHandle handle);
    // The group of an endpoint GUID that was added with index_writer(); nothing for others.
    [[nodiscard]] ServedGroup* of_writer(const Guid& writer);
    ServedGroup& add(GroupMeta meta);
    // Nobody may hold it any more.
    void remove(ServedGroup& group);
    void set_open(ServedGroup& group, GroupHandle handle);
    void index_writer(const Guid& writer, ServedGroup& group) { writers_[writer] = &group; }
    void forget_writer(const Guid& writer) { writers_.erase(writer); }
    [[nodiscard]] const std::vector<ServedGroup*>& of_topic(const std::string& topic) const;
    // The sum of ServedGroup::samples_taken over the topic.
    [[nodiscard]] std::uint64_t samples_taken(const std::string& topic) const;
    [[nodiscard]] std::size_t size() const { return groups_.size(); }
    [[nodiscard]] const std::map<GroupKey, std::unique_ptr<ServedGroup>>& all() const {
        return groups_;
    }

  private:
    std::map<GroupKey, std::unique_ptr<ServedGroup>> groups_;
    std::unordered_map<GroupHandle, ServedGroup*> handles_;
    std::unordered_map<std::string, std::vector<ServedGroup*>> topics_;
    std::unordered_map<Guid, ServedGroup*> writers_;
};

// What an endpoint of ours says in USER_DATA for such a writer.
[[nodiscard]] Buffer own_user_data(const GroupMeta& meta);
// The group a writer belongs to (semantics.md, section 2), its type's description aside. The writer
// of a buffer channel belongs to the parent topic.
[[nodiscard]] GroupKey group_key(const discovery::EndpointData& writer);
// How the replay writer of a group is announced: what decides matching is mirrored, what would lie
// about a replay is not (fact sheet 3.5). The entity id is filled in by the caller.
[[nodiscard]] discovery::EndpointData replay_announcement(const GroupMeta& meta);

}  // namespace durability::service
