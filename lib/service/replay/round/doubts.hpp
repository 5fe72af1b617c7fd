// What a join has still to settle, because the daemon does not see what writers send to the reader:
// the samples that the reader may lack, and the values that may have crossed. A round settles them.
// Pure.
#pragma once

#include "base/invariant.hpp"
#include "service/core/arrival_set.hpp"
#include "service/replay/round/ordering.hpp"
#include "store/api/commands.hpp"

#include <map>
#include <set>
#include <string_view>
#include <unordered_map>

namespace durability::service {

// The samples of one source that the reader may lack, unless it has them from the daemon.
struct Lack {
    Arrival after{0};
    SequenceNumber through{max_sequence_number};
    SequenceRange held{};        // the writer still had these when it had discovered the reader
    bool may_have_holes{false};  // `held`, if the topic has a key; see HeldSamples
};

// The samples of one source that the reader has acknowledged to the writer, as that reports.
// The writer had matched the reader at `from`.
struct Receipt {
    WallTime from{};  // by source timestamp
    WallTime until{};
    SequenceNumber through{};
    bool has_operations{false};  // the reader understands this writer's disposes and unregisters

    [[nodiscard]] bool covers(const store::ListedSample& sample) const {
        const WallTime written = to_wall_time(sample.source_timestamp);
        return sample.id.number <= through && from <= written && written <= until &&
               (has_operations || sample.lifecycle == Lifecycle::data);
    }
};

// What may have reached the reader after the newest value of its instance.
struct Reordering {
    // Further instances are covered by `unknown_after`, which costs duplicates instead of memory.
    static constexpr std::size_t most_sent = 4'096;

    // The last value that the daemon sent, by OrderingRule::series_of().
    std::unordered_map<std::uint64_t, store::ListedSample> sent{};
    Arrival first_sent{store::max_arrival};  // no earlier arrival is newer than one of `sent`
    // Set: `sent` is in order unless the topic's ServedGroups::samples_taken() differs from this.
    std::optional<std::uint64_t> samples_taken{};
    bool is_urgent{false};  // the values have just been sent, so a repeat waits for nothing else
    // The `unknown_after` that stands for `sent` after a restart of the daemon.
    Arrival summary{store::max_arrival};
    // The daemon does not know what it has sent, and that may have followed any later arrival.
    Arrival unknown_after{store::max_arrival};
    // The reader may have buffered some of `sent`, which were for a sibling, and deliver them after
    // the later values of other groups.
    bool has_overheard{false};
    // The sources whose own history may have followed newer values from the daemon.
    std::set<Guid> histories{};
    // On tf_static: the sources with a frame that an older one may have followed.
    std::set<Guid> overtaken{};
    bool may_be_rejected{false};  // any value from the daemon; see FormerOwners

    [[nodiscard]] bool follows_replay() const {
        return !sent.empty() || unknown_after != store::max_arrival;
    }
    [[nodiscard]] bool is_only_sent() const {
        return histories.empty() && overtaken.empty() && !may_be_rejected &&
               unknown_after == store::max_arrival;
    }
    [[nodiscard]] bool is_ruled_out(std::uint64_t taken) const {
        return is_only_sent() && samples_taken == taken;
    }
    [[nodiscard]] bool empty() const { return sent.empty() && is_only_sent(); }
};

struct Doubts {
    std::map<Guid, Lack> lacks;  // by source
    std::string_view reason;     // for the latest of `lacks`
    Reordering order;

    [[nodiscard]] bool empty() const { return lacks.empty() && order.empty(); }
    void add(const Guid& source, const Lack& lack, std::string_view why) {
        invariant(lack.after != store::max_arrival && !why.empty(),
                  "a doubt has samples and a reason");
        Lack& known = lacks.try_emplace(source, lack).first->second;
        known = {std::min(known.after, lack.after),
                 std::max(known.through, lack.through),
                 {std::max(known.held.first, lack.held.first),
                  known.held.empty() ? known.held.last : lack.held.last},
                 known.may_have_holes || lack.may_have_holes};
        reason = why;
    }
};

// The reasons for a resend, as the status shows them.
inline constexpr std::string_view resend_after_drop =
    "the writer dropped samples while it was discovering the reader";
inline constexpr std::string_view resend_after_short_life =
    "the writer ended, possibly before it had served the reader";
inline constexpr std::string_view resend_after_outage =
    "the reader was unreachable, and the writer has ended";
inline constexpr std::string_view resend_after_drop_in_outage =
    "the reader was unreachable, and the writer keeps only its last samples";
inline constexpr std::string_view resend_after_restart =
    "the daemon restarted before live writers were certain to have reached the reader";
inline constexpr std::string_view resend_beside_writer =
    "a live writer may or may not send these samples itself";
inline constexpr std::string_view resend_after_recall =
    "a frame was published anew before the reader had acknowledged its old message";
inline constexpr std::string_view resend_to_sibling =
    "another reader of the same Cyclone DDS process needed the samples";
inline constexpr std::string_view resend_after_move =
    "the writer had seemed confined to the daemon's host";
inline constexpr std::string_view resend_after_copy =
    "another daemon has sent samples that this one missed";
inline constexpr std::string_view resend_on_request = "the reader has asked for the whole history";
inline constexpr std::string_view resend_after_reordering =
    "an older value may have reached the reader after the newest one";

}  // namespace durability::service
