// Whether sequence numbers that never reached the daemon are a loss. A writer also skips samples
// that newer ones have replaced, which a KEEP_LAST contract would not retain either. Pure.
#pragma once

#include "service/ingest/loss_table.hpp"

#include <optional>

namespace durability::service {

struct SkippedRange {
    SequenceRange numbers;
    bool is_gap{false};  // the writer has declared the numbers irrelevant
    SequenceNumber announced_last{};
    std::optional<SequenceNumber> first_sent{};  // see participant::EarlyData
    bool may_be_new_match{false};                // see Recorder::is_new_match()

    [[nodiscard]] std::uint64_t later_samples() const {
        return static_cast<std::uint64_t>(announced_last.value - numbers.last.value);
    }
};

// Nothing: the group lacks nothing that was to be kept.
[[nodiscard]] std::optional<Loss> loss_of(const GroupMeta& group,
                                          const SourceWriter& writer,
                                          const SkippedRange& skipped);

}  // namespace durability::service
