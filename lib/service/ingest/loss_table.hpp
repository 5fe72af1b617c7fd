// What each group lacks of the samples that its writers asked to keep: the cause, the cure, and
// until when that matters. Keeps its records in the store, and reports TopicIncomplete. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/rules/contract_resolver.hpp"

#include <cstdint>
#include <map>
#include <string>

namespace durability::service {

struct Loss {
    // The numbers are stored.
    enum class Cause : std::uint8_t {
        evicted = 0,
        rejected = 1,
        before_match = 2,    // the writer keeps nothing for readers that it has not matched
        short_history = 3,   // the writer dropped samples before the daemon had them
        writer_ended = 4,    // with samples that the daemon had not received
        never_matched = 5,   // as before_match, and the writer ended: the count is not known
        incomplete_set = 6,  // a coherent set
    };
    Cause cause{Cause::evicted};
    std::uint64_t samples{0};
    std::string limit{};  // that evicted or rejected
    Guid writer{};        // for the other causes
    // So many more values replace all that is missing. 0: no value does.
    std::uint64_t replaced_after{0};

    [[nodiscard]] bool is_by_limit() const { return cause <= Cause::rejected; }
};
[[nodiscard]] ServeReason explain(const Loss& loss);

class LossTable {
  public:
    explicit LossTable(Context& context) : context_(context) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record);

    // Ignores groups for which no durability is requested. `later`: so many samples of the writer
    // follow the lost ones.
    void add(const ServedGroup& group, Loss loss, std::uint64_t later, Now now);
    // The writer has delivered a value; with `is_first`, its first since the match.
    void on_value(const ServedGroup& group, const Guid& writer, bool is_first) {
        if (!losses_.empty()) count_value(group, writer, is_first);
    }
    // The operator has changed the group's contract. A higher limit is the cure for a loss at it.
    void on_contract_changed(const GroupMeta& before, const Contract& contract);
    // The group was purged or replaced.
    void clear(const GroupKey& key);
    // The empty group is removed. Its loss is still reported, until the daemon stops.
    void on_group_removed(const GroupKey& key);

    // Null: the group lacks nothing.
    [[nodiscard]] const Loss* find(const GroupKey& key) const;
    [[nodiscard]] const std::map<GroupKey, Loss>& all() const { return losses_; }

  private:
    void count_value(const ServedGroup& group, const Guid& writer, bool is_first);
    void save(const GroupKey& key, const Loss& loss);

    Context& context_;
    std::map<GroupKey, Loss> losses_;
};

}  // namespace durability::service
