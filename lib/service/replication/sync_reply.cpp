#include "service/replication/sync_reply.hpp"

#include "discovery/peer_facts.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"
#include "service/replication/live_writers.hpp"

namespace durability::service {

namespace {

// Whether the group has samples that a daemon at that location may get (rule H3).
bool is_offered(const DomainParts& parts, const ServedGroup& group, const Location& peer) {
    const auto is_passed = [&](const Guid& source) {
        return is_passed_to_daemons(source, parts.sources.of(source));
    };
    return group.policy.is_shared_with_daemons &&
           (!group.meta.key.stays_on_host || peer.is_local) &&
           (!group.policy.is_for_local_readers() || peer.is_on_this_machine()) &&
           std::ranges::any_of(group.authors, is_passed);
}

// Whether this daemon has followed the source's writer past the gap, or to its end, without a loss.
bool has_recorded(const DomainParts& parts, const ServedGroup& group, const SyncRequest::Gap& gap) {
    const LossTable& losses = parts.ingest.losses();
    if (losses.concerns(group.meta.key, gap.source)) return false;
    if (gap.last.value > 0 && losses.is_recorded_by_peer(group.meta.key, {gap.source, gap.last}))
        return true;
    for (const auto& [guid, writer] : group.writers) {
        if (writer.source != gap.source) continue;
        const auto status = parts.ingest_side.writer_status(guid);
        return gap.last.value == 0 ? has_all_samples(writer, status)
                                   : status && status->received >= gap.last;
    }
    const Publisher& publisher = parts.sources.of(gap.source);
    return group.authors.contains(gap.source) &&
           publisher.origin == Publisher::Origin::discovered &&
           (publisher.end == Publisher::End::exit || publisher.end == Publisher::End::crash);
}

std::uint32_t filled_gaps(const DomainParts& parts,
                          const ServedGroup& group,
                          const SyncRequest& request) {
    std::uint32_t filled = 0;
    for (std::size_t i = 0; i < request.gaps.size(); ++i)
        filled |= has_recorded(parts, group, request.gaps[i]) ? 1U << i : 0U;
    return filled;
}

// The writers whose samples all preceded the peer's round. Those that will show the peer a gap come
// first. The others will send it a backlog, which only their clocks can order.
void add_recorded(const DomainParts& parts,
                  const ServedGroup& group,
                  const SyncRequest::Channel& channel,
                  SyncReply& reply) {
    if (parts.ingest.writers().delays(group.meta.key.topic)) return;
    const Delivery& delivery = *parts.replay.deliveries().find(channel.writer, channel.reader);
    const MonoTime round = delivery.readers().at(channel.reader).waiting_since;
    for (const auto& [guid, writer] : group.writers) {
        const auto status = parts.ingest_side.writer_status(guid);
        const LossTable& losses = parts.ingest.losses();
        if (!status || status->received.value == 0 ||
            writer.first_samples.last_arrived() >= round ||
            losses.concerns(group.meta.key, writer.source))
            continue;
        const SyncRequest::Gap last{writer.source, status->received};
        if (discovery::forgets_acknowledged(writer.data.vendor, writer.data.qos.durability)) {
            reply.recorded.insert(reply.recorded.begin(), last);
        } else if (writer.source == guid &&
                   (parts.sources.has_verified_clock(guid) ||
                    losses.is_recorded_by_peer(group.meta.key, {guid, last.last}))) {
            reply.recorded.push_back(last);
        }
    }
}

bool is_held(const DomainParts& parts, const ServedGroup& group, MonoTime now) {
    const Duration hold = hold_of(group.rule);
    return hold > Duration{} && std::ranges::any_of(group.authors, [&](const Guid& source) {
               const Publisher& publisher = parts.sources.of(source);
               return publisher.is_of_earlier_boot && now < after(publisher.held_since, hold);
           });
}

// The latest loss stands for all. It names no source if there are others, so no copy can end it.
void add_loss(const DomainParts& parts, const ServedGroup& group, SyncReply& reply) {
    const LossTable& losses = parts.ingest.losses();
    const Loss* const loss = losses.find(group.meta.key);
    if (loss == nullptr || reply.losses.size() == SyncReply::most_losses) return;
    const Guid source = losses.of_topic(loss->topic).size() == 1 ? loss->writer : Guid{};
    reply.losses.push_back({group.replay.guid.entity,
                            loss->cause,
                            loss->samples,
                            loss->limit,
                            {source, loss->last},
                            loss->lifetime.count()});
}

HistoryAnswer send_history(const DomainParts& parts,
                           const SyncRequest::Channel& channel,
                           const HistoryRequest& request) {
    const Delivery* const delivery = parts.replay.deliveries().find(channel.writer, channel.reader);
    if (delivery == nullptr) return HistoryAnswer::pending;
    if (!delivery->readers().at(channel.reader).is_daemon()) return HistoryAnswer::unable;
    return parts.replay.request_history(channel.writer, channel.reader, request);
}

}  // namespace

bool expects_gap_samples(const DomainParts& parts, const SyncRequest& request) {
    return std::ranges::any_of(request.gaps, [&](const SyncRequest::Gap& gap) {
        const ServedGroup* const group = parts.context.groups.of_writer(gap.source);
        const auto status = parts.ingest_side.writer_status(gap.source);
        return group != nullptr &&
               !parts.sources.is_silent(*group, group->writers.at(gap.source)) &&
               (!status || status->received < gap.last);
    });
}

bool delays_gap_samples(const DomainParts& parts, const SyncRequest& request) {
    return std::ranges::any_of(request.gaps, [&](const SyncRequest::Gap& gap) {
        return parts.ingest.writers().delays(request.topic, {gap.source, gap.last});
    });
}

std::optional<SyncReply> serve_sync_request(const DomainParts& parts,
                                            const GuidPrefix& peer,
                                            const SyncRequest& request,
                                            std::uint64_t ticket,
                                            MonoTime now) {
    SyncReply reply{request.ticket};
    std::vector<std::pair<const ServedGroup*, SyncRequest::Channel>> wanted;
    const Location location = parts.replay_side.spdp().location_of(peer);
    for (const ServedGroup* group : parts.context.groups.of_topic(request.topic)) {
        if (group->state != ServedGroup::State::open) {
            reply.is_partial = reply.is_partial || group->origin == ServedGroup::Origin::store;
            continue;
        }
        if (!is_offered(parts, *group, location)) continue;
        const GroupMeta& meta = group->meta;
        const EntityId writer = group->replay.guid.entity;
        const auto channel =
            std::ranges::find(request.channels, writer, &SyncRequest::Channel::writer);
        if (channel == request.channels.end()) {
            reply.offers.push_back({writer,
                                    meta.key.stays_on_host,
                                    meta.qos.lifespan,
                                    meta.qos.durability_service.value_or(DurabilityServiceQos{}),
                                    is_held(parts, *group, now),
                                    kept_depth(meta.contract)});
        } else if (channel->reader != Guid{}) {
            wanted.emplace_back(group, *channel);
        }
    }
    // The groups are sent together, so that a history keeps its order across them.
    reply.offers.resize(std::min(reply.offers.size(), SyncReply::most_offers));
    if (!reply.offers.empty()) return reply;

    bool is_pending = delays_gap_samples(parts, request);
    const HistoryRequest history{ticket, request.held, request.is_first};
    for (const auto& [group, channel] : wanted) {
        const HistoryAnswer answer = send_history(parts, channel, history);
        is_pending = is_pending || answer == HistoryAnswer::pending;
        reply.is_partial = reply.is_partial || answer == HistoryAnswer::unable;
        add_loss(parts, *group, reply);
        const std::uint32_t filled = filled_gaps(parts, *group, request);
        reply.filled_gaps |= filled;
        const std::size_t recorded = reply.recorded.size();
        if (answer == HistoryAnswer::complete) add_recorded(parts, *group, channel, reply);
        if (filled != 0 || reply.recorded.size() > recorded)
            reply.depth = std::min(reply.depth, kept_depth(group->meta.contract));
    }
    reply.recorded.resize(std::min(reply.recorded.size(), SyncReply::most_recorded));
    if (!is_pending) reply.live_writers = count_live_writers(parts, request.topic, peer).discovered;
    return is_pending ? std::nullopt : std::optional(reply);
}

}  // namespace durability::service
