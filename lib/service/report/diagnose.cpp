#include "service/report/diagnose.hpp"

#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::service {
namespace {

constexpr std::size_t most_findings = 50;

std::string topic_name(const std::string& topic) {
    return printable(ros_topic_of_dds(topic).value_or(topic));
}

// The message is the first finding, and counts the others. The values list them by topic.
Diagnostic summarize(Diagnostic::Level level,
                     std::vector<std::pair<std::string, std::string>> findings,
                     std::string otherwise) {
    Diagnostic result;
    result.message = findings.empty() ? std::move(otherwise) : findings.front().second;
    if (findings.size() > 1) result.message += fmt::format(" (and {} more)", findings.size() - 1);
    if (!findings.empty()) result.level = level;
    findings.resize(std::min(findings.size(), most_findings));
    result.values = std::move(findings);
    return result;
}

Diagnostic health(const DomainStatus& domain) {
    std::vector<std::pair<std::string, std::string>> findings;
    auto level = Diagnostic::Level::warning;
    for (const TopicStatus& topic : domain.topics) {
        if (!is_trouble(topic.state)) continue;
        if (topic.state != TopicState::stalled && topic.state != TopicState::incomplete)
            level = Diagnostic::Level::error;
        const std::string label = topic_name(topic.topic);
        findings.emplace_back(
            label, fmt::format("{} is {}: {}", label, name(topic.state), printable(topic.reason)));
    }
    for (const DomainConcern& concern : domain.concerns) {
        const std::string label = concern.topic.empty() ? "store" : topic_name(concern.topic);
        findings.emplace_back(label, fmt::format("{}: {}", label, printable(concern.text)));
    }
    return summarize(
        level, std::move(findings), "recording " + counted(domain.topics.size(), "topic"));
}

Diagnostic crashed_nodes(const DomainStatus& domain) {
    std::vector<std::pair<std::string, std::string>> findings;
    for (const WriterStatus& writer : domain.writers) {
        const EndpointOwner& owner = writer.owner;
        // A kept topic outlives a clean exit on purpose.
        const auto is_covered = [&](const TopicStatus& topic) {
            return topic.crash_cover && topic.topic == writer.topic;
        };
        if (!writer.is_served || (owner.end != "crash" && owner.end != "lost" &&
                                  std::ranges::none_of(domain.topics, is_covered)))
            continue;
        std::string source = owner.node.empty() ? owner.program : owner.node;
        if (source.empty()) source = to_string(writer.guid);
        const std::string label = topic_name(writer.topic);
        findings.emplace_back(
            label,
            fmt::format("serving {} of {}, {}", label, printable(source), describe_end(owner)));
    }
    return summarize(
        Diagnostic::Level::warning, std::move(findings), "serving no crashed node's data");
}

}  // namespace

std::vector<Diagnostic> diagnose(const DomainStatus& domain, const std::string& host) {
    std::vector<Diagnostic> result{health(domain), crashed_nodes(domain)};
    result.front().name = fmt::format("durabilityd {}: health", printable(host));
    result.back().name = fmt::format("durabilityd {}: crashed nodes", printable(host));
    for (Diagnostic& diagnostic : result)
        diagnostic.hardware_id = printable(host);
    return result;
}

}  // namespace durability::service
