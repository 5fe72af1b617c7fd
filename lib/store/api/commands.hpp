// What the service asks of the store, and what the store answers. Values only: they cross from the
// loop to the store thread and back. Nothing here touches a file.
//
// Order: commands are carried out in the order they were submitted. Completions come in the order
// of their commands, except Committed, which follows its Append as soon as the sync policy is
// satisfied.
#pragma once

#include "durability/config.hpp"
#include "durability/error.hpp"
#include "durability/event.hpp"
#include "model/group.hpp"
#include "model/history_order.hpp"
#include "model/sample.hpp"
#include "model/source_numbers.hpp"
#include "model/topic_history.hpp"
#include "model/transfer.hpp"
#include "store/api/key_finder.hpp"
#include "store/api/record_schema.hpp"
#include "store/api/replaced_instances.hpp"
#include "store/api/store_status.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace durability::store {

inline constexpr Arrival max_arrival = std::numeric_limits<Arrival>::max();

// Samples of any groups, in the order in which they count as arrived. Payload bytes live in the
// batch's own chunks, whose addresses do not change when the batch is moved.
class AppendBatch {
  public:
    enum class Kind : std::uint8_t {
        sample,
        mark,   // nothing to store, the mark alone moves
        begin,  // made by begin_again()
    };
    struct Entry {
        Kind kind{Kind::sample};
        GroupHandle group{0};
        // Who delivered it to us and under which number: what the commit mark is about. Differs
        // from meta.id for a sample that carries PID_ORIGINAL_WRITER_INFO.
        Guid transport_writer;
        SequenceNumber transport_number;
        SampleMeta meta;
        WallTime received{};
        ByteView payload;        // with its 4-octet encapsulation header; empty for none
        bool comes_once{false};  // its writer repeats nothing
        // Of another daemon: what is older than what is here of the instance would end above it.
        bool must_be_newest{false};
        bool reports_win{false};      // see SamplesWon
        bool reports_storage{false};  // see SamplesStored
        bool is_moved{false};         // from another group, so it is exempt from the quota
        // So many entries from this one on were joined; 0 for one that stands alone, and for those
        // behind the first.
        std::uint32_t joined{0};
        // Of a sample that arrives late: how far its writer's clock may be from the daemon's. A
        // value that was written later still outdates it. infinite_duration: arrival order counts.
        Duration clock_error{infinite_duration};
        // Of a backlog from an unverified clock: the other writers whose values outdate it by a
        // later timestamp, each from the given number on.
        std::span<const SampleId> rivals{};
        std::optional<std::int32_t> strength{};  // of a copy's writer, if the other daemon has said
        // Owns a large payload. The store may take the bytes, and `payload` is invalid afterwards.
        Buffer* owner{nullptr};

        // When a reader that was there all the time got the sample, as far as that is known.
        [[nodiscard]] WallTime published() const {
            return clock_error == infinite_duration ? received
                                                    : to_wall_time(meta.source_timestamp);
        }
    };

    AppendBatch() = default;
    // A batch moved from is empty and may be filled again.
    AppendBatch(AppendBatch&& other) noexcept { *this = std::move(other); }
    AppendBatch& operator=(AppendBatch&& other) noexcept;
    AppendBatch(const AppendBatch&) = delete;
    AppendBatch& operator=(const AppendBatch&) = delete;
    ~AppendBatch() = default;

