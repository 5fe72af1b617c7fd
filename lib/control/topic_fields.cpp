// The JSON of the replies that describe one topic: `instances`, `explain`, `show` and `rules`.
#include "control/shared_fields.hpp"

namespace durability::control {

static void fields(const Visitor& v, InstanceStatus& instance) {
    v.field("domain", instance.domain);
    v.name("topic", instance.topic);
    v.name("type", instance.type);
    v.optional_name("key", instance.key);
    v.field("key_hash", instance.key_hash);
    v.field("state", instance.state);
    v.field("samples", instance.samples);
    v.field("operations", instance.operations);
    v.field("writers", instance.writers, or_default);
    if (v.is_reading()) std::erase(instance.writers, unknown_guid);
    v.field("received_ns", instance.received_ns);
}

void fields(const Visitor& v, InstanceList& list) {
    v.field("groups", list.groups);
    v.field("keyed", list.keyed);
    v.field("total", list.total);
    v.field("instances", list.instances);
}

static void fields(const Visitor& v, GroupExplanation& group, std::uint32_t domain) {
    fields(v, group.topic, domain);
    v.field("type_description", group.type_description);
    v.optional_name("key", group.key);
    v.optional("ended_writers", group.ended_writers, each(in_domain(domain)));
}

static void fields(const Visitor& v, EndpointExplanation& endpoint) {
    v.field("guid", endpoint.guid);
    v.field("vendor", endpoint.vendor);
    fields(v, endpoint.owner);
    v.name("type", endpoint.type);
    v.field("durability", endpoint.durability);
    v.field("reliable", endpoint.reliable);
    v.field("partitions", endpoint.partitions, names_in("name"));
    v.optional_name("reason", endpoint.reason);
    v.optional_name("cure", endpoint.cure);
}

static void fields(const Visitor& v, WriterExplanation& writer) {
    fields(v, static_cast<EndpointExplanation&>(writer));
    v.output("served", writer.group.has_value());
    v.optional("group", writer.group);
}

static void fields(const Visitor& v, ReaderMatch& match, std::uint32_t domain) {
    v.field("group", match.group);
    bool matches = match.served.has_value();
    v.field("matches", matches);
    if (matches) {
        v.assume(match.served, {ReaderStatus{}});
        v.optional("served", match.served, in_domain(domain));
        return;
    }
    v.optional_name("policy", match.policy);
    v.optional_name("offered", match.offered);
    v.optional_name("requested", match.requested);
    v.optional_name("cure", match.cure);
}

static void fields(const Visitor& v, ReaderExplanation& reader, std::uint32_t domain) {
    fields(v, static_cast<EndpointExplanation&>(reader));
    v.field("groups", reader.groups, each(in_domain(domain)));
}

static void fields(const Visitor& v, LaunchProcess& process) {
    v.name("name", process.name);
    v.field("role", process.role);
    v.field("running", process.is_running);
}

static void fields(const Visitor& v, LaunchExplanation& launch) {
    v.name("publisher", launch.publisher);
    v.optional("processes", launch.processes);
}

static void fields(const Visitor& v, TopicExplanation& topic) {
    v.field("domain", topic.domain);
    v.name("topic", topic.topic);
    v.field("groups", topic.groups, each(in_domain(topic.domain)));
    v.field("writers", topic.writers);
    v.field("readers", topic.readers, each(in_domain(topic.domain)));
    v.field("remarks", topic.remarks, or_default);
    v.optional("launches", topic.launches);
}

void fields(const Visitor& v, Explanation& explanation) {
    v.field("explained", explanation.topics);
}

static void fields(const Visitor& v, ShownValue& value) {
    v.field("name", value.name);
    v.field("value", value.value);
    v.field("origin", value.origin, enum_up_to<ValueOrigin::stored>);
    v.optional_name("where", value.where);
}

static void fields(const Visitor& v, ShownGroup& group, std::uint32_t domain) {
    fields(v, group.topic, domain);
    v.field("values", group.values);
}

void fields(const Visitor& v, Shown& shown) {
    v.field("shown", shown.topics, rows_of_domains(&ShownTopic::groups));
    if (!v.is_reading()) return;
    for (ShownTopic& topic : shown.topics)
        topic.topic = topic.groups.front().topic.topic;
}

static void fields(const Visitor& v, RuleForTopic& rule) {
    v.name("where", rule.where);
    v.field("exact", rule.is_exact);
    v.optional("storage", rule.storage, [&rule](const Visitor& member, StorageKind& kind) {
        if (!enum_up_to<StorageKind::memory>(member, kind)) rule.storage.reset();
    });
    v.field("partial", rule.is_partial);
    v.field("crash_cover", rule.crash_cover);
    v.field("until_launch_ends", rule.until_launch_ends);
    v.field("local_readers", rule.local_readers);
    v.field("flush_ns", rule.flush);
    v.field("each_node", rule.each_node);
    v.field("hold_ns", rule.hold);
    v.name("options", rule.options);
}

void fields(const Visitor& v, TopicRules& rules) {
    v.field("rules_for_topic", rules.rules);
}

}  // namespace durability::control
