// Tells the store which EXCLUSIVE writers have lost their liveliness, and for which writers it must
// wait before it judges further samples: those whose lease is in doubt, and after a restart those
// whose backlog may hold an earlier write or unregister. No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/core/context.hpp"
#include "service/ingest/owner_lease.hpp"
#include "service/ingest/recorder.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace durability::service {

class OwnerWatch {
  public:
    // Gives the store the topic's samples that wait for a fetch.
    using Flush = std::function<void(const std::string& topic)>;

    OwnerWatch(Context& context,
               participant::Participant& participant,
               Recorder& recorder,
               Flush flush)
        : context_(context),
          participant_(participant),
          recorder_(recorder),
          flush_(std::move(flush)) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record);
    // These ignore groups with SHARED ownership.
    void add_group(ServedGroup& group, Now now);
    void remove_group(ServedGroup& group);
    void add_writer(ServedGroup& group, const SourceWriter& writer, Now now);
    // After add_writer(), for a persistence GUID whose stored samples are from another endpoint.
    void end_unseen_run(ServedGroup& group, const SourceWriter& next, Now now);
    void remove_writer(ServedGroup& group, SourceWriter& writer, bool has_exited, Now now);
    // For an exited writer whose removal is deferred. Call stop_awaiting() at the exit, and
    // end_claims() once its last sample is recorded.
    void stop_awaiting(const ServedGroup& group, const Guid& writer);
    void end_claims(const Guid& writer, WallTime exited);
    // The source has no claims in the store any more.
    void forget(const Guid& source);
    void forget_all_but(const std::set<Guid>& kept);

    // Call before samples are recorded.
    void check_leases(Now now);
    // Call when all received samples are recorded. True: late readers may stop waiting.
    [[nodiscard]] bool tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const { return due_; }

  private:
    // What a writer has written while the daemon was down.
    struct Backlog {
        MonoTime timeout{};  // unless more of it arrives
        SequenceNumber received{};
        std::optional<SequenceNumber> last{};  // by its first HEARTBEAT
    };
    struct Writer {
        std::optional<OwnerLease> lease;
        std::optional<Backlog> backlog;
        WallTime seen_alive{};  // its discovery, which proves AUTOMATIC liveliness
        // The writer may outrank another one, or one that has ended while samples are waiting.
        bool has_rival{false};
    };
    struct Contest {
        std::map<Guid, Writer> writers;
        MonoTime search_until{MonoTime::min()};          // for writers that the store does not know
        std::vector<store::UpdateOwners::Lapse> lapses;  // not yet submitted
        // As last submitted.
        std::optional<std::set<Guid>> awaited;
        std::uint64_t samples_taken{0};
    };
    [[nodiscard]] std::optional<OwnerLease> watch(const SourceWriter& writer, MonoTime now);
    void follow_backlog(const Guid& guid, Writer& writer, MonoTime now);
    void lapse(const ServedGroup& group, SourceWriter& writer, const Writer& watched, Now now);
    void save_lapse(const Guid& source, WallTime noticed);
    void update(ServedGroup& group, Contest& contest, Now now);
    void submit(ServedGroup& group, Contest& contest, std::set<Guid> awaited, MonoTime now);
    void update_all(Now now);

    Context& context_;
    participant::Participant& participant_;
    Recorder& recorder_;
    Flush flush_;
    std::map<GroupHandle, Contest> contests_;
    std::map<Guid, WallTime> lapsed_;  // by source, as in the records
    MonoTime due_{MonoTime::max()};
    bool is_waiting_{false};    // some group may have awaited writers
    bool has_released_{false};  // late readers, since the last tick()
};

}  // namespace durability::service
