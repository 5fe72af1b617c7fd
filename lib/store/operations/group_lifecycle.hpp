// Opens, changes and removes groups. A change is a new contract, a type that becomes known, or a
// purge.
#pragma once

#include "store/maintenance/migration.hpp"
#include "store/maintenance/version_saver.hpp"
#include "store/maintenance/writer_lifecycle.hpp"
#include "store/read/sample_reader.hpp"
#include "store/recovery/recovery.hpp"

namespace durability::store {

struct GroupLifecycleParts : StoreContext {
    RecordFile& records_;
    const DirectoryLock& lock_;
    const ArrivalCounter& arrivals_;
    Quota& quota_;
    CompactionQueue& queue_;
    Evictor& evictor_;
    WriterLifecycle& writers_;
    Migration& migration_;
    Recovery& recovery_;
    SampleReader& reader_;
    WriteBuffer& buffer_;
    VersionTable& versions_;
    VersionSaver& saver_;
};

class GroupLifecycle : private GroupLifecycleParts {
  public:
    explicit GroupLifecycle(const GroupLifecycleParts& parts) : GroupLifecycleParts(parts) {}

    void open_group(const OpenGroup& command, Out& out);
    // Executes the OpenGroup commands that waited while the group was loading or leaving.
    void answer_waiting(Group& group, Out& out);
    // The group is being loaded or removed, and that will end without an operator's help.
    [[nodiscard]] bool is_in_transition(const Group& group) const;
    void remove_group(const RemoveGroup& command, Out& out);
    void set_group_type(const SetGroupType& command, Out& out);
    void update_keys(const Reconfigure& command, Out& out);
    void purge(const PurgeSamples& command, Out& out);

  private:
    // False if the contract is unchanged, and nothing has to be saved.
    [[nodiscard]] bool apply_contract(Group& group, const GroupMeta& meta);
    void find_missing_keys(Group& group, Out& out);
    [[nodiscard]] bool takes_purge(const Group& group, const PurgeSamples& command) const;
    // Returns whether the purge concerns frames besides those in Evictor::pending().
    [[nodiscard]] bool account_purge(Group& group, const PurgeSamples& command, const Purge& purge);
    void save_purge(Group& group, const SamplesPurged& answer, bool put_away, Out& out);
    Result<GroupHandle> add_group(const GroupMeta& meta, Out& out);
    void answer_opened(const OpenGroup& command, const Group& group, Out& out) const;
};

}  // namespace durability::store
