// Decides which groups are served. Opens stored and configured groups, applies reloaded rules, and
// removes groups and endpoints that are no longer needed. Owns the stored groups that are not
// served, the types given through the library, and the deadlines for absent writers. No I/O;
// belongs to the loop.
#pragma once

#include "model/reload.hpp"
#include "service/core/domain_options.hpp"
#include "service/rules/contract_resolver.hpp"
#include "service/rules/group_types.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace durability::service {

class Ingest;
class Replay;

class TopicManager {
  public:
    // Takes the given types out of `options`.
    TopicManager(Context& context,
                 DomainOptions& options,
                 const Phase& phase,
                 const participant::Participant& replay_participant,
                 Ingest& ingest,
                 Replay& replay,
                 GroupTypes& types);

    void start(std::vector<store::OpenedGroup> stored, bool has_records, Now now);
    // The store has not yet answered for some stored or configured group.
    [[nodiscard]] bool is_loading() const;
    void on_group_opened(const store::GroupOpened& opened, Now now);
    // Opens every group that the rules serve, as far as limits.served_groups allows.
    void serve_all(Now now);
    // Applies the context's new rules as a restart would (semantics.md, section 3). Until then, the
    // groups point to the rules of `before`.
    [[nodiscard]] std::vector<TopicEffect> reload(const Config& before,
                                                  std::span<const TopicRule> changed,
                                                  Now now);
    // Serves the topic's withheld groups from now on, and returns their number. Error: permission.
    [[nodiscard]] Result<std::uint64_t> adopt(const std::string& topic, Now now);

    // --- types: a group is announced once its type is known or no longer awaited
    void describe_type(const std::string& topic, TypeGiven given);
    void note_writer_type(const discovery::EndpointData& writer, Now now);
    // The replay writer of another daemon describes the type of the group that copies it.
    void note_copied_type(ServedGroup& group, const discovery::EndpointData& writer, Now now);
    void note_reader_type(const discovery::EndpointData& reader, Now now);
    void on_writers_admitted(const std::vector<discovery::EndpointData>& writers, Now now);
    void announce_settled(Now now);

    // --- topic_cleanup.cpp
    void on_announced(Now now);
    // Retires the stored writers that have not returned in time.
    void tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const;
    void remove_unneeded(const store::EmptyGroups& empty, Now now);
    // The group was purged or replaced, so it lacks nothing.
    void on_emptied(GroupHandle handle);
    // Stops recording a topic that is no state, and discards its samples.
    void on_stream(const std::string& topic, Now now);
    // The store has answered a purge of the service.
    void on_purged(GroupHandle handle, Now now);
    // The store has a group that is not served: it has refused a removal, or a put has made it.
    void on_group_kept(const store::GroupKept& kept, Now now);
    // Disposes the endpoints, also of an earlier run, that belong to no group.
    void retract_unowned(Now now);
    // Disposes the readers that an earlier run had for the writer, so that it does not await them.
    void retract_if_refused(const discovery::EndpointData& writer);

    [[nodiscard]] const auto& dormant() const { return dormant_; }
    [[nodiscard]] const auto& given_types() const { return given_types_; }
    void check_invariants() const;

  private:
    void open_dormant(Now now);
    // Whether the rules in force ask for more durability than the group's writers offer.
    [[nodiscard]] bool is_too_weak(const GroupKey& key) const;
    [[nodiscard]] bool has_dormant_observed_group(const std::string& topic) const;
    // Stops serving a group that has no samples, and removes it from the store.
    void remove_empty(const GroupKey& key, ServeVerdict verdict, Now now);
    // Stops serving an open group, purges it, and then removes it from the store.
    void discard(ServedGroup& group, ServeVerdict verdict, Now now);
    // Frees a place under limits.served_groups. False: every open group is needed.
    bool displace_idle_group(Now now);
    void admit_standby_writers(Now now);
    // Returns whether DDS Security keeps the stored group from being served.
    [[nodiscard]] bool withhold(const GroupKey& key, Now now);
    void serve_by(std::span<const TopicRule> rules, Now now);
    void open_exact_rules(std::span<const TopicRule> rules, Now now);
    void give_type(ServedGroup& group);
    void reconfigure_store(const Config& before, const std::set<GroupKey>& keys);
    // The groups whose topics these rules name; all groups for no rules.
    [[nodiscard]] std::set<GroupKey> groups_under(std::span<const TopicRule> rules) const;
    // Returns what changes for the group: its storage, its contract, both or nothing.
    [[nodiscard]] std::vector<TopicEffect::Kind> apply_rule(ServedGroup& group,
                                                            const TopicRule* rule);
    // Destroys `group`.
    void withdraw(ServedGroup& group, ServeVerdict verdict, Now now);
    void retire_absent_owners(Now now);
    [[nodiscard]] bool writers_may_return() const;
    [[nodiscard]] bool is_needed(const ServedGroup& group) const;

    Context& context_;
    const Phase& phase_;
    const participant::Participant& replay_participant_;
    Ingest& ingest_;
    Replay& replay_;
    GroupTypes& types_;
    bool is_successor_;                      // these participants replace others of the same run
    bool has_unread_files_;                  // which may hold samples of further writers
    std::map<GroupKey, GroupMeta> dormant_;  // stored, but not served
    std::set<GroupKey> withheld_;            // of these, those that withhold() has reported
    std::map<GroupKey, GroupHandle> discarded_;  // of these, those that are being purged
    std::map<std::string, std::vector<TypeGiven>> given_types_;  // by topic
    std::vector<Guid> displaced_;  // writers that are to stand by, once their place is taken
    MonoTime absent_due_{MonoTime::max()};      // stored writers that are not back count as ended
    MonoTime owners_due_{MonoTime::max()};      // the same under EXCLUSIVE ownership
    MonoTime retraction_due_{MonoTime::max()};  // of the endpoints of displaced groups and writers
};

}  // namespace durability::service
