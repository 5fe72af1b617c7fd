// Owns the life of every source writer, and the records that carry it across a restart. No other
// class changes Publisher::end, or who is in a group's `writers`, `returning` and `authors`. No
// I/O.
//
//   state       the source is                                   writers  returning  Publisher::end
//   live        discovered, and within its lease                   x                none
//   returning   stored as not retired, and not discovered yet                x      as stored
//   silent      still listed by discovery, but its port is closed  x                crash
//               or only its crashed earlier runs are listed        x                any but none
//   ended       deleted, or past its lease                                          any but none
//
//                add_writer()           on_end()
//   returning ----------------> live -------------> silent
//       |                       |  ^-- on_alive() ----|
//       | stop_awaiting(),      | remove_writer(),    | remove_writer()
//       | on_end()              v on_end()            |
//       +-------------------> ended <-----------------+
//
// An ended source that is discovered again is live. In any state, a source is an *author* of the
// groups that may store its samples. Only authors have a row (PublisherLife) and records. A source
// that is known only through a put, a router or another daemon begins as ended.
#pragma once

#include "discovery/spdp.hpp"
#include "service/core/context.hpp"
#include "service/core/publisher_life.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::service {

class SourceTable {
  public:
    using Change = std::function<void(Publisher&)>;
    using OnForgotten = std::function<void(const Guid&)>;

    // `is_first_of_boot`: everything in the store is from an earlier boot. `on_forgotten` is called
    // when a row is gone for good, so that other classes can drop their state of that source.
    SourceTable(
        Context& context, bool is_first_of_boot, OnForgotten on_forgotten = [](const Guid&) {})
        : context_(context),
          is_first_of_boot_(is_first_of_boot),
          on_forgotten_(std::move(on_forgotten)) {}

    // --- the start

    // Ignores records of other kinds.
    void restore(const store::Record& record);
    // The stored writers become authors, and those that are not retired are returning.
    void on_group_opened(ServedGroup& group, const store::OpenedGroup& stored);

    // --- live, returning, silent and ended

    SourceWriter& add_writer(ServedGroup& group,
                             const discovery::EndpointData& writer,
                             const Location& location,
                             MonoTime now);
    // The recorded endpoint of the source has left no unheard samples: a live writer of the source
    // was there in the daemon's last run, or has that endpoint's database.
    void on_stayed(const Guid& source);
    // Discovery has lost the writer. Its source may live on as another endpoint.
    void remove_writer(ServedGroup& group, const Guid& writer, MonoTime now);
    // The group no longer records this writer, or any of its writers. They have not ended.
    void release_writer(ServedGroup& group, const Guid& writer);
    void release_writers(ServedGroup& group);
    // A writer on another host was found long after its creation, so a link may have just returned.
    void on_late_discovery(MonoTime now) { late_discovery_ = now; }
    [[nodiscard]] MonoTime late_discovery() const { return late_discovery_; }
    // False: the source was not returning to the group.
    bool stop_awaiting(ServedGroup& group, const Guid& source);
    // The writer was discovered, or has answered. `seen` has its location and names.
    void on_alive(const ServedGroup& group, const SourceWriter& writer, const Publisher& seen);
    // Requests a probe, and sets PublisherLife::probe_order.
    void probe(const Guid& source);
    // A probe of any kind, and its answer; see PublisherLife::returned.
    void on_probed(const Guid& source, MonoTime now);
    void on_heard(const Guid& source, MonoTime now);
    // Sets PublisherLife::answer_order. The source is live.
    void on_answered(const ServedGroup& group, const Guid& source);
    // False: the source has no row, or its end was known.
    bool on_end(ServedGroup& group, const Guid& source, Publisher::End end, MonoTime last_heard);
    // After on_end(): the evidence was a closed port, so discovery still lists the writer.
    void on_port_closed(const ServedGroup& group, const Guid& source);
    // A participant that was last heard before `until` may have said a goodbye that went unheard.
    void on_deaf(MonoTime until) { deaf_until_ = until; }

