#include "service/replay/delivery_table.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

bool DeliveryTable::admits(const discovery::EndpointData& reader, std::size_t pairs, Now now) {
    const std::uint64_t limit = context_.config.limits.matches;
    if (pairs == 0 || matches() + pairs <= limit) {
        refused_.erase(reader.guid);
        return true;
    }
    if (!refused_.insert(reader.guid).second) return false;
    context_.report(make_event(EventKind::ResourceLimit,
                               {{"limit", "limits.matches"},
                                {"domain", std::to_string(context_.domain)},
                                {"topic", reader.topic},
                                {"refused", to_string(reader.guid)},
                                {"value", std::to_string(limit)}}),
                    "matches",
                    now);
    return false;
}

void DeliveryTable::add(const DeliveryKey& key, ServedGroup& group, LateReader reader, Now now) {
    Delivery& delivery =
        deliveries_.try_emplace(key, key, group, context_, progress_, facts_).first->second;
    const bool is_new = matches_.try_emplace({reader.data.guid, key.writer}, &delivery).second;
    invariant(is_new, "a reader is matched once by each replay writer");
    delivery.add_reader(std::move(reader), now);
    schedule(delivery, MonoTime::min());
}

void DeliveryTable::remove(const Match& match) {
    Delivery& delivery = deliveries_.at(match.key);
    delivery.remove_reader(match.reader);
    matches_.erase({match.reader, match.key.writer});
    has_freed_ = true;
    wake_reader(match.reader);
    const bool is_empty = delivery.readers().empty();
    schedule(delivery, is_empty ? MonoTime::max() : MonoTime::min());
    if (is_empty) deliveries_.erase(match.key);
}

Delivery* DeliveryTable::find(const DeliveryKey& key) {
    const auto found = deliveries_.find(key);
    return found == deliveries_.end() ? nullptr : &found->second;
}

Delivery* DeliveryTable::find(EntityId writer, const Guid& reader) const {
    const auto match = matches_.find({reader, writer});
    return match == matches_.end() ? nullptr : match->second;
}

std::vector<DeliveryTable::Match> DeliveryTable::of_participant(
    const GuidPrefix& participant) const {
    std::vector<Match> found;
    for (auto at = matches_.lower_bound({{participant, {}}, {}});
         at != matches_.end() && at->first.first.prefix == participant;
         ++at)
        found.push_back({at->first.first, at->second->key()});
    return found;
}

std::vector<DeliveryTable::Match> DeliveryTable::of_reader(const Guid& reader) const {
    std::vector<Match> found;
    for (auto at = matches_.lower_bound({reader, {}});
         at != matches_.end() && at->first.first == reader;
         ++at)
        found.push_back({reader, at->second->key()});
    return found;
}

std::vector<Delivery*> DeliveryTable::of_group(const ServedGroup& group) {
    std::vector<Delivery*> found;
    for (auto& [key, delivery] : of_writer(deliveries_, group.replay.guid.entity))
        found.push_back(&delivery);
    return found;
}

std::vector<Delivery*> DeliveryTable::wake_topic(const std::string& topic) {
    std::vector<Delivery*> found;
    for (const ServedGroup* group : context_.groups.of_topic(topic))
        std::ranges::copy(of_group(*group), std::back_inserter(found));
    std::ranges::for_each(found, [this](const Delivery* delivery) { wake(*delivery); });
    return found;
}

std::vector<Delivery*> DeliveryTable::active_of(const std::string& topic) {
    std::vector<Delivery*> found;
    for (const ServedGroup* group : context_.groups.of_topic(topic)) {
        for (const DeliveryKey& key : of_writer(active_, group->replay.guid.entity))
            found.push_back(find(key));
    }
    return found;
}

void DeliveryTable::wake_reader(const Guid& reader) {
    for (const Match& match : of_reader(reader))
        due_.set(match.key, MonoTime::min());
}

void DeliveryTable::wake_participant(const GuidPrefix& participant) {
    for (const Match& match : of_participant(participant))
        due_.set(match.key, MonoTime::min());
}

void DeliveryTable::wake_active() {
    for (const DeliveryKey& key : active_)
        due_.set(key, MonoTime::min());
}

void DeliveryTable::schedule(const Delivery& delivery, MonoTime due) {
    due_.set(delivery.key(), due);
    const bool is_active = std::ranges::any_of(delivery.readers(), [](const auto& entry) {
        return entry.second.state != LateReader::State::done;
    });
    if (is_active) {
        active_.insert(delivery.key());
    } else {
        active_.erase(delivery.key());
    }
    // Ingest reports live samples only while they can outdate a history that is on its way.
    const auto& groups = context_.groups.of_topic(delivery.group().meta.key.topic);
    const bool is_minded = std::ranges::any_of(groups, [this](const ServedGroup* group) {
        return !of_writer(active_, group->replay.guid.entity).empty();
    });
    for (ServedGroup* group : groups)
        group->is_minded = is_minded;
}

void DeliveryTable::check_invariants() const {
    std::size_t readers = 0;
    for (const auto& [key, delivery] : deliveries_) {
        delivery.check_invariants();
        invariant(!delivery.readers().empty(), "a delivery ends with its last reader");
        readers += delivery.readers().size();
    }
    invariant(readers == matches(), "the readers of all deliveries are counted");
}

}  // namespace durability::service
