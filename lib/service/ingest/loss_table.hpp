// What each group lacks of the samples that its writers asked to keep. A loss stays until nothing
// can be missing, or the operator dismisses it. Keeps its records in the store, and reports
// TopicIncomplete and SampleLost. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/core/source_table.hpp"
#include "service/ingest/loss.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace durability::service {

class LossTable {
  public:
    LossTable(Context& context, const SourceTable& sources)
        : context_(context), sources_(sources) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record);
    // A reboot has emptied the groups in memory, and would have taken their lost samples too.
    void on_reboot(const std::vector<store::OpenedGroup>& stored);
    // The last sample of each loss that was noticed beside an unread file; see OpenGroup::sought.
    [[nodiscard]] std::vector<SampleId> unconfirmed(const GroupKey& key) const;
    // Takes the samples that the store has found out of these losses.
    void on_found(const store::OpenedGroup& stored);
    // Fills ServedGroup::missed from the losses that their writers have not replaced, also those of
    // the topic's groups that are gone.
    void restore_missed(ServedGroup& group, const store::OpenedGroup& stored, Now now) const;
    // At a stop: saves the details that change too often to be saved each time.
    void save_details();

    // Both ignore groups for which no durability is requested. `later`: so many values are known
    // to follow the lost ones.
    void add(const ServedGroup& group,
             const SourceWriter& writer,
             Loss loss,
             std::uint64_t later,
             Now now);
    void add(const ServedGroup& group, const store::SamplesDropped& dropped, Now now);
    // Another daemon has sent the group's history, which lacks these samples.
    void add_inherited(const ServedGroup& group, Loss loss, Now now);
    // Another daemon has recorded each source up to that number without a loss, and has sent all
    // that the group would retain of it. Of the earlier list, only the discovered writers stay.
    void on_recorded_by_peer(const ServedGroup& group, std::map<Guid, SequenceNumber> sources);
    // Raises SampleLost, after the fetch if other daemons may still fill the recorded loss.
    void report_lost(const ServedGroup& group,
                     const SourceWriter& writer,
                     SequenceRange lost,
                     Now now);

    // The writer has sent this sample. True: on_stored() must hear of it.
    [[nodiscard]] bool on_received(const ServedGroup& group, const SampleId& id) {
        return !groups_.empty() && follow_writer(group, id);
    }
    // The writer will not deliver these samples any more.
    void on_abandoned(const ServedGroup& group, const Guid& source, SequenceNumber from = {});
    void on_stored(const store::SamplesStored& stored);
    // Ends the losses whose samples would have expired.
    void expire(MonoTime now);
    void end_if(const GroupKey& key, const std::function<bool(Loss&)>& has_ended);
    // Reports the losses that other daemons could not fill.
    void report_unfilled(Now now);
    // The group was purged or replaced.
    void clear(const GroupKey& key);
    // The operator accepts the topic's losses. Returns how many groups had any.
    std::uint64_t dismiss(const std::string& topic);
    // The same on another member's word: for the losses before that time, and those up to the last
    // sample of one of `sources`, also if they are noticed later in this run.
    void dismiss_earlier(const std::string& topic,
                         WallTime time,
                         const store::LastSamples& sources);
    // The empty group is removed. Its loss is still reported, unless there are too many.
    void on_group_removed(const GroupKey& key);

    // The recorded loss of that sample, which a writer skips again for each run of the daemon.
    [[nodiscard]] const Loss* find(const GroupKey& key, const SampleId& last) const;
    // Whether the sample is no loss if its writer skips it; see on_recorded_by_peer().
    [[nodiscard]] bool is_recorded_by_peer(const GroupKey& key, const SampleId& id) const;
    // Whether any of the group's lost samples may be of the source.
    [[nodiscard]] bool concerns(const GroupKey& key, const Guid& source) const;
    [[nodiscard]] std::vector<const Loss*> of_topic(const std::string& topic) const;
    // The latest loss. Null: the group lacks nothing.
    [[nodiscard]] const Loss* find(const GroupKey& key) const;
    [[nodiscard]] std::vector<std::pair<const GroupKey&, const Loss&>> all() const;

  private:
    struct Entry {
        LossRecord record;
        bool has_saved_keys{false};  // which a further loss makes wrong
    };
    struct LostSamples {
        Guid writer;
        SequenceRange span;
        std::int64_t count{0};  // not all numbers of `span` need be lost

        [[nodiscard]] Event event(const std::string& topic) const;
    };
    struct Unreported {
        MonoTime since;
        std::map<Guid, LostSamples> lost_samples{};  // by source
    };
    void add_missed(ServedGroup& group, const Loss& loss, Now now) const;
    [[nodiscard]] bool is_dismissed(const Loss& loss) const;
    void insert(const ServedGroup& group, Loss loss, Now now);
    // See LossRecord::counted.
    [[nodiscard]] SequenceNumber last_before_match(const GroupKey& key, const Guid& source) const;
    [[nodiscard]] bool follow_writer(const ServedGroup& group, const SampleId& id);
    // True: the sample has replaced the last of what is missing.
    [[nodiscard]] bool count(const ServedGroup& group,
                             const store::SamplesStored::Sample& sample,
                             Loss& loss) const;
    void report(const Loss& loss, Now now);
    void save(Entry& entry, bool with_keys = false);

    Context& context_;
    const SourceTable& sources_;
    std::map<GroupKey, Entry> groups_;
    std::map<GroupKey, Unreported> unreported_;  // the groups whose report waits for a fetch
    std::map<GroupKey, std::map<Guid, SequenceNumber>> recorded_by_peer_;
    std::map<Guid, SequenceNumber> dismissed_;  // see dismiss_earlier()
    MonoTime expiry_due_{MonoTime::min()};
};

}  // namespace durability::service
