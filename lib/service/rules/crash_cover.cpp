#include "service/rules/crash_cover.hpp"

#include "model/cover_rule.hpp"

namespace durability::service {
namespace {

constexpr ServePolicy crash_cover{.outlives = ServePolicy::Outlives::crash,
                                  .is_shared_with_daemons = false,
                                  .hides_when_idle = true,
                                  .skips_streams = true};

}  // namespace

ServePolicy policy_of(const TopicRule* rule, DurabilityKind offered) {
    ServePolicy policy;
    if (rule == nullptr || exceeds_cover(*rule, offered)) return policy;
    if (asks_for_cover(*rule) && offered >= weakest_served(rule)) {
        policy = crash_cover;
        if (rule->after == ServeAfter::possible_crash)
            policy.outlives = ServePolicy::Outlives::possible_crash;
        if (rule->until == ServeUntil::launch_end) {
            policy.outlives = ServePolicy::Outlives::any_end_in_launch;
            policy.skips_streams = false;
        }
    }
    policy.readers = rule->readers;
    // The last message of a stream cannot mislead a reader that never gets it.
    if (!policy.has_readers()) policy.is_shared_with_daemons = policy.skips_streams = false;
    return policy;
}

void set_rule(ServedGroup& group, const TopicRule* rule) {
    group.rule = rule;
    group.policy = policy_of(rule, group.meta.key.durability);
}

bool applies_autodispose(const ServedGroup& group, const discovery::EndpointData& writer) {
    return writer.autodispose && (group.rule == nullptr || group.rule->autodispose) &&
           !group.policy.is_cover();
}

ServeVerdict judge_qos(const TopicRule* rule, const GroupKey& key, const EndpointQos& qos) {
    const ServeVerdict verdict = judge(rule, key.topic, key.durability);
    if (verdict != ServeVerdict::serve || !policy_of(rule, key.durability).is_cover())
        return verdict;
    if (!qos.liveliness.lease_duration.infinite() || !qos.deadline.infinite())
        return ServeVerdict::silence_is_signal;
    return qos.reliability == ReliabilityKind::reliable ? verdict : ServeVerdict::best_effort;
}

}  // namespace durability::service
