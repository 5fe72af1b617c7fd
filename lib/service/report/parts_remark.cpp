#include "service/report/parts_remark.hpp"

#include "base/quoting.hpp"
#include "model/ros_names.hpp"
#include "service/ros/succession_rules.hpp"
#include "service/rules/topic_kind.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::service {
namespace {

bool competes_with_other_node(const PublisherLife& life,
                              std::span<const PublisherLife* const> all) {
    const Publisher& own = life.publisher;
    if (own.is_live() || own.origin != Publisher::Origin::discovered) return false;
    return std::ranges::any_of(all, [&](const PublisherLife* other) {
        return other != &life && !is_same_node(own, other->publisher, false);
    });
}

}  // namespace

std::string parts_remark(const ServedGroup& group, const SourceTable& sources) {
    if (!restart_replaces(group)) return {};
    if (has_parts(group))
        return "each node has its own part of the topic, which only that node replaces";
    const std::vector<const PublisherLife*> all = sources.lives_on(group.meta.key);
    const auto competes = [&](const Guid& source) {
        return competes_with_other_node(sources.life_of(source), all);
    };
    if (!keeps_one_value(group) || std::ranges::none_of(group.authors, competes)) return {};
    if (is_kept_map(group))
        return "a map is one value: a live node's map outranks an ended node's, else the newest "
               "wins";
    const std::string& topic = group.meta.key.topic;
    return fmt::format(
        "the topic is one value, so a node's newer message outdates that of an ended node; if each "
        "node publishes its own part, run {}",
        cited(ctl_command("keep --each-node", ros_topic_of_dds(topic).value_or(topic))));
}

}  // namespace durability::service