    // Copies borrowed payload bytes, adopts owned ones.
    void add(GroupHandle group,
             const Guid& transport_writer,
             SequenceNumber transport_number,
             const SampleMeta& meta,
             WallTime received,
             Payload payload,
             bool comes_once = false);
    // The sample added last is from another daemon: it is not stored above a newer value of its
    // writer or of its KEEP_LAST history.
    void keep_if_newest(std::optional<std::int32_t> strength = {}) {
        entries_.back().must_be_newest = true;
        entries_.back().strength = strength;
    }
    // Sets Entry::reports_win of the sample added last.
    void report_win() { entries_.back().reports_win = true; }
    void report_storage() { entries_.back().reports_storage = true; }
    void mark_as_moved() { entries_.back().is_moved = true; }
    // Sets Entry::clock_error of the sample added last.
    void trust_timestamp(Duration error) { entries_.back().clock_error = error; }
    // Sets Entry::rivals of the sample added last.
    void rank_with(std::vector<SampleId> rivals);
    // A number of that writer that needs no storing (a duplicate, a gap): only its mark moves, in
    // order. For a run of numbers give the last one.
    void mark(GroupHandle group, const Guid& transport_writer, SequenceNumber transport_number);
    // The writer was told of in WriterRoom. What is added from here on is what it sends once more,
    // or it sends no more.
    void begin_again(GroupHandle group, const Guid& transport_writer);
    // The `count` samples added last, all of one source writer and group, are a coherent set: all
    // of them are stored, or none (but for duplicates of what is).
    void join(std::size_t count);
    // Moves the entries of a later batch behind these.
    void extend(AppendBatch later);

    // Payload bytes plus a fixed amount for each entry: the weight for a bounded queue.
    [[nodiscard]] std::size_t bytes() const { return bytes_; }
    [[nodiscard]] bool empty() const { return entries_.empty(); }
    [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }

  private:
    ByteView copy(ByteView bytes);

    std::vector<Entry> entries_;
    std::vector<std::vector<SampleId>> rivals_;
    std::vector<std::unique_ptr<std::uint8_t[]>> chunks_;
    std::vector<std::unique_ptr<Buffer>> adopted_;
    std::size_t chunk_free_{0};
    std::uint8_t* chunk_next_{nullptr};
    std::size_t bytes_{0};
};

// A larger value is refused.
inline constexpr std::size_t max_record_value = 1'000'000;

