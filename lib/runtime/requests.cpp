#include "runtime/requests.hpp"

#include "types/topic_keys.hpp"

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"
#include "runtime/domain_runtime.hpp"
#include "service/rules/key_finders.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace durability::runtime {
namespace {

tl::unexpected<Error> topic_not_found(std::string_view command,
                                      const std::string& topic,
                                      std::string_view reason) {
    return fail(Errc::not_found, fmt::format("{} {}: {}", command, quote_if_needed(topic), reason));
}

tl::unexpected<Error> topic_not_stored(std::string_view command, const std::string& topic) {
    return topic_not_found(
        command, topic, format_advice("no such topic is stored; '{ctl} topics' lists them"));
}

// Empty if there are no similar topics.
std::string suggestion_of(std::vector<std::string> similar) {
    for (std::string& topic : similar)
        topic = quote_if_needed(ros_topic_of_dds(topic).value_or(topic));
    return similar.empty() ? "" : fmt::format("; did you mean {}?", fmt::join(similar, " or "));
}

// Answers when the records of the changed groups are durable.
void answer_when_durable(DomainRuntime& domain,
                         const Result<std::uint64_t>& groups,
                         const Done<std::uint64_t>& done) {
    if (!groups || *groups == 0) return done(groups);
    domain.store_requests().sync_records([count = *groups, done](const Status& synced) {
        done(synced.map([count] { return count; }));
    });
}

service::Order order_of(const PurgeRequest& purge) {
    return {.topic = purge.topic,
            .writer = purge.writer,
            .instance = purge.instance,
            .purges_pins = purge.purges_pins,
            .only_old_types = purge.only_old_types,
            .latched = purge.latched,
            .sources = *purge.removed};
}

}  // namespace

void Purge::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    PurgeRequest request = what;
    request.latched = service::latched(domain.service().view(), what.topic);
    if (request.dry_run || domain.service().config().redundancy.members.empty())
        return domain.store_requests().purge(std::move(request), done);
    if (const Status possible = domain.service().check_order(); !possible)
        return done(tl::unexpected(possible.error()));
    request.removed = std::make_shared<store::LastSamples>();
    domain.store_requests().purge(
        request,
        [&domain, request, given = system_now().mono, done](const Result<PurgeOutcome>& outcome) {
            if (!outcome || outcome->groups + outcome->versions == 0) return done(outcome);
            Status passed;
            domain.change_service([&](auto& service) {
                passed = service.pass_on_purge(order_of(request), given, system_now());
            });
            if (!passed) return done(tl::unexpected(passed.error()));
            domain.store_requests().sync_records([sum = *outcome, done](const Status& synced) {
                done(synced.map([&sum] { return sum; }));
            });
        });
}

Result<PurgeOutcome> Purge::conclude(Outcome sum) const {
    if (sum.groups + sum.versions + sum.kept_pins > 0) return sum;
    return topic_not_stored("purge", what.topic);
}

void Compact::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    domain.store_requests().compact(topic, done);
}

Result<CompactionOutcome> Compact::conclude(Outcome sum) const {
    if (sum.groups > 0 || topic.empty()) return sum;
    return topic_not_stored("compact", topic);
}

void ListInstances::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    const auto plan_keys = [&domain](const GroupMeta& meta) -> std::optional<types::KeyPlan> {
        auto plan =
            types::plan_keys(meta, service::key_layout(domain.service().config(), meta.key));
        if (!plan) return std::nullopt;
        return *plan;
    };
    const auto add_domain = [id = domain.domain(), done](Result<InstanceList> list) {
        if (list) {
            for (InstanceStatus& instance : list->instances)
                instance.domain = id;
        }
        done(std::move(list));
    };
    domain.store_requests().instances(topic, plan_keys, add_domain);
}

Result<InstanceList> ListInstances::conclude(Outcome sum) const {
    if (sum.groups > 0) return sum;
    return topic_not_stored("instances", topic);
}

void Explain::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    domain.with_probed_status(
        {topic}, [name = topic, done](const service::DomainSnapshot& snapshot) {
            Explanation explanation;
            explanation.topics.push_back(service::explain_topic(snapshot, name));
            if (explanation.topics.front().is_unknown())
                explanation.near = service::topics_like(snapshot, name);
            done(std::move(explanation));
        });
}

Result<Explanation> Explain::conclude(Outcome sum) const {
    std::string reason =
        "the topic has no writer and no reader, and nothing is kept" + suggestion_of(sum.near);
    for (const TopicExplanation& one : sum.topics) {
        for (const std::string& remark : one.remarks)
            reason += fmt::format("\nIn domain {}, {}", one.domain, remark);
    }
    std::erase_if(sum.topics, [](const TopicExplanation& one) { return one.is_unknown(); });
    if (!sum.topics.empty()) return sum;
    return topic_not_found("explain", topic, reason);
}

void Show::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    domain.with_store_status({topic},
                             [name = topic, done](const service::DomainSnapshot& snapshot) {
                                 Shown shown;
                                 shown.topics.push_back(service::show_topic(snapshot, name));
                                 if (shown.topics.front().groups.empty())
                                     shown.near = service::topics_like(snapshot, name);
                                 done(std::move(shown));
                             });
}

Result<Shown> Show::conclude(Outcome sum) const {
    std::erase_if(sum.topics, [](const ShownTopic& one) { return one.groups.empty(); });
    if (!sum.topics.empty()) return sum;
    return topic_not_found("show", topic, "no such topic is kept" + suggestion_of(sum.near));
}

void Adopt::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    Result<Outcome> groups;
    domain.change_service([&](auto& service) { groups = service.adopt(topic, system_now()); });
    answer_when_durable(domain, groups, done);
}

Result<std::uint64_t> Adopt::conclude(Outcome sum) const {
    if (sum > 0) return sum;
    return topic_not_found(
        "adopt", topic, "no samples of the topic are withheld for their protection");
}

void Dismiss::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    Result<Outcome> groups;
    domain.change_service([&](auto& service) { groups = service.dismiss(topic, system_now()); });
    answer_when_durable(domain, groups, done);
}

Result<std::uint64_t> Dismiss::conclude(Outcome sum) const {
    if (sum > 0) return sum;
    return topic_not_found("dismiss", topic, "no such topic has anything to dismiss");
}

void StartSync::run(DomainRuntime& domain, const Done<Outcome>& done) {
    domain.change_service([](auto& service) { service.start_sync(system_now()); });
    done(Outcome{});
}

void StartHold::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    domain.change_service([&](auto& service) { service.start_hold(topic, system_now()); });
    done(Outcome{});
}

void Versions::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    domain.transfers().versions(what, done);
}

void Summarize::run(DomainRuntime& domain, const Done<Outcome>& done) const {
    domain.summary(done);
}

}  // namespace durability::runtime
