#include "state/recording.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <climits>

namespace durability::state {

Status RecordingOptions::check_not_before(WallTime at, WallTime first) const {
    if (at >= first) return {};
    return fail(Errc::not_found,
                fmt::format("nothing was recorded by {}; the earliest state is that of {}",
                            time_text(at),
                            time_text(first)));
}

Result<std::unique_ptr<ContentSource>> Recording::content(const std::string& topic,
                                                          std::uint64_t version) {
    if (version != 0) return fail(Errc::not_found, "a file has no versions");
    auto content = find(topic);
    if (!content || *content != nullptr) return content;
    return fail(Errc::not_found, fmt::format("the file has no topic {}", quote_if_needed(topic)));
}

Result<TopicHistory> Recording::history(const std::string& topic) {
    const auto content = find(topic);
    if (!content) return tl::unexpected(content.error());
    TopicHistory history{.topic = topic, .is_stored = *content != nullptr};
    if (!history.is_stored) return history;
    const TopicDescription& description = (*content)->description();
    history.current = {.written = moment(),
                       .samples = description.revision.samples,
                       .payload_bytes = description.payload_bytes,
                       .is_current = true};
    return history;
}

tl::unexpected<Error> in_file(const std::string& path, Error error) {
    error.detail = fmt::format("{}: {}", printable(path, PATH_MAX), error.detail);
    return tl::unexpected(std::move(error));
}

GroupMeta latched_group(const std::string& topic,
                        const std::string& type,
                        std::uint64_t depth,
                        std::int16_t representation) {
    GroupMeta group;
    group.key.topic = topic;
    group.key.type = type;
    group.key.representation = representation;
    group.qos.durability = DurabilityKind::transient_local;
    group.qos.reliability = ReliabilityKind::reliable;
    group.qos.history.depth = static_cast<std::int32_t>(depth);
    // The daemon takes a latched publisher's depth from here, as rmw_cyclonedds announces it.
    if (depth > 1) group.qos.durability_service.emplace().history = group.qos.history;
    if (representation != representation_xcdr1) group.qos.representations = {representation};
    group.contract.scope = ContractScope::node;
    return group;
}

}  // namespace durability::state