// Creates or re-opens a group. Nothing of it is on disk before its first sample. An error says why
// it cannot be had; a later OpenGroup tries again. Which contract is then in force: the one given,
// unless takes_effect() says that the stored one stays. A smaller one trims at once. To another
// storage the group goes as it is, as soon as there is room (Migration): the answer does not wait
// for that. Its QoS stays as stored.
struct OpenGroup {
    std::uint64_t ticket{0};
    GroupMeta meta;
    // Samples of a KEEP_LAST group on disk are committed in the memory folder, and go to the disk
    // at most this often (WriteBuffer). Zero: each sample goes there.
    Duration flush{};
    // How many unpinned versions of the topic are kept. Empty: the setting stays as it is.
    std::optional<std::uint64_t> versions{};
    std::vector<SampleId> sought{};  // see OpenedGroup::found
    bool lacks_rule{false};          // it shares the quota of such groups; see Quota
};
// The service needs the group no more (see EmptyGroups). When nothing has come to it meanwhile it
// goes, and its folder with it; an OpenGroup behind this begins anew. Else the answer is GroupKept.
struct RemoveGroup {
    GroupKey key;
};
// The group's type is known now: kept with its metadata. Samples whose key was not known so far
// find their instances, and what these retain beyond the contract goes.
struct SetGroupType {
    GroupHandle group{0};
    Buffer type_information;
    std::vector<Buffer> type_objects;
    MessageDefinition definition{};  // empty: the stored one stays
};
struct Append {
    AppendBatch batch;
};
// The retained samples with from <= arrival <= to, in arrival order, at most max_entries of them.
struct ListSamples {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    Arrival from{0};
    Arrival to{max_arrival};
    std::size_t max_entries{std::numeric_limits<std::size_t>::max()};
    WallTime now{};  // for ListedSample::is_expired
    // Up to this many samples may share an entry: see ListedSample::run.
    std::uint32_t max_run{1};
    bool lists_numbers{false};  // see SamplesListed::numbers
};
// Payloads of the given samples, or of the first of them: as many as fit into max_octets, but one
// at least.
struct ReadSamples {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    std::vector<Arrival> arrivals;  // ascending
    std::size_t max_octets{std::numeric_limits<std::size_t>::max()};
    std::optional<WallTime> now{};  // set: a sample whose LIFESPAN is over counts as not retained
    // A large sample may be answered alone, and after later commands that are no reads of the
    // group.
    bool in_slices{false};
};
// The writer is gone (disposed, or its lease ran out): its history is kept for the contract's
// cleanup_delay. WriterRetired is reported when the expiry marker is on disk.
struct WriterGone {
    GroupHandle group{0};
    Guid source_writer;
    WallTime now{};
    // Set: the writer was deleted with autodispose, and this was its last number. Its instances
    // are disposed under the numbers that follow.
    std::optional<SequenceNumber> disposes_after{};
    // For the event WriterRetired: the writer's node, and how it ended. Empty: not known.
    std::string node{};
    std::string_view end{};
    bool is_final{false};  // the writer has exited or died, and has no persistence GUID
    // The writer belongs to another group now. This one drops its samples at once, without an
    // event, and answers with WriterForgotten if it has stored any.
    bool has_moved{false};
    // With `disposes_after`: the samples of a live source up to that arrival are from a run whose
    // database is lost, and so keep no instance alive.
    std::map<Guid, Arrival> earlier_runs{};
};
using durability::WriterQos;
// Somebody is there who sends samples of that writer: what is kept of it has no date any more.
// Answered with WriterResumed: only the store knows which of its numbers need not be asked for.
struct ResumeWriter {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    Guid source_writer;
    // In force for the samples that follow. Empty: the stored QoS stays, or else the group's holds.
    std::optional<WriterQos> qos{};
    bool wants_newest{false};    // the answer has WriterResumed::newest
    Arrival restarted_after{0};  // see Publisher::restarted_after
    // The last sample may be another daemon's copy from a later run than the samples before it.
    bool has_copies{false};
    bool wants_value{false};  // the answer has WriterResumed::value
};
// The writer counts from the beginning again under the same GUID (an incarnation of its own): what
// it sends from now on is newer than everything stored and not a duplicate of it. Nothing that it
// delivered before is named in a Committed any more.
struct WriterRestarted {
    GroupHandle group{0};
    Guid source_writer;
    Guid transport_writer;
};
// What the service knows about the writers of a group with EXCLUSIVE ownership.
struct UpdateOwners {
    struct Lapse {
        Guid source_writer;
        WallTime noticed{};     // the writer's later samples claim their instances anew
        Duration lease{};       // after its last sample; zero: its claims ended before this run
        WallTime seen_alive{};  // its claims have lasted until then at least
    };
    GroupHandle group{0};
    // A sample waits, unacknowledged, until each of these writers has delivered a later one or is
    // no longer awaited. Samples that have waited are judged in the order of their publication.
    std::set<Guid> awaited{};
    std::vector<Lapse> lapses{};  // the writers that have lost their liveliness
};
// Sets the value for (kind, key). With `sync` it is on disk before RecordSaved, else soon after. An
// error says that it is not, or not yet: the value is set all the same, unless it was refused
// (invalid_argument).
struct SaveRecord {
    std::uint64_t ticket{0};
    RecordKind kind{RecordKind::identity};
    Buffer key;
    Buffer value;
    bool sync{false};
};
// Answered with RecordSaved when all records that were set before are on disk.
struct SyncRecords {
    std::uint64_t ticket{0};
};

