#include "service/cover/cover_judge.hpp"

#include "discovery/matching.hpp"
#include "model/map_topics.hpp"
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

// Why the way in which the publisher has ended gives it no cover.
std::string_view reason_of(const Publisher& publisher, ServePolicy::Outlives outlives) {
    using Kind = ProcessEnd::Kind;
    if (outlives == ServePolicy::Outlives::any_end_in_launch || publisher.has_failed()) return {};
    if (publisher.end == Publisher::End::unknown) return "the daemon did not see its publisher end";
    const ProcessEnd& end = publisher.process_end;
    if (end.follows_launcher || end.kind == Kind::signaled || end.number != 0)
        return "its publisher was stopped";
    const bool may_have_failed =
        end.kind == Kind::unknown && outlives == ServePolicy::Outlives::possible_crash;
    return may_have_failed ? "" : "its publisher exited cleanly";
}

bool share_partition(const ServedGroup& one, const ServedGroup& other) {
    return discovery::partitions_match(one.meta.key.partitions, other.meta.key.partitions);
}

}  // namespace

std::string_view CoverJudge::why_uncovered(const ServedGroup& group,
                                           const Guid& source,
                                           const discovery::Location& reader) const {
    const Publisher& publisher = sources_.of(source);
    if (publisher.is_live()) return "its publisher is alive";
    // Such a node may share its process with those of the robot.
    if (is_tool_node(publisher.node)) return "its publisher is a tool";
    if (!publisher.location.is_on_this_machine()) return "its publisher ran on another host";
    if (const auto reason = reason_of(publisher, group.policy.outlives); !reason.empty())
        return reason;
    if (publisher.cover_end != Publisher::CoverEnd::none) return reason_of(publisher.cover_end);
    // Only the failure of a program that was started alone outlasts it.
    if (!publisher.has_failed() &&
        !launches_.status_of(source.prefix).value_or(LaunchTable::Status{}).is_running)
        return launch_ended;
    if (publisher.outdated_for >=
        (reader.is_confined ? Publisher::Readers::all : Publisher::Readers::unconfined))
        return "a publisher that is not recorded came after it";
    if (!discovery::could_reach(publisher.location, reader))
        return "its publisher could not reach the host";
    return {};
}

// Many nodes use only the first description that they get.
bool CoverJudge::has_empty_publisher(const ServedGroup& group,
                                     const discovery::Location& reader) const {
    if (!is_description(group) || !keeps_one_value(group)) return false;
    return std::ranges::any_of(groups_.of_topic(group.meta.key.topic), [&](const auto* other) {
        const auto is_empty = [&](const auto& entry) {
            const SourceWriter& writer = entry.second;
            return !other->authors.contains(writer.source) &&
                   !sources_.has_crashed(writer.source) &&
                   discovery::could_discover(writer.location, reader);
        };
        return other->meta.key.type == group.meta.key.type && share_partition(*other, group) &&
               std::ranges::any_of(other->writers, is_empty);
    });
}

// Whether the source has the metadata of a map that is withheld, or that another map has replaced.
bool CoverJudge::is_of_withheld_map(const ServedGroup& group,
                                    const Guid& source,
                                    const discovery::Location& reader) const {
    const std::string& topic = group.meta.key.topic;
    if (!topic.ends_with(metadata_suffix) || !is_map(group.meta.key)) return false;
    bool has_own_map = false;
    bool has_other_map = false;
    for (const ServedGroup* maps :
         groups_.of_topic(topic.substr(0, topic.size() - metadata_suffix.size()))) {
        if (!share_partition(*maps, group)) continue;
        for (const Guid& author : maps->authors) {
            if (author.prefix != source.prefix) {
                if (sources_.of(author).is_live()) return true;
                has_other_map = true;
            } else if (maps->policy.is_cover() && !why_withheld(*maps, author, reader).empty()) {
                return true;
            } else {
                has_own_map = true;
            }
        }
    }
    return has_other_map && !has_own_map;
}

std::string_view CoverJudge::why_withheld(const ServedGroup& group,
                                          const Guid& source,
                                          const discovery::Location& reader) const {
    if (launches_.awaits_exit_status(source.prefix)) return "its process has no exit status yet";
    if (const auto reason = why_uncovered(group, source, reader); !reason.empty()) return reason;
    if (has_empty_publisher(group, reader)) return "a live publisher has no message yet";
    if (is_of_withheld_map(group, source, reader)) return "the map that it describes is not served";
    return {};
}

bool CoverJudge::is_spent(const ServedGroup& group, const Guid& source) const {
    const Publisher& publisher = sources_.of(source);
    return !publisher.is_live() && !launches_.awaits_exit_status(source.prefix) &&
           !why_uncovered(group, source, publisher.location).empty();
}

bool CoverJudge::awaits_launch(const Guid& source, MonoTime since) const {
    const auto launch = launches_.status_of(source.prefix);
    return launch && launch->heard <= since &&
           (launch->depends_on_others || !sources_.of(source).has_failed());
}

std::string_view CoverJudge::why_withheld_now(const ServedGroup& group, const Guid& source) const {
    const std::string_view reason = why_withheld(group, source, sources_.of(source).location);
    if (!reason.empty()) return reason;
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
