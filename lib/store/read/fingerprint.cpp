#include "store/read/fingerprint.hpp"

#include "base/byte_strings.hpp"
#include "base/invariant.hpp"

#include <algorithm>

namespace durability::store {

Status Fingerprint::step() {
    constexpr std::size_t slice_bytes = 1U << 20U;
    for (std::size_t done = 0; content_ && done < slice_bytes;) {
        const auto sample = content_->next();
        if (!sample) return tl::unexpected(sample.error());
        if (*sample == nullptr) {
            content_.reset();
        } else {
            add(**sample);
            done += (*sample)->payload.size() + largest_sample_header;
        }
    }
    return {};
}

void Fingerprint::add(const ContentSample& sample) {
    last_received_ = sample.received;
    // An unregister is how a writer ends, and no part of the state that it left.
    if (sample.meta.lifecycle == Lifecycle::unregister) return;
    const TopicDescription& topic = content_->description();
    const GroupKey& key = topic.groups[topic.writers[sample.writer].group].key;
    const KeyHash instance = sample.meta.key.value_or(InstanceKey{}).hash;
    Buffer bytes;
    ByteWriter out(bytes);
    write_sized_text(out, key.type);
    for (const std::string& partition : key.partitions)
        write_sized_text(out, partition);
    if (sample.meta.lifecycle == Lifecycle::data) {
        out.bytes(options_.value_digest(key, sample.meta.source_timestamp, sample.payload));
    } else {
        out.u8(0);
        out.bytes(instance);
    }
    values_[sample.meta.id.writer].push_back({instance, md5(bytes)});
}

Digest Fingerprint::digest(const std::set<Guid>& writers) const {
    invariant(is_complete(), "a digest covers all samples");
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

bool Fingerprint::is_within(const Fingerprint& other, const std::set<Guid>& writers) const {
    invariant(is_complete() && other.is_complete(), "a comparison covers all samples");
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

}  // namespace durability::store
