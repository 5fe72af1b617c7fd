#include "durabilityctl/transfer/salvaged_state.hpp"

#include "durabilityctl/views/overview.hpp"

#include <fmt/format.h>

#include <utility>

namespace durability::ctl {
namespace {

// Returns the number of samples.
Result<std::uint64_t> read_through(state::StateSource& source, const std::string& topic) {
    const auto content = source.content(topic, 0);
    if (!content) return tl::unexpected(content.error());
    for (std::uint64_t samples = 0;; ++samples) {
        const auto sample = (*content)->next();
        if (!sample) return tl::unexpected(sample.error());
        if (*sample == nullptr) return samples;
    }
}

}  // namespace

bool SalvagedState::probe(const std::string& topic) {
    const auto whole = read_through(source_, topic);
    if (whole) return true;
    if (open_files_) files_ = std::exchange(open_files_, nullptr)().value_or(nullptr);
    const bool is_salvaged = files_ && read_through(*files_, topic).value_or(0U) > 0;
    if (is_salvaged) from_files_.insert(topic);
    remarks_.push_back(fmt::format("{} {}: {}",
                                   people_name(topic),
                                   is_salvaged ? "may be incomplete or outdated" : "is left out",
                                   whole.error().text()));
    return is_salvaged;
}

Result<std::unique_ptr<ContentSource>> SalvagedState::content(const std::string& topic,
                                                              std::uint64_t version) {
    return (from_files_.contains(topic) ? *files_ : source_).content(topic, version);
}

}  // namespace durability::ctl
