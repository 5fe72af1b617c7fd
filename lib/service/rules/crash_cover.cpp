#include "service/rules/crash_cover.hpp"

namespace durability::service {

bool is_crash_cover(const TopicRule* rule, DurabilityKind offered) {
    return rule != nullptr && rule->after == ServeAfter::crash &&
           offered == DurabilityKind::transient_local && offered >= weakest_served(rule);
}

bool is_crash_cover(const ServedGroup& group) {
    return is_crash_cover(group.rule, group.meta.key.durability);
}

bool applies_autodispose(const ServedGroup& group, const discovery::EndpointData& writer) {
    return writer.autodispose && (group.rule == nullptr || group.rule->autodispose) &&
           !is_crash_cover(group);
}

ServeVerdict judge_qos(const TopicRule* rule, const GroupKey& key, const EndpointQos& qos) {
    const ServeVerdict verdict = judge(rule, key.topic, key.durability);
    if (verdict != ServeVerdict::serve || !is_crash_cover(rule, key.durability)) return verdict;
    if (!qos.liveliness.lease_duration.infinite() || !qos.deadline.infinite())
        return ServeVerdict::silence_is_signal;
    return qos.reliability == ReliabilityKind::reliable ? verdict : ServeVerdict::best_effort;
}

std::string_view why_withheld(const Publisher& publisher, const discovery::Location& reader) {
    if (publisher.is_live()) return "its publisher is alive";
    if (publisher.end == Publisher::End::exit) return "its publisher exited cleanly";
    if (!publisher.location.is_local) return "its publisher ran on another host";
    if (publisher.end == Publisher::End::unknown) return "the daemon did not see its publisher end";
    if (publisher.outdated_for >=
        (reader.is_confined ? Publisher::Readers::all : Publisher::Readers::unconfined))
        return "a publisher that is not recorded came after it";
    if (!discovery::could_reach(publisher.location, reader))
        return "its publisher could not reach the host";
    return {};
}

}  // namespace durability::service