struct EraseRecord {
    RecordKind kind{RecordKind::identity};
    Buffer key;
};
// Purges retired writers, ended instances and samples whose time is over, and starts compactions
// that are due. `mono` lets the store tell a step of the wall clock from the passing of time; a
// caller that never sets it has dates compared with `now` alone.
struct Sweep {
    WallTime now{};
    MonoTime mono{};
    bool is_synchronized{true};  // a time service vouches for `now`
};
// By source, the greatest number and source timestamp of some samples.
struct LastSample {
    SequenceNumber number{};
    Timestamp written{};
    friend bool operator==(const LastSample&, const LastSample&) = default;
};
using LastSamples = std::map<Guid, LastSample>;
void raise_to(LastSample& last, const LastSample& other);
// Limits a purge that another daemon has passed on to the samples that existed when it was made.
struct PurgeBound {
    // Those that were received before this time, and up to this arrival.
    WallTime received_before{};
    Arrival through{0};
    LastSamples removed{};          // and those that the other daemon has removed
    bool only_their_groups{false};  // a group without a source of `removed` is left alone
};
// On an operator's word: takes samples out of what is retained, of one writer, of one instance, of
// both at once (only samples that are of both), or all. Their numbers stay known, so writers that
// live are not asked for them again. Answered when a power cut cannot bring them back any more.
struct PurgeSamples {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    std::optional<Guid> source_writer;
    std::optional<KeyHash> instance;  // all of that hash
    // What publishers that are there hold themselves stays: by source, from that number on.
    std::map<Guid, SequenceNumber> latched{};
    bool dry_run{false};  // nothing is taken out
    std::optional<PurgeBound> bound{};
};
// Every other member has the group's disposes up to that arrival, so these may expire.
struct ReleaseDisposes {
    GroupHandle group{0};
    Arrival through{0};
};
// On an operator's word: rewrites every log of the group that holds frames which are no longer
// retained, however few. Answered at once; the work is done in slices (GroupStatus::compacting).
struct CompactGroup {
    std::uint64_t ticket{0};
    GroupHandle group{0};
};
// Instances of which something is retained, in no particular order; at most max_instances of them.
struct ListInstances {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    std::size_t max_instances{std::numeric_limits<std::size_t>::max()};
    // With a payload that holds the key, where one is retained and not above this size.
    std::size_t max_payload{0};
};
// Whether a reader that has got the samples of `readable` has the topic's whole history
// (semantics.md, section 7e). It cannot take those of the other groups.
struct CheckHistory {
    std::uint64_t ticket{0};
    std::vector<GroupKey> readable{};
    std::vector<GroupKey> other_qos{};
    std::vector<GroupKey> other_type{};
    bool seeks_values{false};  // otherwise HistoryChecked::has_values is false
};
struct QueryStatus {
    std::uint64_t ticket{0};
    bool totals_only{false};            // no groups: costs nothing, however many there are
    std::vector<std::string> topics{};  // whose groups are listed; empty: all
};
// For participants that begin: what those before them have left here. Everything that was submitted
// before is in the answer.
struct QueryInventory {};
// The configuration was reloaded: these hold from now on. What a limit that is smaller now would
// not have let in stays. Contracts come with OpenGroup.
struct Reconfigure {
    Limits limits;
    KeyFinders key_finders;
    // Groups whose keys may be found where they were not: their samples find their instances.
    std::vector<GroupKey> keys_changed;
    bool has_members{false};  // see StoreOptions
};
// Nothing of a group expires while its samples are withheld from readers.
struct WithholdGroup {
    GroupKey key;
    bool is_withheld{true};
};

// The revisions of all topics.
struct ListTopics {
    std::uint64_t ticket{0};
    Authors authors{Authors::all};
};
class ContentStream;
// Without a snapshot, takes one and answers with its encoded description. With it, answers with the
// next piece of its encoded samples. One command at a time may use a snapshot.
struct ReadContent {
    std::uint64_t ticket{0};
    std::string topic;
    std::shared_ptr<ContentStream> snapshot;
    std::uint64_t version{0};       // 0: the current state
    Authors authors{Authors::all};  // of the current state
};
// A put replaces the samples of a topic, in all its groups. It ends with the first error, with the
// answer to CommitPut, or with AbortPut; only a commit changes anything.
struct BeginPut {
    std::uint64_t id{0};
    TopicDescription description;  // with this store's contracts, and GUIDs of put_writer.hpp
    PutMode mode{PutMode::replace};
    bool dry_run{false};
    // Whether a payload may be sent to the group's readers. Pure; may be empty.
    std::function<bool(const GroupKey&, ByteView)> is_readable{};
    WallTime now{};
    // The put fails if the state that it replaces should become a version, and cannot.
    bool needs_version{true};
    std::optional<Duration> stood{};  // of a pin
};
struct PutSamples {
    std::uint64_t ticket{0};
    std::uint64_t id{0};
    Buffer piece;  // of the encoded samples; it may end anywhere
};
// Answered when a power cut cannot undo the put any more.
struct CommitPut {
    std::uint64_t ticket{0};
    std::uint64_t id{0};
    std::set<Guid> live{};          // source writers whose samples stay
    std::vector<Record> records{};  // saved before the put takes effect, if it does
    bool has_live_frames{false};    // a live writer has published a frame of the put
    // The topic consists of frames or of parts, so a live writer's value outdates only the put's
    // writers in `outdated`.
    bool has_parts{false};
    std::set<Guid> outdated{};
};
struct AbortPut {
    std::uint64_t id{0};
};

