// What durability-fleet tells its daemon about the backup, and what the status makes of that.
#pragma once

#include "base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability {

// A link reports at least this often, unless a request to its server blocks it.
inline constexpr Duration backup_report_period = std::chrono::seconds{5};

// The topics that a member receives from the site.
struct SiteTopics {
    std::uint64_t count{0};
    std::uint64_t outdated{0};  // of these, the ones whose newest state the member lacks
    std::string only{};         // the DDS name, if there is exactly one
    friend bool operator==(const SiteTopics&, const SiteTopics&) = default;
};

struct BackupReport {
    std::string down_reason{};        // why the link has no connection; empty: it has one
    std::vector<std::string> sent{};  // a backup_mark() for each state that the server has
    bool is_overdue{false};           // a change has waited far longer than the link's `every`
    SiteTopics site{};
    std::vector<std::string> problems{};  // each with its fix
    friend bool operator==(const BackupReport&, const BackupReport&) = default;
};

struct BackupStatus {
    std::string down_reason{};     // why nothing can be sent; empty: the link runs and is connected
    bool is_silent{false};         // the reason is that the link does not report
    std::uint64_t sent_topics{0};  // whose current state the server has
    std::vector<std::string> unsent{};  // the DDS names of the other topics to send
    std::optional<Duration> age{};      // since the server last got a state; nothing: not known
    bool is_overdue{false};
    SiteTopics site{};  // as last reported
    std::vector<std::string> problems{};
    friend bool operator==(const BackupStatus&, const BackupStatus&) = default;
};

}  // namespace durability
