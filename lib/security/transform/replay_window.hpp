// Recognizes a replayed message by the RTPS count inside its protection, as IPsec does by sequence
// numbers (RFC 4303, 3.4.3). Nonces cannot serve, because those of Fast DDS are random. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace durability::security {

class ReplayWindow {
  public:
    enum class Verdict : std::uint8_t {
        fresh,
        duplicate,  // also what a network or a sender with two addresses makes
        too_old
    };

    // `first` is the first count that was seen. All before it count as seen too.
    ReplayWindow(std::size_t size, std::uint32_t first)
        : seen_(std::max<std::size_t>(size, 1), true), highest_(first), position_(seen_.size()) {}

    [[nodiscard]] Verdict accept(std::uint32_t count) {
        // Counts wrap around.
        const std::int64_t ahead = static_cast<std::int32_t>(count - highest_);
        const auto size = static_cast<std::int64_t>(seen_.size());
        if (ahead <= -size) return Verdict::too_old;
        for (std::int64_t skipped = 1; skipped <= std::min(ahead, size); ++skipped)
            seen_[slot(skipped)] = false;
        const std::size_t at = slot(ahead);
        if (seen_[at]) return Verdict::duplicate;
        seen_[at] = true;
        if (ahead > 0) {
            highest_ = count;
            position_ += static_cast<std::uint64_t>(ahead);
        }
        return Verdict::fresh;
    }
    [[nodiscard]] std::uint32_t highest() const { return highest_; }

  private:
    [[nodiscard]] std::size_t slot(std::int64_t ahead) const {
        return (position_ + static_cast<std::uint64_t>(ahead)) % seen_.size();
    }

    std::vector<bool> seen_;  // a ring
    std::uint32_t highest_;
    std::uint64_t position_;  // of highest_ in the ring, without wrapping
};

}  // namespace durability::security