// Publishers that began after `source` ended have written on its topic. The state that `source`
// left becomes a version, unless one has it already, or the successors have repeated its values.
struct SaveVersion {
    GroupHandle group{0};
    Guid source;
    std::set<Guid> successors;
    bool has_one_value{false};  // any newer sample outdates the older ones
};
// Stores the retained samples of `source` again, as those of the ended writer `clone`, so that the
// next ones of `source` do not evict them. If that cannot be done, the answer is WriterForgotten.
struct CloneWriter {
    GroupHandle group{0};
    Guid source;
    Guid clone;
};
// Appends the retained samples of `source` in the group `from` to the group `to`, as a backlog of
// that writer, and answers with WriterCopied. Samples that `to` has passed already are left out.
struct CopyWriter {
    GroupHandle from{0};
    GroupHandle to{0};
    Guid source;
    Arrival restarted_after{0};  // see Publisher::restarted_after
    // Set: the writer is matched, with this QoS. Empty: it has ended or is absent, and keeps its
    // QoS.
    std::optional<WriterQos> qos{};
};
// An operator's request about a topic's versions. It waits for versions that are being saved, and
// a change is answered when a power cut cannot undo it.
struct AskVersions {
    enum class Action : std::uint8_t {
        list,
        pin,    // `number`, or else the current state
        unpin,  // `number`, or else all
        purge   // those with a sample of `writer` and of `instance`, where these are set
    };
    std::uint64_t ticket{0};
    std::string topic;
    Action action{Action::list};
    std::uint64_t number{0};
    std::optional<Guid> writer{};
    std::optional<KeyHash> instance{};
    bool dry_run{false};  // of a purge
    bool purges_pins{false};
    WallTime written_before{WallTime::max()};  // a purge leaves versions with a later sample
    WallTime now{};  // a pin of the current state notes for how long that has stood
};
using Command = std::variant<OpenGroup,
                             RemoveGroup,
                             SetGroupType,
                             Append,
                             ListSamples,
                             ReadSamples,
                             WriterGone,
                             ResumeWriter,
                             WriterRestarted,
                             UpdateOwners,
                             SaveRecord,
                             SyncRecords,
                             EraseRecord,
                             Sweep,
                             PurgeSamples,
                             CompactGroup,
                             ListInstances,
                             Reconfigure,
                             QueryStatus,
                             QueryInventory,
                             WithholdGroup,
                             ListTopics,
                             ReadContent,
                             BeginPut,
                             PutSamples,
                             CommitPut,
                             AbortPut,
                             SaveVersion,
                             CloneWriter,
                             CopyWriter,
                             AskVersions,
                             CheckHistory,
                             ReleaseDisposes>;

