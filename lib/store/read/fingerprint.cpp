#include "store/read/fingerprint.hpp"

#include "base/invariant.hpp"

namespace durability::store {

Status Fingerprint::step() {
    constexpr std::size_t slice_bytes = 1U << 20U;
    for (std::size_t done = 0; content_ && done < slice_bytes;) {
        const auto sample = content_->next();
        if (!sample) return tl::unexpected(sample.error());
        if (*sample == nullptr) {
            content_.reset();
        } else {
            values_.add(content_->description(), **sample);
            done += (*sample)->payload.size() + largest_sample_header;
        }
    }
    return {};
}

Digest Fingerprint::digest(const std::set<Guid>& writers) const {
    invariant(is_complete(), "a digest covers all samples");
    return values_.digest(writers);
}

bool Fingerprint::is_within(const Fingerprint& other, const std::set<Guid>& writers) const {
    invariant(is_complete() && other.is_complete(), "a comparison covers all samples");
    return values_.is_within(other.values_, writers);
}

}  // namespace durability::store
