// The publishers of all stored samples: who and where they are, and how they ended. Keeps their
// records in the store, and purges the samples of those that have a successor. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/ros/succession.hpp"
#include "service/rules/topic_kind.hpp"

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace durability::service {

class PublisherTable {
  public:
    // `is_first_of_boot`: everything in the store is from an earlier boot.
    PublisherTable(Context& context, bool is_first_of_boot)
        : context_(context), is_first_of_boot_(is_first_of_boot) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record);
    void on_group_opened(const ServedGroup& group);
    // A run that could not see Publisher::is_imported, as after a rollback, may have recorded
    // further samples. Those end it.
    void check_imports(const store::OpenedGroup& stored);
    // Names the topics that the fleet delivers; see Publisher::is_displaced.
    void set_delivered(std::function<bool(const std::string&)> is_delivered) {
        is_delivered_ = std::move(is_delivered);
    }
    [[nodiscard]] bool is_delivered(const std::string& topic) const {
        return is_delivered_ && is_delivered_(topic);
    }

    // A writer was discovered, or has answered. `seen` has its location and names. Only a writer
    // with stored samples is remembered.
    void on_alive(const ServedGroup& group, const SourceWriter& writer, const Publisher& seen);
    // Before the first sample of the writer in this run.
    void on_first_write(ServedGroup& group,
                        const SourceWriter& writer,
                        const Publisher& seen,
                        MonoTime now);
    // A router or a daemon at `sender` delivers samples of `source`.
    void on_copy(ServedGroup& group,
                 const Guid& source,
                 const discovery::Location& sender,
                 bool is_daemon,
                 MonoTime now);
    // The put has stored the publisher's record itself. `written`: when its commit began, because
    // samples that arrive during the commit are newer.
    void on_put(const Guid& source, const Publisher& publisher, MonoTime written);
    // The next settle() compares the source with all publishers of the topic.
    void look_for_successor(const std::string& topic, const Guid& source);
    // See Publisher::is_imported. False: the source's samples reach all local readers anyway.
    bool on_imported(const Guid& source, Arrival through);
    // Takes `count` values of WriteOrder::received, and returns the one before them.
    [[nodiscard]] std::uint64_t reserve_frame_order(std::uint64_t count);
    void on_sample(ServedGroup& group, const SampleMeta& meta, ByteView payload);
    // Sets ServedGroup::lacks_frames for the groups of the key's topic.
    void check_frames(const GroupKey& key);
    void on_end(const ServedGroup& group,
                const Guid& source,
                Publisher::End end,
                MonoTime last_heard);
    // A participant that was last heard before `until` may have said a goodbye that went unheard.
    void on_deaf(MonoTime until) { deaf_until_ = until; }
    // The source has answered a probe.
    void on_answered(const ServedGroup& group, const Guid& source);
    void end_cover(const Guid& source, Publisher::CoverEnd reason);
    void on_launch_ended(const GuidPrefix& participant);
    // The participant's launch has answered or is over, which changes what is served.
    void on_launch_changed(const GuidPrefix& participant);
    // What the arrival of the source's samples shows.
    void on_clock(const Guid& source, WriterClock clock);
    // The source was deleted with autodispose; `last` is its last number.
    void on_autodisposed(const Guid& source, SequenceNumber last);
    // The source has begun its sequence numbers anew; `last` is the last arrival before that.
    void on_restarted(const Guid& source, Arrival last);
    // A writer at `location`, whose samples were not recorded, has left the topic.
    void on_unrecorded_writer(const std::string& topic, const discovery::Location& location);
    void start_hold(const Guid& source, MonoTime now);
    // The group's samples of an earlier boot no longer wait for a publisher.
    void end_holds(const ServedGroup& group);
    // The same, if all that is stored is a map that a put has brought.
    void release_imported_map(const ServedGroup& group, const store::OpenedGroup& stored);

    // The caller purges the source's samples, which must not uncover older ones of other sources.
    void give_up(ServedGroup& group, const Guid& source);
    // Purges the samples of an ended source. It stays known until the store has done so, because
    // samples without a publisher would pass for local ones.
    void purge(const ServedGroup& group, const Guid& source);
    void on_purged(const store::SamplesPurged& answer);
    // The store has no sample of these writers any more.
    void forget(const Guid& source);
    void forget_all_but(const std::set<Guid>& sources);

    struct Changes {
        std::set<std::string> topics;  // whose publishers have changed
        std::vector<Guid> probes;      // writers whose end may have gone unnoticed
    };
    // Purges what has a successor. To be called when the store has the successors' samples.
    [[nodiscard]] Changes settle();
    [[nodiscard]] bool is_unsettled() const { return !changed_topics_.empty(); }

    [[nodiscard]] std::vector<Guid> sources_of(const GuidPrefix& participant) const;
    [[nodiscard]] bool has_samples_of(const GuidPrefix& participant) const;
    // Whether the source's node has started again and published since `last_heard`, although the
    // source's lease may last. min(): the source was not heard in this run.
    [[nodiscard]] bool has_successor(const ServedGroup& group,
                                     const Guid& source,
                                     MonoTime last_heard) const;
    // A default Publisher for an unknown source.
    [[nodiscard]] const Publisher& of(const Guid& source) const {
        return life_of(source).publisher;
    }
    [[nodiscard]] const PublisherLife& life_of(const Guid& source) const;
    // The publishers of all groups with that topic, type and partitions.
    [[nodiscard]] std::vector<const PublisherLife*> lives_on(const GroupKey& key) const;

  private:
    template <class Change>
    void update(const Guid& source, const Change& change);
    void restore(const Guid& source, Publisher stored, bool is_of_earlier_boot);
    void settle(ServedGroup& group, std::vector<Guid>& probes);
    void settle_map(ServedGroup& group, std::vector<Guid>& probes);
    // Makes a version of each replaced map, and purges it. `others` has all sources of the map.
    void replace_maps(ServedGroup& group, std::vector<Guid> replaced, std::set<Guid> others);
    // The sources whose maps can take the place of those in `group`.
    [[nodiscard]] std::set<Guid> map_sources(const ServedGroup& group) const;
    [[nodiscard]] std::vector<const PublisherLife*> lives_of(const std::set<Guid>& sources) const;
    void purge_succeeded(ServedGroup& group, const Guid& source);
    // Whether confined readers would be left without a state that the fleet has delivered.
    [[nodiscard]] bool stays_for_confined(const ServedGroup& group,
                                          const PublisherLife& life) const;
    void clone_for_confined(ServedGroup& group, const Guid& source);
    void end_import(const Guid& source);
    // Leaves the records. Nothing: the source is unknown.
    std::optional<PublisherLife> remove(const Guid& source);
    void erase_records(const Guid& source, const Publisher& removed);
    void pass_frames_on(const ServedGroup& group, const PublisherLife& purged);
    void record_frames(const ServedGroup& group);
    void note_namesake(const ServedGroup& group, const SourceWriter& writer, const Publisher& seen);
    // Has the store keep the state that these publishers left.
    void save_versions(const ServedGroup& group, const std::vector<Guid>& outdated);
    void end_cover_of_replaced(const ServedGroup& group);
    void purge_uncovered_maps(ServedGroup& group);

    Context& context_;
    bool is_first_of_boot_;
    bool has_lost_records_{false};          // see store::records_lost_key
    std::map<Guid, PublisherLife> lives_;   // by source writer
    std::set<std::string> changed_topics_;  // both since the last settle()
    std::set<Guid> changed_sources_;
    std::vector<Guid> probes_;
    std::set<Guid> purging_;  // see purge()
    // Removed publishers whose purge is not answered yet. They keep their records until then.
    std::map<Guid, PublisherLife> succeeded_;
    std::function<bool(const std::string&)> is_delivered_;
    MonoTime deaf_until_{MonoTime::min()};
    std::uint64_t last_received_{0};  // the greatest WriteOrder::received of any frame
    std::uint64_t last_order_{0};     // see PublisherLife::end_order
    // Forgotten sources on other hosts whose clocks were synchronized, oldest first. After an
    // outage one may return with delayed samples, which only its clock can order.
    static constexpr std::size_t most_synchronized = 1'024;
    std::deque<Guid> synchronized_;
};

}  // namespace durability::service
