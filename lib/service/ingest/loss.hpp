// Samples that a group lacks for one cause: what would replace them, their wording, and their
// record (LOG-FORMAT.md, section 10). Plain values.
#pragma once

#include "base/time.hpp"
#include "model/group.hpp"
#include "model/sample.hpp"
#include "service/rules/contract_resolver.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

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
    // A file that the daemon could not read may have the samples.
    static constexpr std::string_view beside_unread_file = "unread file";
    struct Instance {
        std::uint64_t values{0};  // so many more replace the lost ones
        Arrival from{0};          // earlier arrivals do not count
    };
    Cause cause{Cause::evicted};
    std::uint64_t samples{0};
    std::string limit{};    // that evicted or rejected; or `beside_unread_file`
    Guid writer{};          // the source; unknown for a limit of the store, and for several sources
    SequenceNumber last{};  // of the lost samples, where it is known
    bool may_return{false};  // the writer may still deliver them
    WallTime written_before{};
    // By store::instance_number(). Empty: no value is known to replace what is missing.
    std::map<std::uint64_t, Instance> instances{};
    Duration lifetime{infinite_duration};  // for which the samples would have been kept
    std::optional<MonoTime> noticed{};     // in this run
    std::string node{};                    // of the writer
    std::string topic{};
    SequenceNumber first{1};  // no lost sample precedes it; not stored

    // Whether another daemon may have received the samples.
    [[nodiscard]] bool is_gap() const {
        return cause != Cause::evicted && cause != Cause::rejected && writer != Guid{};
    }
};
[[nodiscard]] ServeReason explain(const Loss& loss);

struct LossRecord {
    GroupKey key;
    StorageKind storage{StorageKind::disk};
    std::vector<Loss> losses;  // not empty; the latest is last
    // The store keeps no numbers of a writer without samples, so each run of the daemon finds that
    // writer's Cause::before_match again. It is counted up to these samples; the latest is last.
    std::vector<SampleId> counted{};
};
// Without `with_keys`, the record says of a keyed group that the instances are not known.
[[nodiscard]] Buffer encode_losses(const LossRecord& record, bool with_keys);
[[nodiscard]] std::optional<LossRecord> decode_losses(ByteView value);

}  // namespace durability::service
