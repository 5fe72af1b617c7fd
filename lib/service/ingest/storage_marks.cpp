#include "service/ingest/storage_marks.hpp"

#include "base/invariant.hpp"
#include "discovery/matching.hpp"
#include "service/rules/observed_groups.hpp"

#include <algorithm>
#include <chrono>

namespace durability::service {
namespace {

// With more exceptions a reader has no mark, so that its announcement fits one packet.
constexpr std::size_t max_mark_exceptions = 16;
// How long a discarded sample is announced, and the longest delay of its acknowledgement.
constexpr Duration discard_notice = std::chrono::seconds{10};
// Cyclone DDS acknowledges an announcement before another thread applies it.
constexpr Duration mark_processing = std::chrono::milliseconds{250};

bool outlives_its_writers(const ServedGroup* group) {
    return group != nullptr && !group->policy.is_cover() && !is_observed(*group);
}

bool can_wait_for_storage(const discovery::EndpointData& writer) {
    return writer.qos.reliability == ReliabilityKind::reliable &&
           writer.qos.durability != DurabilityKind::volatile_;
}

}  // namespace

bool StorageMarks::has_kept_group(const std::string& topic) const {
    return std::ranges::any_of(context_.groups.of_topic(topic), outlives_its_writers);
}

StorageMarks::Exception& StorageMarks::add(const discovery::EndpointData& writer, MonoTime now) {
    const auto [entry, is_new] = exceptions_.try_emplace(writer.guid, Exception{writer.topic});
    if (is_new) {
        changed_.insert(writer.topic);
        if (has_kept_group(writer.topic)) delays_[writer.guid] = after(now, discard_notice);
    }
    return entry->second;
}

void StorageMarks::review(const discovery::EndpointData& writer,
                          const ServedGroup* group,
                          MonoTime now) {
    if (!can_wait_for_storage(writer)) return;
    changed_.insert(writer.topic);
    if (!outlives_its_writers(group)) {
        add(writer, now).is_permanent = true;
        expiries_.erase(writer.guid);
    } else if (!expiries_.contains(writer.guid)) {
        forget(writer.guid);
    }
}

void StorageMarks::on_discarded(const Guid& writer, MonoTime now) {
    const discovery::EndpointData* const data = sedp_.find_writer(writer);
    if (data == nullptr || !can_wait_for_storage(*data) || add(*data, now).is_permanent) return;
    expiries_[writer] = after(now, discard_notice);
}

void StorageMarks::forget(const Guid& writer) {
    if (const auto known = exceptions_.extract(writer)) changed_.insert(known.mapped().topic);
    expiries_.erase(writer);
    delays_.erase(writer);
}

Buffer StorageMarks::user_data_of(const discovery::EndpointData& reader) const {
    Buffer data = types::type_hash_in(reader.qos.user_data);
    if (reader.qos.reliability != ReliabilityKind::reliable || !has_kept_group(reader.topic))
        return data;
    std::string mark = "durabilityd=stores";
    std::size_t count = 0;
    for (const Guid& guid : sedp_.of_topic(reader.topic)) {
        const auto* const writer = exceptions_.contains(guid) ? sedp_.find_writer(guid) : nullptr;
        if (writer == nullptr ||
            discovery::match(*writer, reader) != discovery::MismatchReason::none)
            continue;
        if (++count > max_mark_exceptions) return data;
        mark += (count == 1 ? ";except=" : ",") + to_hex(to_octets(guid));
    }
    mark += ';';
    data.insert(data.end(), mark.begin(), mark.end());
    return data;
}

std::set<std::string> StorageMarks::take_changed(MonoTime now) {
    for (auto at = expiries_.begin(); at != expiries_.end();) {
        const auto [writer, expiry] = *at++;
        if (expiry <= now) forget(writer);
    }
    return std::exchange(changed_, {});
}

std::vector<const discovery::EndpointData*> StorageMarks::release(const IsInformed& is_informed,
                                                                  MonoTime now) {
    invariant(changed_.empty(), "the marks are announced before their receipt is checked");
    std::vector<const discovery::EndpointData*> released;
    for (auto& [guid, end] : delays_) {
        const discovery::EndpointData* const writer = sedp_.find_writer(guid);
        if (writer == nullptr) continue;
        if (is_informed(*writer)) end = std::min(end, after(now, mark_processing));
        if (end <= now) released.push_back(writer);
    }
    std::erase_if(delays_, [&](const auto& entry) { return entry.second <= now; });
    return released;
}

MonoTime StorageMarks::next_deadline() const {
    MonoTime due = changed_.empty() ? MonoTime::max() : MonoTime::min();
    for (const auto* times : {&expiries_, &delays_}) {
        for (const auto& [writer, time] : *times)
            due = std::min(due, time);
    }
    return due;
}

}  // namespace durability::service
