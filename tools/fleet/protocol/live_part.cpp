#include "fleet/protocol/live_part.hpp"

#include "fleet/protocol/head.hpp"

#include "model/put_writer.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <tuple>

namespace durability::fleet {
namespace {

// Type, partitions and key.
using InstanceId = std::tuple<std::string, std::vector<std::string>, KeyHash>;

// What is equal in every daemon that has recorded a sample.
struct SampleMark {
    InstanceId instance;
    Timestamp written{};
    Lifecycle lifecycle{};
    std::string payload_digest;
    friend bool operator==(const SampleMark&, const SampleMark&) = default;
};
using NewestSamples = std::map<InstanceId, SampleMark>;

// Calls `visit` with each sample and its writer. An unregister changes no value, and is skipped.
Result<NewestSamples> newest_samples(
    ContentSource& content, const std::function<void(std::uint32_t, const SampleMark&)>& visit) {
    const TopicDescription& topic = content.description();
    NewestSamples newest;
    for (;;) {
        const auto next = content.next();
        if (!next) return tl::unexpected(next.error());
        if (*next == nullptr) return newest;
        const ContentSample& sample = **next;
        if (sample.meta.lifecycle == Lifecycle::unregister) continue;
        const GroupKey& group = topic.groups[topic.writers[sample.writer].group].key;
        const SampleMark mark{
            {group.type, group.partitions, sample.meta.key.value_or(InstanceKey{}).hash},
            sample.meta.source_timestamp,
            sample.meta.lifecycle,
            sha256_hex(sample.payload)};
        visit(sample.writer, mark);
        newest[mark.instance] = mark;
    }
}

}  // namespace

LivePart::LivePart(ContentSource& stored, const std::vector<std::string>& publishers)
    : stored_(stored) {
    for (const ContentWriter& writer : stored.description().writers) {
        const std::string name = writer.node.empty() ? to_string(writer.guid) : writer.node;
        // An earlier delivery may have the name of a node that is live now.
        is_live_.push_back(!is_put_writer(writer.guid) && std::ranges::count(publishers, name) > 0);
    }
}

Result<const ContentSample*> LivePart::next() {
    for (;;) {
        auto sample = stored_.next();
        if (!sample || *sample == nullptr || is_live_[(*sample)->writer]) return sample;
    }
}

Result<bool> has_newest_values_of(ContentSource& part, ContentSource& delivery) {
    std::map<std::uint32_t, SampleMark> undelivered;  // the last sample, by writer of `part`
    const auto heard = newest_samples(
        part, [&](std::uint32_t writer, const SampleMark& mark) { undelivered[writer] = mark; });
    if (!heard) return tl::unexpected(heard.error());
    if (heard->empty()) return false;
    const auto delivered = newest_samples(delivery, [&](std::uint32_t, const SampleMark& mark) {
        std::erase_if(undelivered, [&](const auto& last) { return last.second == mark; });
    });
    if (!delivered) return tl::unexpected(delivered.error());
    return undelivered.empty() && *heard == *delivered;
}

}  // namespace durability::fleet
