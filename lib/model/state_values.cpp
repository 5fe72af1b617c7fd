#include "model/state_values.hpp"

#include "base/byte_strings.hpp"
#include "base/md5.hpp"

#include <algorithm>

namespace durability {

void StateValues::add(const TopicDescription& topic, const ContentSample& sample) {
    last_received_ = sample.received;
    // An unregister is how a writer ends, and no part of the state that it left.
    if (sample.meta.lifecycle == Lifecycle::unregister) return;
    const GroupKey& key = topic.groups[topic.writers[sample.writer].group].key;
    const KeyHash instance = sample.meta.key.value_or(InstanceKey{}).hash;
    Buffer bytes;
    ByteWriter out(bytes);
    write_sized_text(out, key.type);
    for (const std::string& partition : key.partitions)
        write_sized_text(out, partition);
    if (sample.meta.lifecycle == Lifecycle::data) {
        out.bytes(value_digest_(key, sample.meta.source_timestamp, sample.payload));
    } else {
        out.u8(0);
        out.bytes(instance);
    }
    values_[sample.meta.id.writer].push_back({instance, md5(bytes)});
}

StateValues::Digest StateValues::digest(const std::set<Guid>& writers) const {
    std::set<Digest> of_writers;
    for (const auto& [writer, values] : values_) {
        if (!writers.empty() && !writers.contains(writer)) continue;
        std::vector<Value> sorted = values;
        std::ranges::stable_sort(sorted, {}, &Value::instance);
        Buffer bytes;
        for (const Value& value : sorted)
            ByteWriter(bytes).bytes(value.digest);
        of_writers.insert(md5(bytes));
    }
    Buffer bytes;
    for (const Digest& one : of_writers)
        ByteWriter(bytes).bytes(one);
    return md5(bytes);
}

bool StateValues::is_within(const StateValues& other, const std::set<Guid>& writers) const {
    std::set<Digest> theirs;
    for (const auto& [writer, values] : other.values_) {
        for (const Value& value : values)
            theirs.insert(value.digest);
    }
    const auto is_theirs = [&](const Value& value) { return theirs.contains(value.digest); };
    return std::ranges::all_of(values_, [&](const auto& one) {
        return !writers.contains(one.first) || std::ranges::all_of(one.second, is_theirs);
    });
}

}  // namespace durability