struct KnownWriter {
    Guid source_writer;
    // Every number up to here that the store was ever given is safe under the sync policy: it is
    // stored, or once was, or was refused and reported. 0: the store has nothing of that writer, or
    // not any more. Nothing above it may be acknowledged.
    SequenceNumber last_safe;
    bool retired{false};
    // The greatest number that was an unregister: some writers drop it with its instance.
    SequenceNumber last_unregister{};
    Arrival newest_value{0};  // set in an OpenedGroup; 0: it has none
    // The writer's sample behind this one was written later under a lower number.
    Arrival restarted_after{0};
    // The last sample's arrival and source timestamp.
    Arrival last_arrival{0};
    Timestamp last_written{invalid_timestamp};
    std::uint64_t retained{0};  // samples
};
struct OpenedGroup {
    GroupHandle handle{0};
    GroupMeta meta;  // as in force
    std::vector<KnownWriter> writers;
    bool has_unread_files{false};  // which may hold samples of further writers
    // For each of OpenGroup::sought: its writer's greatest retained number that is not above it.
    std::map<SampleId, SequenceNumber> found{};
};
struct GroupOpened {
    std::uint64_t ticket{0};
    Result<OpenedGroup> result;
    Arrival last_arrival{0};  // of the whole store, so far
};
// Found by a sweep: of these groups nothing is retained, and all their writers are gone. They stay
// until RemoveGroup.
struct EmptyGroups {
    std::vector<GroupKey> keys;
};
// The store has nothing of the writer any more.
struct WriterForgotten {
    GroupHandle group{0};
    Guid source_writer;
};
// The copies are durable once a Committed names `source_writer` in the new group, through `last`.
struct WriterCopied {
    Guid source_writer;
    bool is_complete{false};     // false: a sample could not be read
    SequenceNumber last{};       // 0: there was nothing to copy
    Arrival restarted_after{0};  // among the copies; 0: their numbers do not begin anew
    MovedSamples moved{};
};
struct GroupKept {
    GroupMeta meta;
};
struct WriterResumed {
    std::uint64_t ticket{0};
    KnownWriter writer;
    // No known sample of the writer was written later. Invalid: the group retains nothing.
    Timestamp newest{};
    bool is_exact{false};  // `newest` is the timestamp of the sample `writer.last_safe`
    // With ResumeWriter::has_copies, or unless `is_exact`: the timestamps of the writer's retained
    // samples.
    std::map<SequenceNumber, Timestamp> written{};
    Arrival last_arrival{0};  // of the whole store, so far
    // The number of the sample `writer.last_written`, if that is stored and not safe yet. Else 0.
    SequenceNumber last_unsafe{};
    Buffer value{};  // the payload of the writer's last sample; empty: that is not retained
};
// Values that a writer had asked to keep were evicted for a limit, or rejected at one.
struct SamplesDropped {
    GroupHandle group{0};
    std::string_view limit;  // a field of the contract, or an option under `limits`
    std::uint64_t samples{0};
    bool is_rejected{false};
    // The instance_number() of the values, each with the first arrival number that can replace its
    // value. Shorter than `samples` if some are not known.
    std::vector<std::pair<std::uint64_t, Arrival>> instances{};
    std::set<Guid> rejected_sources{};
};
// An operator has purged the whole group.
struct GroupPurged {
    GroupHandle group{0};
};
// Everything this transport writer delivered for the group up to and including `through` is safe
// under the sync policy, was a duplicate, or was refused for good and reported.
struct Committed {
    struct Mark {
        GroupHandle group{0};
        Guid transport_writer;
        SequenceNumber through;
    };
    std::vector<Mark> marks;
    Arrival last_arrival{0};  // the greatest arrival number given out so far
};
// Numbers of instances, equal exactly for samples of one instance of a topic: of one with key, and
// of the only instance that a topic without key has.
[[nodiscard]] std::uint64_t number_of(const InstanceKey& key);
inline constexpr std::uint64_t unkeyed_instance = 1;
// Either of the two; 0 for a keyed sample whose key is not known.
[[nodiscard]] inline std::uint64_t instance_number(bool keyed,
                                                   const std::optional<InstanceKey>& key) {
    if (!keyed) return unkeyed_instance;
    return key ? number_of(*key) : 0;
}
struct ListedSample {
    Arrival arrival{0};
    SampleId id;
    Timestamp source_timestamp{};
    std::uint32_t payload_size{0};
    Lifecycle lifecycle{Lifecycle::data};
    // Of an unregister: another writer that is there still holds the instance.
    bool is_held{false};
    // Its writer has unregistered the instance since, or with it.
    bool is_left{false};
    bool is_expired{false};     // by its LIFESPAN, or by a clock that may be wrong (Expiry)
    std::uint64_t instance{0};  // see number_of(); 0: not known
    // The entry stands for this many values with consecutive arrival and sequence numbers, which
    // agree in writer and `is_expired`. The other members describe the first.
    std::uint32_t run{1};

