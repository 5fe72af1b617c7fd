#include "service/cover/cover_judge.hpp"

#include "model/ros_names.hpp"
#include "service/ros/succession_rules.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {
namespace {

constexpr std::string_view launch_ended = "its launch has ended";

std::string_view reason_of(Publisher::CoverEnd end) {
    switch (end) {
        case Publisher::CoverEnd::none:
            return {};
        case Publisher::CoverEnd::launch_ended:
            return launch_ended;
        case Publisher::CoverEnd::node_returned:
            return "its node has started again";
        case Publisher::CoverEnd::replaced:
            return "a newer value or a purge has replaced it";
    }
    return {};
}

}  // namespace

std::string_view CoverJudge::why_withheld(const ServedGroup& group,
                                          const Guid& source,
                                          const discovery::Location& reader) const {
    const Publisher& publisher = sources_.of(source);
    const bool needs_crash = group.policy.outlives == ServePolicy::Outlives::crash;
    if (publisher.is_live()) return "its publisher is alive";
    // Such a node may share its process with those of the robot.
    if (is_tool_node(publisher.node)) return "its publisher is a tool";
    if (needs_crash && publisher.end == Publisher::End::exit) return "its publisher exited cleanly";
    if (!publisher.location.is_on_this_machine()) return "its publisher ran on another host";
    if (needs_crash && publisher.end == Publisher::End::unknown)
        return "the daemon did not see its publisher end";
    if (publisher.cover_end != Publisher::CoverEnd::none) return reason_of(publisher.cover_end);
    // Only the crash of a program that was started alone outlasts it.
    if (publisher.end != Publisher::End::crash &&
        !launches_.status_of(source.prefix).value_or(LaunchTable::Status{}).is_running)
        return launch_ended;
    if (publisher.outdated_for >=
        (reader.is_confined ? Publisher::Readers::all : Publisher::Readers::unconfined))
        return "a publisher that is not recorded came after it";
    if (!discovery::could_reach(publisher.location, reader))
        return "its publisher could not reach the host";
    return {};
}

bool CoverJudge::awaits_launch(const Guid& source, MonoTime since) const {
    const auto launch = launches_.status_of(source.prefix);
    return launch && launch->heard <= since &&
           (launch->depends_on_others || sources_.of(source).end != Publisher::End::crash);
}

std::string_view CoverJudge::why_withheld_now(const ServedGroup& group, const Guid& source) const {
    if (const std::string_view reason = why_withheld(group, source); !reason.empty()) return reason;
    if (awaits_launch(source, MonoTime::min())) return "no process of its launch answers";
    const auto overrides = [&](const auto& entry) {
        const Publisher& other = sources_.of(entry.second.source);
        return other.is_live() && reaches_readers_of(other, sources_.of(source));
    };
    if (keeps_one_value(group) && std::ranges::any_of(group.writers, overrides))
        return "a live publisher has a value";
    return {};
}

bool CoverJudge::has_something_to_serve(const ServedGroup& group) const {
    return std::ranges::any_of(
        group.authors, [&](const Guid& source) { return why_withheld_now(group, source).empty(); });
}

}  // namespace durability::service
