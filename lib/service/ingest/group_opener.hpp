// Opens groups in the store, changes their contracts, and retries what failed. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/ingest/loss_table.hpp"
#include "service/ingest/reader_table.hpp"
#include "service/rules/contract_resolver.hpp"

#include <cstdint>
#include <unordered_map>

namespace durability::service {

class GroupOpener {
  public:
    GroupOpener(Context& context, ReaderTable& readers, const LossTable& losses)
        : context_(context), readers_(readers), losses_(losses) {}

    // Does nothing for a group that is served, and reports when limits.served_groups is reached.
    void open(GroupMeta meta, ServedGroup::Origin origin, Now now);
    // The group of that key, opened with the writer's QoS if it is new. Null at the limit.
    [[nodiscard]] ServedGroup* open_for(const discovery::EndpointData& writer,
                                        const GroupKey& key,
                                        Now now);
    // That group as it would be opened.
    [[nodiscard]] ServedGroup unopened(const discovery::EndpointData& writer,
                                       const GroupKey& key) const;
    [[nodiscard]] bool has_idle_group() const;
    // Also moves the group to the storage that its metadata name.
    void change_contract(ServedGroup& group, const ResolvedContract& contract);
    // The group that is open from now on. Null: it was open before, or the store refused it.
    ServedGroup* on_group_opened(const store::GroupOpened& opened, Now now);
    // True: a group that the limit refused before can be opened now.
    [[nodiscard]] bool tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const { return retry_due_; }
    [[nodiscard]] bool is_full() const {
        return context_.groups.size() >= context_.config.limits.served_groups;
    }

    // Returns whether the daemon's own grant denies the group.
    bool report_denial(const GroupKey& key, Now now);
    void report_served(const ServedGroup& group, Now now);
    // Reports once that the writer announces another contract than the one in force.
    void report_conflict(const ServedGroup& group, SourceWriter& writer, Now now);

  private:
    void ask_store(ServedGroup& group, GroupMeta meta);
    void on_refused(ServedGroup& group, const Error& error, Now now);
    void report_mismatch(const GroupKey& key, const Guid& writer, Now now);

    Context& context_;
    ReaderTable& readers_;
    const LossTable& losses_;
    std::unordered_map<std::uint64_t, GroupKey> asked_;  // by ticket
    MonoTime retry_due_{MonoTime::max()};
};

}  // namespace durability::service