    [[nodiscard]] Arrival last_arrival() const { return arrival + run - 1; }
};
static_assert(sizeof(ListedSample) <= 64);
// The samples with AppendBatch::Entry::reports_win that the Arbiter has accepted, in their order.
// A limit may still reject them, and they need not be synced.
struct SamplesWon {
    struct Sample {
        GroupHandle group{0};
        SampleId id;
        std::uint64_t instance{0};  // see instance_number()
        Timestamp source_timestamp{};
        Arrival arrival{0};  // above those of all samples that were stored before
    };
    std::vector<Sample> samples;
};
// The stored values and disposes with AppendBatch::Entry::reports_storage, and all of a group that
// has dropped samples in this run. Follows the SamplesDropped of its batch.
struct SamplesStored {
    struct Sample {
        GroupHandle group{0};
        SampleId id;
        std::uint64_t instance{0};  // see instance_number()
        Arrival arrival{0};
        std::optional<WallTime> published{};  // set for a sample from a backlog or another daemon
        bool is_dispose{false};
    };
    std::vector<Sample> samples;
};
struct SamplesListed {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    std::vector<ListedSample> samples;
    bool more{false};         // max_entries was reached: go on after the last sample
    Arrival last_arrival{0};  // the greatest arrival number given out so far, retained or not
    // The writers of this run whose samples another writer's may have replaced in the store.
    std::map<Guid, ReplacedInstances> overwritten{};
    SourceNumbers numbers{};  // that are stored or once were, if the command asks for them
};
struct ReadSample {
    Arrival arrival{0};
    bool retained{false};       // false: evicted meanwhile, or unreadable
    bool is_unreadable{false};  // an event has said why
    bool is_newest{false};      // of its instance, in its history
    SampleMeta meta;
    WallTime received{};
    ByteView payload;  // lies in SamplesRead::bytes
    // Of an operation without payload: the newest retained payload of its instance, which tells the
    // key; empty when there is none.
    ByteView sibling;
    PayloadKind sibling_kind{PayloadKind::none};
    // Of the only value of an instance: the writer that has disposed the instance since.
    std::optional<Guid> disposed_by{};
    std::optional<std::int32_t> strength{};  // of its writer, with EXCLUSIVE ownership and if known
};
struct SamplesRead {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    std::vector<ReadSample> samples;  // one for each arrival answered for, in that order
    // Shared by whoever still sends from it: fragments of a sample may be in several queues.
    std::shared_ptr<const std::vector<Buffer>> bytes;
};
struct RecordSaved {
    std::uint64_t ticket{0};
    Status status;
};
// Errors: invalid_argument (no such group), unavailable (the group is degraded), io.
struct SamplesPurged {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    Result<std::uint64_t> samples;        // so many were taken out, or would be
    std::uint64_t latched{0};             // so many stay because they are latched
    std::optional<Guid> source_writer{};  // as in the command
    LastSamples removed{};
};
// A purge has left these writers of a map without samples.
struct WritersEmptied {
    std::vector<Guid> sources;
};
// Disposes up to that arrival are due to expire, and wait for ReleaseDisposes.
struct DisposesHeld {
    GroupHandle group{0};
    Arrival through{0};
};
// How an instance stands for a reader that was always there.
enum class InstanceState : std::uint8_t {
    alive,
    disposed,
    no_writers  // unregistered, or their writers are gone
};
[[nodiscard]] std::string_view name(InstanceState state);
struct ListedInstance {
    std::optional<InstanceKey> key;  // nothing: samples whose key is not known
    InstanceState state{InstanceState::alive};
    std::uint64_t values{0};
    std::uint64_t operations{0};
    std::vector<Guid> writers;  // of what is retained
    WallTime received{};        // the newest
    PayloadKind payload_kind{PayloadKind::none};
    Buffer payload;
};
struct InstancesListed {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    Result<std::vector<ListedInstance>> instances;
    std::uint64_t total{0};  // however many were asked for
};
struct HistoryChecked {
    std::uint64_t ticket{0};
    bool is_whole{false};
    bool has_values{false};  // the reader gets an instance that is alive
};
// A version on disk has given way, or could not be saved. Follows the event VersionLost.
struct VersionDropped {
    std::string topic;
    std::string reason;
};
struct CompactionBegun {
    std::uint64_t ticket{0};
    GroupHandle group{0};
    Result<std::uint64_t> logs;  // so many will be rewritten or removed
};
// More of the group waits for the disk than limits.uncommitted_bytes allows (all groups together),
// or no longer. While it does, nothing more should be received for it: what is not received is not
// acknowledged, and not lost.
struct GroupBacklog {
    GroupHandle group{0};
    bool full{false};
};
// The name of a limit that is no option.
inline constexpr std::string_view quota_without_rule = "the quota of topics without a rule";
// A limit over all topics leaves no room for a sample of that writer, or there is room again. What
// it delivered from that sample on is not stored and has no mark: it has to be received once more,
// when there is room, behind AppendBatch::begin_again().
struct WriterRoom {
    GroupHandle group{0};
    Guid writer;  // that delivers it
    bool is_there{false};
    SequenceNumber from;     // the sample that there is no room for
    std::string_view limit;  // that was reached
};
struct StoreEvent {
    Event event;
};
// How far the reading of groups found at the start has come (StoreOptions::load_later). An error
// says that the store cannot be used, and why: version, io, permission; nothing more is loaded.
struct LoadProgress {
    std::size_t loaded{0};
    std::size_t groups{0};
    Status status;
};
// The files are not the store's any more: nothing is written or acknowledged from here on, and only
// opening the folder again can say what there is.
struct StoreLost {
    Error error;
};
struct StatusReport {
    std::uint64_t ticket{0};
    StoreStatus status;
};
struct Inventory {
    std::vector<OpenedGroup> groups;
    std::vector<Record> records;     // of all kinds but the store's own
    bool has_unread_folders{false};  // of further groups
};
struct TopicsListed {
    std::uint64_t ticket{0};
    Result<Feed> result;  // without domain and state, and without what live writers add
};
struct ContentPiece {
    std::shared_ptr<ContentStream> snapshot{};  // null: this piece is the last
    Buffer bytes{};
};
struct ContentRead {
    std::uint64_t ticket{0};
    Result<ContentPiece> result;
};
struct PutResult {
    PutOutcome::Kind kind{PutOutcome::Kind::stored};
    Revision revision{};
    bool has_changed{false};
    std::vector<ArrivalRange> arrivals{};  // of the put's samples so far; not set by the commit
    std::vector<OpenedGroup> groups{};     // that have got samples
    std::set<Guid> equal_writers{};  // the stored ones, if a real put has found them to be the same
};
// The answer to PutSamples and to CommitPut.
struct PutAnswered {
    std::uint64_t ticket{0};
    Result<PutResult> result;
};
// Errors: not_found (no such version, or nothing to pin), resource_limit, unavailable, io.
struct VersionsAnswered {
    std::uint64_t ticket{0};
    Result<TopicHistory> result;  // without its domain
};
using Completion = std::variant<GroupOpened,
                                EmptyGroups,
                                WriterForgotten,
                                WriterCopied,
                                GroupKept,
                                WriterResumed,
                                Committed,
                                SamplesListed,
                                SamplesRead,
                                RecordSaved,
                                SamplesPurged,
                                CompactionBegun,
                                InstancesListed,
                                GroupBacklog,
                                WriterRoom,
                                LoadProgress,
                                StoreLost,
                                StoreEvent,
                                StatusReport,
                                Inventory,
                                TopicsListed,
                                ContentRead,
                                PutAnswered,
                                SamplesDropped,
                                SamplesStored,
                                GroupPurged,
                                VersionsAnswered,
                                SamplesWon,
                                HistoryChecked,
                                VersionDropped,
                                WritersEmptied,
                                DisposesHeld>;

}  // namespace durability::store
