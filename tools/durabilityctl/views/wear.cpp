#include "durabilityctl/views/wear.hpp"

#include "durabilityctl/formats/topic_selector.hpp"

#include "base/quoting.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <array>

namespace durability::ctl {
namespace {

constexpr std::uint64_t tolerated_per_day = 1'000'000'000;

// The shortest usual interval that is longer than the present one, and enough.
std::optional<std::chrono::minutes> sufficient_flush(const TopicStatus& topic) {
    // A flush writes what is retained, and syncs a few files.
    constexpr std::uint64_t overhead = 128U << 10U;
    for (const int minutes : {1, 5, 15, 60, 360, 1'440}) {
        const std::chrono::minutes interval{minutes};
        const auto flushes = static_cast<std::uint64_t>(std::chrono::hours{24} / interval);
        if (interval > topic.flush &&
            flushes * (topic.retained_bytes + overhead) <= tolerated_per_day)
            return interval;
    }
    return std::nullopt;
}

std::string wear_cure(const TopicStatus& topic) {
    const TopicSelector selector = TopicSelector::exactly(topic.topic);
    const auto flush = sufficient_flush(topic);
    if (topic.contract.history == ContractHistory::keep_all || !flush) {
        return fmt::format("if it need not survive a reboot, run {}",
                           cited("sudo " + selector.command("keep --until-reboot")));
    }
    const std::string interval = format_duration(*flush);
    return fmt::format("if a power cut may lose its last {}, run {}",
                       interval,
                       cited("sudo " + selector.command("keep --flush " + interval)));
}

}  // namespace

std::string disk_writes_text(const TopicStatus& topic) {
    if (topic.storage != StorageKind::disk || topic.state == TopicState::not_kept) return {};
    std::string amount = rounded_size(topic.disk_written_per_day) + " a day";
    if (topic.flush.count() == 0) return amount;
    return fmt::format("{}, at most every {}", amount, format_duration(topic.flush));
}

std::optional<Concern> wear_concern(const TopicStatus& topic, std::string name) {
    if (topic.disk_written_per_day <= tolerated_per_day) return std::nullopt;
    return Concern{std::move(name),
                   fmt::format("writes {} a day to the disk, which wears out flash memory",
                               rounded_size(topic.disk_written_per_day)),
                   wear_cure(topic)};
}

}  // namespace durability::ctl
