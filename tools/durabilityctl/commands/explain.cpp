// durabilityctl explain TOPIC
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/views/surroundings.hpp"

#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::ctl {
namespace {

// A sentence under the line it belongs to; nothing for no text. Foreign names in it were made safe
// by whoever put it together.
std::string line(std::string_view text) {
    return text.empty() ? std::string() : fmt::format("    {}.\n", text);
}

// A reason as a sentence. One that begins with a name, such as limits.matches, keeps its spelling.
std::string reason_line(std::string reason) {
    const std::string_view first_word = std::string_view(reason).substr(0, reason.find(' '));
    const auto is_lower = [](char c) { return c >= 'a' && c <= 'z'; };
    if (!first_word.empty() && std::ranges::all_of(first_word, is_lower))
        reason.front() = static_cast<char>(reason.front() - 'a' + 'A');
    return line(reason);
}

std::string to_do(std::string_view cure) {
    return cure.empty() ? std::string() : line(fmt::format("To do: {}", cure));
}

std::string partitions_text(const std::vector<std::string>& partitions) {
    if (partitions.empty()) return "";
    std::vector<std::string> names;
    for (const std::string& partition : partitions)
        names.push_back(fmt::format("\"{}\"", printable(partition)));
    return fmt::format(", partition{} {}", names.size() > 1 ? "s" : "", fmt::join(names, ", "));
}

std::string_view representation_text(std::int16_t representation) {
    if (representation == representation_xcdr1) return "XCDR1";
    return representation == representation_xcdr2 ? "XCDR2" : "another representation";
}

std::string type_text(const GroupExplanation& group) {
    if (group.type_description == "known") return "its description is known";
    if (group.type_description == "asked") return "its description is being requested";
    if (group.type_description == "unavailable") return "its description is not available";
    return "no writer describes it";
}

std::string ended_text(const WriterStatus& writer) {
    const std::string text =
        people_name(writer.owner, to_string(writer.guid)) + " " + describe_end(writer.owner);
    if (!writer.withheld.empty()) return text + "; withheld: " + printable(writer.withheld);
    return writer.is_served ? text + "; the daemon serves its samples" : text;
}

std::string group_text(std::size_t number, const GroupExplanation& group) {
    const TopicStatus& topic = group.topic;
    std::string text = fmt::format("  {}  {}: {}, type {}{}, {}\n",
                                   number,
                                   name(topic.state),
                                   name(topic.durability),
                                   people_type(topic.type),
                                   partitions_text(topic.partitions),
                                   representation_text(topic.representation));
    text += line(
        fmt::format("{} kept ({}); writers: {}, readers: {}; contract: {}{}",
                    counted(topic.retained_samples, "sample"),
                    name(topic.storage),
                    topic.writers,
                    topic.readers,
                    name(topic.contract_source),
                    topic.rule.empty() ? "" : fmt::format("; rule {}", printable(topic.rule))));
    if (topic.state != TopicState::stored) {
        text += line(fmt::format("Type: {}", type_text(group)));
        if (topic.keyed) text += line("Key taken from: " + group.key);
    }
    if (topic.availability == Availability::no_readers) {
        text += line("Stored, and never served");
    } else if (topic.until_launch_ends) {
        text += line("Served after any end of its publisher, until the launch ends");
    } else if (topic.crash_cover) {
        text += line("Crash cover: served only after a crash of its publisher");
    }
    if (topic.local_readers) text += line("Only readers on this host are served");
    for (const WriterStatus& writer : group.ended_writers)
        text += line(ended_text(writer));
    if (topic.resent > 0)
        text += line(counted(topic.resent, "sample") + " resent, possibly as duplicates");
    if (topic.availability == Availability::served &&
        topic.confined_availability != Availability::served)
        text += line("Nodes that are confined to localhost get no value");
    if (const std::string why = withholding_reason(topic); !why.empty())
        text += line("Withheld: " + why);
    if (!is_withheld(topic)) text += reason_line(topic.reason);
    return text + to_do(advice_for(topic));
}

std::string endpoint_text(const EndpointExplanation& endpoint) {
    const EndpointOwner& owner = endpoint.owner;
    const std::string guid = to_string(endpoint.guid);
    const std::string name = people_name(owner, guid);
    std::string text = "  " + name;
    if (!owner.host.empty()) text += " on " + printable(owner.host);
    if (!owner.end.empty()) {
        text += ", " + describe_end(owner);
    } else if (owner.silence.count() >= 0) {
        text += ", last heard " + last_heard(owner);
    }
    return text + fmt::format("\n    {}, {}, {}, type {}{}\n{}",
                              printable(endpoint.vendor),
                              durability::name(endpoint.durability),
                              endpoint.reliable ? "reliable" : "best effort",
                              people_type(endpoint.type),
                              partitions_text(endpoint.partitions),
                              name == guid ? "" : fmt::format("    GUID {}\n", guid));
}

std::string writer_text(const WriterExplanation& writer) {
    std::string text = endpoint_text(writer);
    if (writer.group) {
        text += line(fmt::format("Served in group {}", *writer.group + 1));
        return text + reason_line(writer.reason) + to_do(writer.cure);
    }
    const std::string reason =
        writer.reason.empty() ? "it was discovered a moment ago" : writer.reason;
    return text + line(fmt::format("Not served: {}", reason)) + to_do(writer.cure);
}

std::string history_text(std::size_t group, const ReaderStatus& reader) {
    std::string text = line(fmt::format(
        "Group {}: {}{}{}", group, reader.state, reader.reason.empty() ? "" : ": ", reader.reason));
    if (reader.state != "unserved" && reader.state != "waiting") {
        std::string counts = fmt::format("{} to replay, {} sent, {} acknowledged",
                                         reader.owed,
                                         reader.sent,
                                         reader.acknowledged);
        for (const UnowedSamples& unowed : reader.not_owed)
            counts += fmt::format("; {} skipped: {}", unowed.samples, unowed.why);
        text += line(counts);
    }
    if (reader.resent > 0)
        text += line(fmt::format("{} resent: {}", reader.resent, reader.resend_reason));
    return text + to_do(reader.cure);
}

std::string match_text(const ReaderMatch& match) {
    const std::size_t group = match.group + 1;
    if (match.served) return history_text(group, *match.served);
    if (match.policy.empty()) return line(fmt::format("Group {}: it is not open yet", group));
    return line(fmt::format("Group {}: does not match. {}: offered {}, requested {}",
                            group,
                            match.policy,
                            match.offered,
                            match.requested)) +
           to_do(match.cure);
}

std::string reader_text(const ReaderExplanation& reader) {
    std::string text = endpoint_text(reader) + reason_line(reader.reason) + to_do(reader.cure);
    for (const ReaderMatch& match : reader.groups)
        text += match_text(match);
    return text;
}

std::string launch_text(const LaunchExplanation& launch) {
    std::string text = fmt::format("Launch of {}\n", printable(launch.publisher));
    for (const auto& [role, label] : {std::pair{"member", "Members"},
                                      {"launcher", "Started by"},
                                      {"companion", "Covered while one of these runs"}}) {
        std::vector<std::string> names;
        for (const LaunchProcess& process : launch.processes) {
            if (process.role == role)
                names.push_back(printable(process.name) + (process.is_running ? "" : " (ended)"));
        }
        if (!names.empty()) text += fmt::format("  {}: {}\n", label, fmt::join(names, ", "));
    }
    return text;
}

std::string topic_text(const TopicExplanation& topic) {
    std::string text = fmt::format("{} in domain {}\n", people_name(topic.topic), topic.domain);
    text += topic.groups.empty() ? "The topic is not served.\n" : "Groups\n";
    for (std::size_t i = 0; i < topic.groups.size(); ++i)
        text += group_text(i + 1, topic.groups[i]);
    for (const LaunchExplanation& launch : topic.launches)
        text += launch_text(launch);
    text += topic.writers.empty() ? "No writer is running.\n" : "Writers\n";
    for (const WriterExplanation& writer : topic.writers)
        text += writer_text(writer);
    text += topic.readers.empty() ? "No reader is running.\n" : "Readers\n";
    for (const ReaderExplanation& reader : topic.readers)
        text += reader_text(reader);
    for (const std::string& remark : topic.remarks)
        text += fmt::format("Note: {}.\n", printable(remark, 1'000));
    return text;
}

}  // namespace

Outcome run_explain(const Arguments& arguments) {
    control::Request request{control::Command::explain};
    request.topic = arguments.words.front();
    if (arguments.domain >= 0) request.domain = static_cast<std::uint32_t>(arguments.domain);
    const auto reply = ask_daemon<Explanation>(arguments, request);
    if (!reply) return tl::unexpected(reply.error());
    if (arguments.json) {
        print(reply->json + "\n");
        return 0;
    }
    std::string text;
    for (const TopicExplanation& topic : reply->data.topics)
        text += (text.empty() ? "" : "\n") + topic_text(topic);
    if (arguments.domain < 0) {
        const auto daemon =
            ask_daemon<ServiceStatus>(arguments, control::Request{control::Command::status});
        if (!daemon) return tl::unexpected(daemon.error());
        for (const Concern& concern :
             concerns_of(look_around(callers_variable("ROS_DOMAIN_ID")), daemon->data))
            text += fmt::format("Note: {}\n    To do: {}.\n", concern.text, concern.cure);
    }
    print(wrapped_lines(text));
    return 0;
}

}  // namespace durability::ctl
