// Changes what an open group retains: a new contract, a type that becomes known, or a purge.
#pragma once

#include "store/read/sample_reader.hpp"
#include "store/tables/evictor.hpp"
#include "store/tables/quota.hpp"
#include "store/tables/store_context.hpp"

namespace durability::store {

struct GroupEditorParts : StoreContext {
    Quota& quota_;
    CompactionQueue& queue_;
    Evictor& evictor_;
    SampleReader& reader_;
};

class GroupEditor : private GroupEditorParts {
  public:
    explicit GroupEditor(const GroupEditorParts& parts) : GroupEditorParts(parts) {}

    // False if the contract is unchanged, and nothing has to be saved.
    [[nodiscard]] bool apply_contract(Group& group, const GroupMeta& meta);
    void set_group_type(const SetGroupType& command, Out& out);
    void update_keys(const Reconfigure& command, Out& out);
    void purge(const PurgeSamples& command, Out& out);

  private:
    void find_missing_keys(Group& group, Out& out);
    void save_purge(Group& group, const SamplesPurged& answer, bool put_away, Out& out);
};

}  // namespace durability::store
