// The groups of a store, by handle and by key, with their writers. A handle is not reused while the
// store is open, so a stale handle never names another group. Also owns each group's place on disk
// or in memory, and which groups have deferred file operations.
#pragma once

#include "store/api/reporter.hpp"
#include "store/tables/expired_samples.hpp"
#include "store/tables/id_set.hpp"
#include "store/tables/store_tables.hpp"

#include <boost/iterator/filter_iterator.hpp>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

namespace durability::store {

// Null if the group does not know the writer.
[[nodiscard]] SourceWriter* find_writer(Group& group, const Guid& guid);
[[nodiscard]] std::optional<WriterIndex> find_index(const Group& group, const Guid& guid);
// Whether all writers of the group are retired and have no samples.
[[nodiscard]] bool is_abandoned(const Group& group);
// Whether the group is abandoned and no operation on it is in progress.
[[nodiscard]] bool is_removable(const Group& group);
[[nodiscard]] tl::unexpected<Error> no_such_group(GroupHandle handle);
[[nodiscard]] inline History& history_of(Group& group, const SourceWriter& writer) {
    return *group.histories[writer.history];
}
// Whether a migration is copying the group's folder, which must not change meanwhile.
[[nodiscard]] inline bool is_being_copied(const Group& group) {
    return group.move_stage == MoveStage::copying || group.move_stage == MoveStage::deciding;
}
// The segments of all writers, writer by writer.
[[nodiscard]] std::vector<LogId> segments_of(const Group& group);
// The segments of the write buffer, likewise.
[[nodiscard]] std::vector<LogId> buffers_of(const Group& group);
// The limit at which the history rejects samples now; empty when there is none.
[[nodiscard]] std::string_view limit_reached(const Group& group, const History& history);
// Finds the writer, or adds it.
[[nodiscard]] WriterIndex obtain_writer(Group& group, const Guid& guid);
template <class Visit>
void visit_retained(const Group& group, Visit visit) {
    for (const auto& history : group.histories) {
        history->index.for_each([&](const auto& entry) { visit(entry, history->index); });
    }
}

class GroupTable {
  public:
    using Places = std::vector<std::unique_ptr<Group>>;  // null: removed
    struct IsPresent {
        bool operator()(const std::unique_ptr<Group>& group) const { return group != nullptr; }
    };
    // Over those that are there, in the order of their handles.
    using Iterator = boost::filter_iterator<IsPresent, Places::const_iterator>;
    [[nodiscard]] Iterator begin() const { return {places_.begin(), places_.end()}; }
    [[nodiscard]] Iterator end() const { return {places_.end(), places_.end()}; }

    // And is not about to go.
    [[nodiscard]] bool contains(GroupHandle handle) const {
        return handle < places_.size() && places_[handle] && !places_[handle]->is_leaving();
    }
    // It must be there.
    [[nodiscard]] const std::unique_ptr<Group>& operator[](GroupHandle handle) const {
        return places_[handle];
    }
    [[nodiscard]] Group* find(const GroupKey& key) const {
        const auto known = by_key_.find(key);
        return known == by_key_.end() ? nullptr : places_[known->second].get();
    }
    [[nodiscard]] std::vector<const Group*> of_topic(const std::string& topic) const {
        GroupKey first;
        first.topic = topic;
        std::vector<const Group*> groups;
        for (auto at = by_key_.lower_bound(first); at != by_key_.end() && at->first.topic == topic;
             ++at)
            groups.push_back(places_[at->second].get());
        return groups;
    }
    // The folder is that of a group.
    [[nodiscard]] bool is_taken(const std::string& folder) const {
        return folders_.contains(folder);
    }
    // Above every handle so far.
    [[nodiscard]] std::size_t end_of_handles() const { return places_.size(); }

    // Gives it its handle. None of its key is there.
    Group& add(std::unique_ptr<Group> group) {
        group->handle = static_cast<GroupHandle>(places_.size());
        by_key_.emplace(group->meta.key, group->handle);
        folders_.insert(group->folder);
        return *places_.emplace_back(std::move(group));
    }
    void remove(GroupHandle handle) {
        by_key_.erase(places_[handle]->meta.key);
        folders_.erase(places_[handle]->folder);
        places_[handle].reset();
        with_work_.erase(handle);
    }
    void set_place(Group& group, StorageKind place, std::string folder) {
        group.place_ = place;
        folders_.erase(group.folder);
        group.folder = std::move(folder);
        folders_.insert(group.folder);
    }
    // The group added last, of which nobody has heard: its handle is given out again.
    void take_back() {
        remove(places_.back()->handle);
        places_.pop_back();
    }

    void forget_writer(Group& group, WriterIndex index);
    [[nodiscard]] ExpiredSamples& expired() { return expired_; }
    void set_retired(SourceWriter& writer, bool retired) {
        if (writer.retired) --retired_writers_;
        writer.retired = retired;
        count_if_retired(writer);
    }
    // For a writer whose state was read from its segments.
    void count_if_retired(const SourceWriter& writer) {
        if (writer.retired) ++retired_writers_;
    }
    [[nodiscard]] std::uint64_t retired_writers() const { return retired_writers_; }
    void add_samples(const Group& group, std::uint64_t count) {
        total_samples_ += count;
        if (group.lacks_rule) samples_without_rule_ += count;
    }
    void remove_samples(const Group& group, std::uint64_t count) {
        total_samples_ -= count;
        if (group.lacks_rule) samples_without_rule_ -= count;
    }
    // For SegmentTable::set_lacks_rule().
    void set_lacks_rule(Group& group, bool lacks_rule);
    [[nodiscard]] std::uint64_t samples_without_rule() const { return samples_without_rule_; }
    [[nodiscard]] std::uint64_t total_samples() const { return total_samples_; }

    // Schedules the deferred file operations in Group::work, and returns them for additions.
    GroupWork& schedule_work(Group& group) {
        with_work_.insert(group.handle);
        return group.work;
    }
    [[nodiscard]] bool has_work(const Group& group) const {
        return with_work_.contains(group.handle);
    }
    // A copy, so that the caller may take or schedule work while it iterates.
    [[nodiscard]] std::vector<GroupHandle> with_work() const { return with_work_.order(); }
    [[nodiscard]] GroupWork take_work(Group& group) {
        with_work_.erase(group.handle);
        return std::exchange(group.work, {});
    }
    // Schedules failed work again, ahead of the group's newer work.
    void restore_work(Group& group, const GroupWork& work);

    void note_possibly_empty(GroupHandle handle) { possibly_empty_.insert(handle); }
    void report_empty(Out& out);
    void check_invariants() const;

  private:
    Places places_;
    std::map<GroupKey, GroupHandle> by_key_;
    std::unordered_set<std::string> folders_;
    IdSet with_work_;
    ExpiredSamples expired_;
    std::set<GroupHandle> possibly_empty_;
    std::uint64_t total_samples_{0};
    std::uint64_t samples_without_rule_{0};
    std::uint64_t retired_writers_{0};
};

}  // namespace durability::store