    struct Ending {
        std::string name;                // of the node, or else of the program
        std::string_view how;            // see name_of_end()
        MonoTime time{MonoTime::min()};  // see Publisher::ended_at
        bool has_closed_port{false};
    };
    // Also of a crashed source whose row a successor has purged.
    [[nodiscard]] Ending ending_of(const Guid& source) const;
    // Describes the end of a source whose last writer has been removed, and ends has_crashed().
    [[nodiscard]] Ending take_ending(const Guid& source);

    // --- authors

    // Before the first sample of the writer in this run.
    void on_first_write(ServedGroup& group,
                        const SourceWriter& writer,
                        const Publisher& seen,
                        MonoTime now);
    // A router or a daemon at `sender` delivers samples of `source`.
    void on_copy(ServedGroup& group,
                 const Guid& source,
                 const Location& sender,
                 bool is_daemon,
                 MonoTime now);
    // The put has stored the publisher's record itself. `written`: when its commit began, because
    // samples that arrive during the commit are newer.
    void on_put(const Guid& source, const Publisher& publisher, MonoTime written);
    // The store copies another source's samples to the new source `clone`.
    void on_clone(ServedGroup& group, const Guid& clone, const Publisher& publisher);
    // The store copies the source's samples to `to`, where a returning source is awaited from now
    // on.
    void on_move(ServedGroup& from, ServedGroup& to, const Guid& source);
    // False: the source was an author of the group before.
    bool add_author(ServedGroup& group, const Guid& source);
    // The source keeps its row.
    void remove_author(ServedGroup& group, const Guid& source);

    // Purges the samples of an ended source. It stays an author until the store has done so,
    // because samples without a publisher would pass for local ones.
    void purge(const ServedGroup& group, const Guid& source);
    // The same for a source with a successor, which loses its row at once. The row returns if the
    // purge fails.
    void purge_replaced(ServedGroup& group, const Guid& source);
    void on_purged(const store::SamplesPurged& answer);
    // False: the source is still heard, or has samples in another group, and keeps its row.
    bool on_forgotten(const store::WriterForgotten& forgotten);
    // The store has no sample of these sources any more.
    void forget(const Guid& source);
    void forget_all_but(const std::set<Guid>& sources);

    // --- other facts of a row

    // Changes members of the Publisher that another class owns, and saves the records if they
    // differ. An unknown source gets a row. `change` must leave Publisher::end alone.
    void amend(const Guid& source, const Change& change);
    // Adds to Publisher::inherited_frames, which is saved only with the row's next change.
    void inherit_frame(const Guid& source, const std::string& frame);
    // See Publisher::is_imported. False: the source's samples reach all local readers anyway.
    bool on_imported(const Guid& source, Arrival through);
    // See PublisherLife::is_emptied. A live source may publish again at any time.
    void on_emptied(const Guid& source);
    // What the arrival of the source's samples shows of its clock.
    void on_clock(const Guid& source, WriterClock clock);
    // One of several endpoints with this persistence GUID has ended. The lease of an earlier one
    // may outlast it.
    void on_run_ended(const Guid& source, MonoTime last_heard);
    // The source was deleted with autodispose; `last` is its last sequence number.
    void on_autodisposed(const Guid& source, SequenceNumber last);
    // The source has begun its sequence numbers anew; `last` is the last arrival before that.
    void on_restarted(const Guid& source, Arrival last);
    void on_restarting(const SourceWriter& writer);  // see PublisherLife::restarted_at
    void on_delayed(const SampleMeta& sample);       // see PublisherLife::delayed_write
    void on_copied(const SampleId& last);            // see Publisher::copied_through
    // Extends Publisher::overtaken if the two overlap, and otherwise replaces it.
    void on_overtaken(const Guid& source, Overtaken samples);
    // Ranks a sample that has just been received, and sets PublisherLife::last_write.
    WriteOrder on_write(const Guid& source, Timestamp written, bool is_copy);
    // Takes `count` values of WriteOrder::received, and returns the one before them.
    [[nodiscard]] std::uint64_t reserve_write_order(std::uint64_t count);

    // --- queries

