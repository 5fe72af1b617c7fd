#include "fleet/local/described_content.hpp"

#include "types/value_digest.hpp"

#include "base/byte_strings.hpp"
#include "base/text.hpp"

#include <algorithm>
#include <map>

namespace durability::fleet {

DescribedContent::DescribedContent(ContentSource& content)
    : content_(content),
      values_(types::value_digest),
      newest_(content.description().writers.size()) {}

Result<const ContentSample*> DescribedContent::next() {
    auto sample = content_.next();
    if (!sample || *sample == nullptr) return sample;
    values_.add(description(), **sample);
    if ((*sample)->meta.lifecycle != Lifecycle::unregister) newest_[(*sample)->writer] = ++samples_;
    return sample;
}

Provenance DescribedContent::provenance() const {
    const auto seconds =
        std::chrono::floor<std::chrono::seconds>(values_.last_received().time_since_epoch());
    Provenance provenance{to_hex(values_.digest()),
                          static_cast<std::uint64_t>(std::max<std::int64_t>(seconds.count(), 0))};
    if (samples_ == 0) return provenance;
    const auto last = static_cast<std::size_t>(std::ranges::max_element(newest_) - newest_.begin());
    const std::string& node = description().writers[last].node;
    if (node.size() <= longest_source && is_utf8(node)) provenance.source = node;
    return provenance;
}

Writers DescribedContent::writers() const {
    constexpr std::size_t digits = 16;
    std::map<std::uint64_t, Guid> by_age;
    for (std::size_t writer = 0; writer < newest_.size(); ++writer) {
        if (newest_[writer] > 0) by_age[newest_[writer]] = description().writers[writer].guid;
        if (by_age.size() > most_writers) by_age.erase(by_age.begin());
    }
    Writers writers;
    for (const auto& [position, guid] : by_age) {
        writers.push_back({sha256_hex(bytes_of(to_string(guid))).substr(0, digits),
                           to_hex(values_.digest({guid})).substr(0, digits)});
    }
    return writers;
}

}  // namespace durability::fleet
