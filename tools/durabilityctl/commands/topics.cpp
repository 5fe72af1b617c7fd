// durabilityctl topics
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/status_view.hpp"

#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <set>

namespace durability::ctl {
namespace {

std::string limit_text(std::uint64_t value) {
    return value == unlimited ? "unlimited" : std::to_string(value);
}

// "keep_last 5", with whatever else differs from a contract without limits.
std::string contract_text(const Contract& contract) {
    std::string text(name(contract.history));
    if (contract.history == ContractHistory::keep_last) text += fmt::format(" {}", contract.depth);
    if (contract.history == ContractHistory::keep_all)
        text += fmt::format(" {}", limit_text(contract.max_samples));
    if (contract.scope != ContractScope::topic)
        text += fmt::format(" per {}", name(contract.scope));
    if (contract.cleanup_delay != std::chrono::nanoseconds::max()) {
        text +=
            fmt::format(", {} after {}",
                        format_duration(contract.cleanup_delay),
                        contract.cleanup == ContractCleanup::ended ? "its writer" : "a dispose");
    }
    return text;
}

std::string topic_text(const TopicStatus& topic) {
    std::string text = printable(topic.topic);
    if (topic.partitions.empty()) return text;
    std::vector<std::string> names;
    for (const std::string& partition : topic.partitions)
        names.push_back(printable(partition));
    return fmt::format("{} [{}]", text, fmt::join(names, ","));
}

std::vector<std::string> row(std::uint32_t domain, const TopicStatus& topic) {
    return {std::to_string(domain),
            topic_text(topic),
            printable(topic.type),
            std::string(name(topic.durability)),
            std::string(name(topic.storage)),
            contract_text(topic.contract),
            std::string(name(topic.contract_source)),
            std::to_string(topic.retained_samples),
            rounded_size(topic.retained_bytes),
            std::to_string(topic.writers),
            std::to_string(topic.readers),
            std::string(name(topic.state))};
}

std::string wide_topics(const std::vector<DomainStatus>& domains) {
    Table table({{"DOMAIN", Align::right},
                 {"TOPIC"},
                 {"TYPE"},
                 {"DURABILITY"},
                 {"STORAGE"},
                 {"KEEPS"},
                 {"BY"},
                 {"SAMPLES", Align::right},
                 {"PAYLOAD", Align::right},
                 {"WRITERS", Align::right},
                 {"READERS", Align::right},
                 {"STATE"}});
    for (const DomainStatus& domain : domains) {
        for (const TopicStatus& topic : domain.topics)
            table.add(row(domain.domain, topic),
                      is_trouble(topic.state) ? Colour::red : Colour::none);
    }
    return table.empty() ? std::string() : table.to_text();
}

}  // namespace

Outcome run_topics(const Arguments& arguments) {
    const auto reply = snapshot(arguments, control::Command::topics);
    if (!reply) return tl::unexpected(reply.error());
    if (arguments.json) {
        print(reply->json + "\n");
        return 0;
    }
    if (arguments.names) {
        std::set<std::string> names;
        for (const DomainStatus& domain : reply->data.domains) {
            for (const auto* topics : {&domain.topics, &domain.not_kept}) {
                for (const TopicStatus& topic : *topics)
                    names.insert(printable(ros_topic_of_dds(topic.topic).value_or(topic.topic),
                                           std::string::npos));
            }
        }
        print_lines(names);
        return 0;
    }
    const std::string text = arguments.wide ? wide_topics(reply->data.domains)
                                            : topics_text(overview_of(reply->data).topics);
    print(text.empty() ? "No latched topic has been seen yet.\n" : text);
    return 0;
}

}  // namespace durability::ctl