    [[nodiscard]] bool contains(const Guid& source) const { return lives_.contains(source); }
    // Both return default values for a source without a row.
    [[nodiscard]] const PublisherLife& life_of(const Guid& source) const;
    [[nodiscard]] const Publisher& of(const Guid& source) const {
        return life_of(source).publisher;
    }
    // The authors of all groups with that topic, type and partitions, without strangers.
    [[nodiscard]] std::vector<const PublisherLife*> lives_on(const GroupKey& key) const;
    [[nodiscard]] std::vector<Guid> sources_of(const GuidPrefix& participant) const;
    // The GUID of a secured writer or of a put names no vendor.
    [[nodiscard]] bool is_fastdds(const Guid& source) const;
    // Whether a live writer of the topic has shown that the clock of that remote host is
    // synchronized.
    [[nodiscard]] bool has_synchronized_writer(const std::string& topic,
                                               const Location& host) const;
    [[nodiscard]] bool has_verified_clock(const Guid& source) const {
        return of(source).clock() == WriterClock::local ||
               of(source).clock() == WriterClock::synchronized;
    }
    [[nodiscard]] bool has_samples_of(const GuidPrefix& participant) const;
    // The live sources, those that a live router relays, and those returning within one boot.
    [[nodiscard]] std::set<Guid> live_sources(const std::string& topic) const;
    // Whether the writer is an author of the group and has ended, although discovery lists it.
    [[nodiscard]] bool is_silent(const ServedGroup& group, const SourceWriter& writer) const;
    // Whether this run has found the source's port closed. That also covers a source without a row.
    [[nodiscard]] bool has_crashed(const Guid& source) const;
    // A discovery server lists a crashed client until its lease expires, also for a restarted
    // daemon. Only an answer or a sample of such a writer shows that it lives.
    [[nodiscard]] bool is_listed_after_crash(const discovery::EndpointData& writer,
                                             const discovery::Spdp& spdp) const;

    // A local writer seems confined until its next multicast. It is not, if another daemon has sent
    // its samples for a group that leaves the host.
    [[nodiscard]] Location corrected(Location seen,
                                     const std::string& topic,
                                     const Guid& source) const;
    [[nodiscard]] Location location_of(const discovery::EndpointData& writer,
                                       const discovery::Spdp& spdp) const;
    // Corrects the source's row by the same rule. False: there was nothing to correct.
    bool unconfine(const std::string& topic, const Guid& source);

    // What is to be looked at again. The classes that build on the table add to it, and
    // Publishers::settle() empties it.
    struct Changes {
        std::set<std::string> topics;
        std::set<Guid> sources;
        std::vector<Guid> probes;  // writers whose end may have gone unnoticed
    };
    [[nodiscard]] Changes& changes() { return changes_; }
    [[nodiscard]] const Changes& changes() const { return changes_; }

  private:
    void note_emptied(const store::OpenedGroup& stored);
    // Creates the row if the source has none.
    PublisherLife& row(const Guid& source);
    void update(const Guid& source, const Change& change);
    void restore(const Guid& source, Publisher stored, bool is_of_earlier_boot);
    // Leaves the records. Nothing: the source has no row.
    std::optional<PublisherLife> take_row(const Guid& source);
    void erase_records(const Guid& source, const Publisher& removed);

    Context& context_;
    bool is_first_of_boot_;
    OnForgotten on_forgotten_;
    bool has_lost_records_{false};  // see store::RecordType::records_lost
    std::map<Guid, PublisherLife> lives_;
    // Sources whose port is closed. A successor may purge the row before the lease expires.
    std::map<Guid, Ending> closed_;
    std::set<Guid> purging_;                  // see purge()
    std::map<Guid, PublisherLife> replaced_;  // see purge_replaced()
    // Forgotten sources on other hosts whose clocks were synchronized, oldest first. After an
    // outage, or with its database, one may return with delayed samples, which only its clock can
    // order.
    std::deque<Guid> synchronized_;
    Changes changes_;
    MonoTime deaf_until_{MonoTime::min()};
    MonoTime late_discovery_{MonoTime::min()};
    std::uint64_t last_received_{0};  // the greatest WriteOrder::received
    std::uint64_t last_order_{0};     // see PublisherLife::end_order
};

}  // namespace durability::service
