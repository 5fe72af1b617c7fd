#include "service/replication/topic_fetch.hpp"

#include "service/ingest/ingest.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/topics/topic_manager.hpp"

namespace durability::service {

namespace {

// A fetch without progress starts again after this time.
constexpr Duration fetch_timeout = std::chrono::seconds{6};
// Of one request, which then fits SyncMessage::most_request_bytes.
constexpr std::size_t most_held_ranges = 150;
constexpr std::size_t most_channels = 64;

}  // namespace

TopicFetch::TopicFetch(
    const DomainParts& parts, GuidPrefix peer, std::string topic, MonoTime due, MonoTime now)
    : parts_(parts),
      peer_(peer),
      due_(due),
      request_{.topic = std::move(topic), .is_first = due == MonoTime::min()},
      progress_at_(now) {}

bool TopicFetch::step(Now now) {
    hold_copies();
    watch_progress(now.mono);
    if (phase_ == Phase::opening && open_channels(now)) list_numbers(Phase::listing);
    if (!listings_.empty()) return false;
    if (phase_ == Phase::listing) make_request();
    if (phase_ != Phase::verifying) return false;
    end_filled_losses();
    inherit_losses(now);
    return true;
}

// A group may have been removed on either side, so a stalled fetch starts again.
void TopicFetch::watch_progress(MonoTime now) {
    std::uint64_t progress = 0;
    for (const auto& [writer, offer] : offers_) {
        if (const auto status = parts_.ingest_side.writer_status({peer_, writer}))
            progress += status->samples + status->fragments;
    }
    if (std::exchange(progress_, progress) != progress) progress_at_ = now;
    if (now < after(progress_at_, fetch_timeout)) return;
    is_stalled_ = true;
    progress_at_ = now;
    if (!listings_.empty()) return;
    offers_.clear();
    phase_ = Phase::opening;
}

ServedGroup* TopicFetch::open_group(const GroupOffer& offer,
                                    discovery::EndpointData writer,
                                    Now now) {
    // The offer stands for the writer that this daemon would have discovered.
    writer.qos.lifespan = offer.lifespan;
    writer.qos.durability_service = offer.retention;
    writer.qos.history = {};
    Ingest& ingest = parts_.ingest;
    const Admission::Candidate candidate = ingest.admission().judge(writer);
    if (writer.topic != request_.topic || candidate.verdict != ServeVerdict::serve ||
        !policy_of(candidate.rule, writer.qos.durability).is_shared_with_daemons ||
        (offer.stays_on_host && !candidate.location.is_local))
        return nullptr;
    const GroupKey key = ingest.admission().key_for(writer, offer.stays_on_host);
    if (parts_.context.groups.find(key) == nullptr &&
        ingest.recorder().copies().is_fleet_topic(key.topic))
        return nullptr;
    ServedGroup* const group = ingest.opener().open_for(writer, key, now);
    if (group != nullptr && group->state != ServedGroup::State::failed) return group;
    is_partial_ = true;
    return nullptr;
}

bool TopicFetch::open_channels(Now now) {
    request_.channels.clear();
    is_partial_ = false;
    const std::size_t groups = parts_.context.groups.size();
    for (const auto& [id, offer] : offers_) {
        const discovery::EndpointData* const writer =
            parts_.ingest_side.sedp().find_writer({peer_, id});
        if (writer == nullptr) continue;
        ServedGroup* const group = open_group(offer, *writer, now);
        if (group == nullptr) {
            request_.channels.push_back({id, {}});
        } else if (group->state == ServedGroup::State::open) {
            targets_.emplace(id, Target{group->meta.key, group->authors});
            const EntityId reader = parts_.ingest.writers().add_daemon_writer(*group, *writer, now);
            parts_.topics.note_copied_type(*group, *writer, now);
            if (!group->types.is_awaited())
                request_.channels.push_back({id, {parts_.ingest_side.prefix(), reader}});
        }
    }
    // A reader that is new, or that the peer still knows from before a reboot, has nothing.
    if (parts_.context.groups.size() > groups) request_.is_first = true;
    return request_.channels.size() == offers_.size();
}

void TopicFetch::list_numbers(Phase next) {
    phase_ = next;
    stored_ = {};
    if (next == Phase::verifying ? request_.gaps.empty() : offers_.empty()) return;
    parts_.ingest.recorder().submit();
    for (const ServedGroup* group : parts_.context.groups.of_topic(request_.topic)) {
        if (group->state != ServedGroup::State::open) continue;
        // A copy from another host shows that its writer only seems confined.
        if (group->meta.key.stays_on_host && !parts_.replay_side.spdp().location_of(peer_).is_local)
            continue;
        const std::uint64_t ticket = *listings_.insert(parts_.context.next_ticket()).first;
        parts_.context.commands.emplace_back(store::ListSamples{.ticket = ticket,
                                                                .group = group->handle,
                                                                .from = store::max_arrival,
                                                                .lists_numbers = true});
    }
}

void TopicFetch::on_listed(const store::SamplesListed& listed) {
    if (listings_.erase(listed.ticket) != 0)
        stored_.ranges.insert(listed.numbers.ranges.begin(), listed.numbers.ranges.end());
}

void TopicFetch::make_request() {
    phase_ = Phase::requested;
    request_.ticket = parts_.context.next_ticket();
    // Live sources come first, then those that ended last. The peer knows what it has sent of
    // others.
    std::multimap<std::uint64_t, Guid, std::greater<>> by_age;
    for (const auto& [source, ranges] : stored_.ranges) {
        const PublisherLife& life = parts_.sources.life_of(source);
        by_age.emplace(life.publisher.is_live() ? UINT64_MAX : life.end_order, source);
    }
    request_.held = {};
    std::size_t ranges = 0;
    for (const auto& [age, source] : by_age) {
        const std::size_t more = stored_.ranges.at(source).size();
        if (ranges + more > most_held_ranges) continue;
        ranges += more;
        request_.held.ranges.insert(stored_.ranges.extract(source));
    }
    request_.gaps.clear();
    for (const Loss* loss : parts_.ingest.losses().of_topic(request_.topic)) {
        if (loss->is_gap() && request_.gaps.size() < SyncRequest::most_gaps)
            request_.gaps.push_back({loss->writer, loss->last});
    }
}

void TopicFetch::on_reply(const SyncReply& reply) {
    if (phase_ != Phase::requested || reply.ticket != request_.ticket) return;
    if (reply.offers.empty() || offers_.size() + reply.offers.size() > most_channels) {
        is_partial_ = is_partial_ || reply.is_partial || !reply.offers.empty();
        reply_ = reply;
        return list_numbers(Phase::verifying);
    }
    for (const GroupOffer& offer : reply.offers)
        offers_[offer.writer] = offer;
    phase_ = Phase::opening;
}

std::uint64_t TopicFetch::depth_at_peer(const GroupKey& key) const {
    std::optional<std::uint64_t> depth;
    for (const auto& [id, target] : targets_) {
        if (target.key == key && offers_.contains(id))
            depth = std::min(depth.value_or(UINT64_MAX), offers_.at(id).depth);
    }
    return depth.value_or(reply_.depth);
}

// A log needs every number. Under KEEP_LAST some are replaced by now, so it is enough that a peer
// with at least the same depth has had no loss.
void TopicFetch::end_filled_losses() {
    std::map<Guid, SequenceNumber> recorded;
    for (const auto& [source, last] : reply_.recorded)
        recorded[source] = last;
    for (ServedGroup* group : parts_.context.groups.of_topic(request_.topic)) {
        const Contract& contract = group->meta.contract;
        const bool is_log = contract.history == ContractHistory::keep_all;
        const bool is_complete =
            !is_partial_ && kept_depth(contract) <= depth_at_peer(group->meta.key);
        if (is_complete && !is_log) parts_.ingest.recorder().on_fetched(*group, recorded);
        parts_.ingest.losses().end_if(group->meta.key, [&](const Loss& loss) {
            const auto gap =
                std::ranges::find(request_.gaps, SyncRequest::Gap{loss.writer, loss.last});
            if (!loss.is_gap() || gap == request_.gaps.end()) return false;
            const auto place = static_cast<unsigned>(gap - request_.gaps.begin());
            const bool is_vouched = is_complete && (reply_.filled_gaps >> place & 1U) != 0 &&
                                    (!is_log || loss.samples == 0);
            const bool is_stored =
                loss.samples > 0 && stored_.contains(loss.writer, {loss.first, loss.last});
            if (!is_vouched && !is_stored) return false;
            group->gaps.forget(loss.writer);
            return true;
        });
    }
}

// A copy must not reach a reader sooner than its original (rule H7).
void TopicFetch::hold_copies() {
    for (const auto& [id, target] : targets_) {
        if (!offers_.contains(id) || !offers_.at(id).is_held) continue;
        if (const ServedGroup* const group = parts_.context.groups.find(target.key))
            parts_.ingest.recorder().copies().hold_new(*group, target.earlier_authors);
    }
}

// A daemon that had a history of its own knows best what that lacks.
void TopicFetch::inherit_losses(Now now) {
    for (const GroupLoss& told : reply_.losses) {
        const auto target = targets_.find(told.writer);
        if (target == targets_.end()) continue;
        const std::set<Guid>& earlier = target->second.earlier_authors;
        const ServedGroup* const group = parts_.context.groups.find(target->second.key);
        const auto is_live = [&](const Guid& source) { return group->has_writer_of(source); };
        if (group == nullptr || !std::ranges::all_of(earlier, is_live) ||
            earlier.contains(told.gap.source) || std::ranges::includes(earlier, group->authors) ||
            parts_.ingest.losses().concerns(group->meta.key, told.gap.source))
            continue;
        // The writer has skipped nothing here, and its samples only wait for this fetch.
        const auto own = parts_.ingest_side.writer_status(told.gap.source);
        if (own && own->samples > 0 && own->received >= told.gap.last &&
            std::cmp_equal(own->samples, own->received.value))
            continue;
        Loss loss{told.cause, told.samples, told.limit, told.gap.source, told.gap.last};
        loss.lifetime = Duration{told.lifetime_ns};
        parts_.ingest.losses().add_inherited(*group, std::move(loss), now);
    }
}

std::set<EntityId> TopicFetch::declined() const {
    std::set<EntityId> writers;
    for (const auto& [writer, reader] : request_.channels) {
        if (reader == Guid{}) writers.insert(writer);
    }
    return writers;
}

}  // namespace durability::service
