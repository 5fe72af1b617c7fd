#include "durabilityctl/views/wear.hpp"

#include "durabilityctl/formats/topic_selector.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace durability::ctl {
namespace {

constexpr std::uint64_t tolerated_per_day = 1'000'000'000;
// A flush writes what is retained, and syncs a few files.
constexpr std::uint64_t flush_overhead = 128U << 10U;

// The shortest usual interval that is longer than the present one, and enough.
std::optional<std::chrono::minutes> sufficient_flush(const TopicStatus& topic) {
    for (const int minutes : {1, 5, 15, 60, 360, 1'440}) {
        const std::chrono::minutes interval{minutes};
        const auto flushes = static_cast<std::uint64_t>(std::chrono::hours{24} / interval);
        if (interval > topic.flush &&
            flushes * (topic.retained_bytes + flush_overhead) <= tolerated_per_day)
            return interval;
    }
    return std::nullopt;
}

// Each restart writes the last state and its version, whatever the flush interval is.
bool wears_by_restarts(const TopicStatus& topic) {
    if (topic.restart_period.count() <= 0) return false;
    const auto restarts = static_cast<std::uint64_t>(std::chrono::hours{24} / topic.restart_period);
    return restarts * 2 * (topic.retained_bytes + flush_overhead) > tolerated_per_day;
}

bool wears_by_runtime_directory(const TopicStatus& topic) {
    return topic.media.is_runtime_on_disk &&
           (topic.storage == StorageKind::memory || topic.flush.count() > 0);
}

// `keep` does not override a rule that the operator wrote.
std::string rule_change(const TopicStatus& topic,
                        const std::string& flags,
                        const std::string& option) {
    const std::string file = std::filesystem::path(topic.rule).filename();
    if (file.empty() || file.starts_with("keep-") || file.starts_with("zz-ros2.yaml:"))
        return "run " + cited(TopicSelector::exactly(topic.topic).command("keep " + flags));
    return format_advice("give it '{0}' in or before the rule at {1}, then run '{ctl} reload'",
                         option,
                         printable(topic.rule, 4'096));
}

std::string wear_cure(const TopicStatus& topic) {
    const std::string to_tmpfs = "store.runtime_directory is on a disk: put it on a tmpfs";
    if (wears_by_runtime_directory(topic))
        return to_tmpfs + "; for a container, mount a directory of the host's /run there";
    const std::string first = topic.media.is_runtime_on_disk ? to_tmpfs + "; then, " : "";
    if (wears_by_restarts(topic))
        return first + "find out why it ends, or give it a longer respawn delay";
    const auto flush = sufficient_flush(topic);
    if (topic.contract.history == ContractHistory::keep_all || !flush)
        return first + "if it need not survive a reboot, " +
               rule_change(topic, "--until-reboot", "storage: memory");
    const std::string interval = format_duration(*flush);
    return fmt::format("{}if a power cut may lose its last {}, {}",
                       first,
                       interval,
                       rule_change(topic, "--flush " + interval, "flush: " + interval));
}

std::string loop_text(const TopicStatus& topic) {
    if (!wears_by_restarts(topic)) return {};
    return fmt::format(
        ": {} restarts in a loop, about every {}",
        topic.restarting.empty() ? "its publisher" : printable(topic.restarting),
        format_duration(std::max(std::chrono::round<std::chrono::seconds>(topic.restart_period),
                                 std::chrono::seconds{1})));
}

}  // namespace

std::string disk_writes_text(const TopicStatus& topic) {
    const bool is_on_disk = topic.storage == StorageKind::disk ? !topic.media.is_store_in_memory
                                                               : topic.media.is_runtime_on_disk;
    if (!is_on_disk || topic.state == TopicState::not_kept) return {};
    std::string amount = rounded_size(topic.disk_written_per_day) + " a day";
    if (topic.flush.count() > 0) amount += ", at most every " + format_duration(topic.flush);
    if (!wears_by_runtime_directory(topic)) return amount;
    return amount + (topic.flush.count() > 0 ? " to the store, the rest" : "") +
           " to the runtime directory";
}

std::optional<Concern> wear_concern(const TopicStatus& topic, std::string name) {
    if (topic.disk_written_per_day <= tolerated_per_day) return std::nullopt;
    return Concern{std::move(name),
                   fmt::format("writes {}{} a day to the disk, which wears out flash memory{}",
                               wears_by_runtime_directory(topic) ? "up to " : "",
                               rounded_size(topic.disk_written_per_day),
                               loop_text(topic)),
                   wear_cure(topic)};
}

}  // namespace durability::ctl
