#include "service/report/departed_readers.hpp"

#include "service/replay/replay.hpp"
#include "service/ros/ros_graph.hpp"

namespace durability::service {
namespace {

// The status of a reader needs no figure of the store.
DomainSnapshot without_store(const DomainView& domain, Now now) {
    static const store::StoreStatus nothing;
    return {domain, nothing, now};
}

}  // namespace

void DepartedReaders::on_found(const DomainView& domain, const Guid& reader, Now now) {
    present_[reader] = owner_of(without_store(domain, now), Side::replay, reader);
}

void DepartedReaders::on_described(const DomainView& domain, const Guid& endpoint) {
    if (const auto reader = present_.find(endpoint); reader != present_.end())
        reader->second.node = domain.graph.node_of(endpoint);
}

void DepartedReaders::on_participant_lost(const DomainView& domain,
                                          const GuidPrefix& participant,
                                          Now now) {
    auto at = present_.lower_bound({participant, {}});
    while (at != present_.end() && at->first.prefix == participant)
        on_lost(domain, Guid{(at++)->first}, now);
}

void DepartedReaders::on_lost(const DomainView& domain, const Guid& reader, Now now) {
    const auto present = present_.extract(reader);
    if (!present) return;
    const DeliveryTable& deliveries = domain.replay.deliveries();
    for (const DeliveryTable::Match& match : deliveries.of_reader(reader)) {
        const Delivery& delivery = deliveries.all().at(match.key);
        const LateReader& late = delivery.readers().at(reader);
        if (late.is_daemon() || !late.has_replay) continue;
        ReaderStatus status = reader_status(without_store(domain, now), delivery, late);
        if (status.sent == 0) continue;
        status.owner = present.mapped();
        status.owner.silence = Duration{-1};
        status.owner.end_time = now.wall.time_since_epoch();
        if (departed_.size() == most) departed_.pop_front();
        departed_.push_back(std::move(status));
    }
}

}  // namespace durability::service
