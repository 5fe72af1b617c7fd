#include "service/replication/peer_session.hpp"

#include "discovery/endpoint_location.hpp"
#include "discovery/matching.hpp"
#include "service/replay/replay.hpp"
#include "service/replication/live_writers.hpp"
#include "service/replication/sync_reply.hpp"

namespace durability::service {

namespace {

constexpr Duration partial_fetch_retry = std::chrono::seconds{30};

}  // namespace

void PeerSession::fetch(const std::string& topic, MonoTime due) {
    MonoTime& since = queue_.try_emplace(topic, due).first->second;
    since = std::min(since, due);
}

void PeerSession::on_listed(const store::SamplesListed& listed) {
    for (auto& [topic, fetch] : fetches_)
        fetch.on_listed(listed);
}

void PeerSession::on_reader_found(const discovery::EndpointData& reader, MonoTime now) {
    if (reader.qos.durability == DurabilityKind::volatile_ ||
        parts_.context.groups.of_topic(reader.topic).empty())
        return;
    watch_silence();
    const discovery::Spdp& spdp = parts_.replay_side.spdp();
    const Location there = spdp.location_of(peer_);
    // A reader on the peer's host may be the first sign that the link has returned.
    const bool may_be_back = now > after(heard_, Timing::peer_silence) && !there.is_local &&
                             discovery::have_same_host(there, discovery::location_of(spdp, reader));
    if (may_be_back || now < after(returned_, Timing::periodic_repair)) fetch(reader.topic, now);
}

void PeerSession::watch_silence() {
    const discovery::RemoteParticipant* const remote = parts_.replay_side.spdp().find(peer_);
    if (remote == nullptr) return;
    if (remote->heard > after(heard_, Timing::peer_silence)) returned_ = remote->heard;
    heard_ = std::max(heard_, remote->heard);
}

void PeerSession::list_topics(MonoTime due) {
    const auto& writers = parts_.replay_side.sedp().writers();
    for (auto at = writers.lower_bound({peer_, {}});
         at != writers.end() && at->first.prefix == peer_;
         ++at) {
        if (at->second.qos.durability != DurabilityKind::volatile_) fetch(at->second.topic, due);
    }
}

void PeerSession::read_message(std::uint64_t own_run, Now now) {
    const Buffer* const bytes = parts_.replay_side.sedp().message_from(peer_);
    if (bytes == nullptr || *bytes == last_read_) return;
    last_read_ = *bytes;
    std::optional<SyncMessage> message = decode_sync_message(*bytes);
    if (!message) {
        parts_.context.report(parts_.context.domain_event(
                                  EventKind::MalformedMessage,
                                  {{"participant", to_string(peer_)},
                                   {"reason", "the message of another daemon cannot be read"}}),
                              to_string(peer_),
                              now);
    } else if (message->run == run_ && message->receiver_run == own_run) {
        on_message(*std::move(message), now.mono);
    }
}

void PeerSession::on_message(SyncMessage message, MonoTime now) {
    const std::uint64_t unseen = message.last_change - (received_ ? received_->last_change : 0);
    const std::span<const std::string> changes = message.changes;
    if (unseen > changes.size() || queue_.size() > parts_.context.config.limits.served_groups) {
        list_topics(now);
    } else {
        for (const std::string& topic : changes.last(unseen))
            fetch(topic, now);
    }
    for (const SyncReply& reply : message.replies) {
        for (auto& [topic, fetch] : fetches_)
            fetch.on_reply(reply);
    }
    for (const SyncRequest& request : message.requests) {
        declined_topics_.erase(request.topic);
        if (std::ranges::count(request.channels, Guid{}, &SyncRequest::Channel::reader) > 0 &&
            !parts_.context.groups.of_topic(request.topic).empty())
            declined_topics_.insert(request.topic);
    }
    // The goodbyes of later exits reach this daemon too, behind the writers' last samples.
    if (!received_) missed_exits_ = message.exits;
    if (!received_ || received_->clock_ns != message.clock_ns) clock_read_ = now;
    if (const auto* const first = orders_.first_for(name_);
        first != nullptr && first->order.id == message.carried_out) {
        // The copies that came meanwhile were dropped, so the peer must send everything again.
        fetch(first->order.topic, MonoTime::min());
        orders_.confirm(name_, message.carried_out);
    }
    received_ = std::move(message);
}

void PeerSession::start_fetches(Now now) {
    for (auto at = queue_.begin();
         at != queue_.end() && fetches_.size() < SyncMessage::most_requests;) {
        const auto& [topic, due] = *at;
        if (orders_.concerns(name_, topic)) {
            ++at;
            continue;
        }
        const auto [fetch, is_new] =
            fetches_.try_emplace(topic, parts_, peer_, topic, due, now.mono);
        if (is_new) std::ignore = fetch->second.step(now);  // it only makes its first request
        at = is_new ? queue_.erase(at) : std::next(at);
    }
}

bool PeerSession::step_fetches(Now now) {
    for (auto& [topic, retry] : partial_) {
        if (now.mono < retry) continue;
        retry = MonoTime::max();
        fetch(topic, now.mono);
    }
    bool has_ended = false;
    for (auto at = fetches_.begin(); at != fetches_.end();) {
        auto& [topic, fetch] = *at++;
        if (orders_.concerns(name_, topic)) {
            this->fetch(topic, fetch.due());
            fetches_.erase(std::prev(at));
            continue;
        }
        if (!fetch.step(now)) continue;
        has_ended = true;
        partial_.erase(topic);
        declined_.erase(topic);
        if (fetch.is_partial()) partial_[topic] = after(now.mono, partial_fetch_retry);
        if (auto declined = fetch.declined(); !declined.empty())
            declined_[topic] = std::move(declined);
        if (!declined_.contains(topic))
            awaited_[topic] = {fetch.live_writers(), after(now.mono, Timing::periodic_repair)};
        fetches_.erase(std::prev(at));
    }
    std::erase_if(awaited_, [&](const auto& entry) {
        const auto& [topic, writers] = entry;
        return now.mono >= writers.timeout ||
               count_live_writers(parts_, topic, peer_).recorded >= writers.count;
    });
    start_fetches(now);
    return has_ended;
}

// The oldest requests that fit one message.
std::vector<SyncRequest> PeerSession::open_requests(std::size_t used_bytes) const {
    std::map<std::uint64_t, const SyncRequest*> by_age;
    for (const auto& [topic, fetch] : fetches_) {
        if (const SyncRequest* const request = fetch.request()) by_age[request->ticket] = request;
    }
    std::vector<SyncRequest> requests;
    std::size_t bytes = used_bytes;
    for (const auto& [ticket, request] : by_age) {
        bytes += encoded_size(*request);
        if (bytes <= SyncMessage::most_request_bytes) requests.push_back(*request);
    }
    return requests;
}

std::vector<SyncReply> PeerSession::serve_requests(MonoTime now) {
    std::vector<SyncReply> replies;
    std::map<std::uint64_t, Served> earlier = std::exchange(served_, {});
    if (!received_) return replies;
    for (const SyncRequest& request : received_->requests) {
        served_.insert(earlier.extract(request.ticket));
        auto& [own_ticket, reply, since, was_delayed] = served_[request.ticket];
        since = std::min(since, now);
        if (!reply && now < after(since, Timing::unreachable) &&
            expects_gap_samples(parts_, request))
            continue;
        // The samples that have waited here need another round.
        const bool is_delayed = delays_gap_samples(parts_, request);
        if ((std::exchange(was_delayed, is_delayed) && !is_delayed) || own_ticket == 0)
            own_ticket = parts_.context.next_ticket();
        if (!reply) reply = serve_sync_request(parts_, peer_, request, own_ticket, now);
        if (reply) replies.push_back(*reply);
    }
    return replies;
}

void PeerSession::step_order(const std::set<std::string>& others, Now now) {
    if (!received_ || !received_->order || received_->order->id == carried_out_) return;
    const Order& order = *received_->order;
    if (!order_run_ || order_run_->id() != order.id) {
        constexpr Duration long_ago = std::chrono::years{150};
        const MonoTime given =
            std::clamp(MonoTime{Duration{order.time_ns}}, now.mono - long_ago, now.mono);
        // The members that still lack the order must not send the samples back to this one.
        Order passed = order;
        std::erase_if(passed.pending, [&](const auto& name) { return !others.contains(name); });
        orders_.add(std::move(passed), given, now);
        order_run_.emplace(parts_, order, given);
    }
    if (!order_run_->step(now)) return;
    carried_out_ = order.id;
    order_run_.reset();
}

void PeerSession::add_orders(SyncMessage& message) const {
    message.clock_ns = began_.time_since_epoch().count();
    message.carried_out = carried_out_;
    message.orders = orders_.count_for(name_);
    const OrderBook::Entry* const first = orders_.first_for(name_);
    if (first == nullptr || !received_) return;
    // The peer's clock had that reading before it arrived here, so the time is never too late. Two
    // clocks drift apart by less than one part in 5,000.
    const Duration since = first->given - clock_read_;
    const Duration drift = std::chrono::abs(since) / 5'000;
    message.order = first->order;
    message.order->time_ns =
        static_cast<std::int64_t>(static_cast<std::uint64_t>(received_->clock_ns) +
                                  static_cast<std::uint64_t>((since - drift).count()));
}

bool PeerSession::step(const SyncMessage& own, const std::set<std::string>& others, Now now) {
    const bool had_orders = has_orders();
    watch_silence();
    read_message(own.run, now);
    step_order(others, now);
    // A delayed announcement can bring the writer back, and its claims would outrank a standby.
    for (const Guid& writer : missed_exits_)
        parts_.ingest_side.remove_exited_writer(writer);
    if (is_listing_overdue_) missed_exits_.clear();
    const bool lists =
        !has_listed_ && received_ &&
        parts_.replay_side.sedp().has_writers_of(peer_, received_->last_announcement);
    if (lists) list_topics(MonoTime::min());
    has_listed_ = has_listed_ || lists;
    is_listing_overdue_ = now.mono >= after(began_, Timing::peer_silence);
    const bool has_ended = has_listed_ && step_fetches(now);

    SyncMessage message{.run = own.run,
                        .receiver_run = run_,
                        .last_announcement = own.last_announcement,
                        .last_change = own.last_change,
                        .replies = serve_requests(now.mono)};
    add_orders(message);
    message.requests = open_requests(message.order ? encode(*message.order).size() : 0);
    if (received_ && !is_busy() && partial_.empty())
        message.caught_up_with = received_->last_change;
    if (message != sent_) {
        sent_ = message;
        message.changes = own.changes;
        message.exits = own.exits;
        parts_.replay_side.send_message(peer_, encode(message), now.mono);
    }
    return has_ended || lists || (had_orders && !has_orders());
}

bool PeerSession::is_reachable() const {
    return !parts_.replay.reachability().is_unreachable(peer_);
}

MonoTime PeerSession::due_since(const std::string& topic) const {
    if (!has_listed_) return MonoTime::min();
    const auto queued = queue_.find(topic);
    const auto running = fetches_.find(topic);
    return std::min(queued == queue_.end() ? MonoTime::max() : queued->second,
                    running == fetches_.end() ? MonoTime::max() : running->second.due());
}

bool PeerSession::is_fetching(const std::string& topic, MonoTime time) const {
    // A member that returns serves nothing that was purged meanwhile.
    if (has_orders() && !is_listing_overdue_ && is_reachable()) return true;
    const MonoTime due = due_since(topic);
    if (due == MonoTime::max() || due > time || !is_reachable()) return false;
    if (!has_listed_) return !is_listing_overdue_;
    if (orders_.concerns(name_, topic)) return false;
    if (const auto running = fetches_.find(topic); running != fetches_.end())
        return !running->second.is_stalled();
    return fetches_.size() < SyncMessage::most_requests ||
           !std::ranges::all_of(fetches_, [](const auto& one) { return one.second.is_stalled(); });
}

// A daemon that has failed counts only if its samples were never fetched.
bool PeerSession::may_have_more(const discovery::EndpointData& reader, MonoTime time) const {
    if (due_since(reader.topic) <= (is_reachable() ? time : MonoTime::min()) ||
        partial_.contains(reader.topic) || has_orders())
        return true;
    const auto declined = declined_.find(reader.topic);
    return declined != declined_.end() && std::ranges::any_of(declined->second, [&](EntityId id) {
               const auto* const writer = parts_.replay_side.sedp().find_writer({peer_, id});
               return writer != nullptr &&
                      (discovery::match(*writer, reader) == discovery::MismatchReason::none ||
                       discovery::may_match(*writer, reader));
           });
}

std::set<std::string> PeerSession::lacking_topics() const {
    std::set<std::string> topics;
    for (const auto& [topic, due] : queue_) {
        if (due == MonoTime::min()) topics.insert(topic);
    }
    for (const auto& [topic, fetch] : fetches_) {
        if (fetch.due() == MonoTime::min()) topics.insert(topic);
    }
    for (const auto& [topic, retry] : partial_)
        topics.insert(topic);
    for (const auto& [topic, writers] : declined_)
        topics.insert(topic);
    return topics;
}

std::vector<std::string> PeerSession::declined_topics() const {
    std::vector<std::string> topics;
    std::ranges::copy_if(
        declined_topics_, std::back_inserter(topics), [this](const std::string& topic) {
            return !parts_.context.groups.of_topic(topic).empty();
        });
    return topics;
}

SyncState PeerSession::state(std::uint64_t own_last_change) const {
    if (!is_reachable()) return SyncState::unreachable;
    if (!received_ || received_->caught_up_with != own_last_change ||
        orders_.first_for(name_) != nullptr)
        return SyncState::behind;
    return is_busy() || !partial_.empty() ? SyncState::ahead : SyncState::caught_up;
}

}  // namespace durability::service
