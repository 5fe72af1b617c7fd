#include "security/authentication/authenticator.hpp"

#include "discovery/peer_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace durability::security {
namespace {

constexpr std::string_view handshake_class = "dds.sec.auth";
constexpr std::string_view handshake_suffix = ".handshake";
constexpr Duration first_repetition = std::chrono::milliseconds{40};
constexpr Duration longest_repetition = std::chrono::seconds{1};
constexpr Duration stall_timeout = std::chrono::seconds{3};
// For a Final that the peer's first key message has overtaken.
constexpr Duration final_timeout = std::chrono::milliseconds{500};
constexpr int steps_per_tick = 4;

}  // namespace

void Authenticator::Attempt::wake(MonoTime now) {
    ends = after(now, timeout);
    stalls = refusal ? MonoTime::max() : after(now, stall_timeout);
}

bool Authenticator::initiates_with(const GuidPrefix& peer) const {
    return parts_.context.own.guid.prefix < peer;
}

void Authenticator::request(const GuidPrefix& peer, MonoTime now) {
    Attempt& attempt = attempts_[peer];
    // The announcement has added to the budget, or has shown that the peer receives.
    if (attempt.awaits_budget && attempt.due != MonoTime::max()) attempt.due = now;
    if (attempt.ends == MonoTime::max()) {
        attempt.wants_slot = initiates_with(peer) || attempt.handshake.has_value();
        if (!attempt.wants_slot) attempt.wake(now);
    }
    due_ = std::min(due_, now);
}

void Authenticator::receive(const GuidPrefix& peer,
                            const wire::Submessage& submessage,
                            MonoTime now) {
    if (parts_.spdp.find(peer) == nullptr) return;
    if (const auto size = channel_.excessive_size(submessage)) {
        attempts_[peer].excessive_size = size;
        due_ = std::min(due_, now);
        return;
    }
    auto message = channel_.receive(peer, submessage, now);
    if (!message) return;
    // Any other class asks for a handshake, and shows that the peer listens by now.
    if (message->class_id != handshake_class) {
        if (initiates_with(peer)) request(peer, now);
        return;
    }
    const Handshake::Step step = Handshake::step_of(message->tokens.front());
    if (step == Handshake::Step::other || (step == Handshake::Step::reply) != initiates_with(peer))
        return;
    const auto known = attempts_.find(peer);
    const bool is_part = known != attempts_.end() && known->second.handshake &&
                         known->second.handshake->is_part(message->tokens.front());
    if (!is_part && step != Handshake::Step::request) return;
    Attempt& attempt = attempts_[peer];
    attempt.inbox = std::move(message);
    due_ = std::min(due_, now);
}

void Authenticator::on_unknown_key(const GuidPrefix& peer, MonoTime now) {
    const auto found = attempts_.find(peer);
    if (found == attempts_.end() || initiates_with(peer)) return;
    Attempt& attempt = found->second;
    if (attempt.handshake && !attempt.handshake->is_finished())
        attempt.final_due = std::min(attempt.final_due, after(now, final_timeout));
}

void Authenticator::settle(const GuidPrefix& peer) {
    const auto found = attempts_.find(peer);
    if (found == attempts_.end()) return;
    const std::optional<Handshake>& handshake = found->second.handshake;
    if (initiates_with(peer) || !handshake || handshake->is_finished()) forget(peer);
}

void Authenticator::forget(const GuidPrefix& peer) {
    channel_.forget(peer);
    const auto found = attempts_.find(peer);
    if (found == attempts_.end()) return;
    if (found->second.handshake) changed_.insert(peer);
    attempts_.erase(found);
    if (active_.erase(peer) != 0) due_ = MonoTime::min();  // another peer may wait for the slot
}

bool Authenticator::take_slot(const GuidPrefix& peer, Attempt& attempt, MonoTime now) {
    if (active_.contains(peer)) return true;
    const IpAddress address = parts_.spdp.find(peer)->metatraffic->locators.front().ip();
    const auto of_address =
        std::ranges::count_if(active_, [&](const auto& entry) { return entry.second == address; });
    if (active_.size() >= max_active_ ||
        static_cast<std::size_t>(of_address) >= (max_active_ + 1) / 2) {
        if (!std::exchange(attempt.was_refused, true)) {
            parts_.notices.push_back({Notice::Kind::limit_reached,
                                      {},
                                      {peer, entity::participant},
                                      "limits.handshakes"});
        }
        attempt.sleep();
        return false;
    }
    active_.emplace(peer, address);
    attempt.wake(now);
    attempt.delay = first_repetition;
    attempt.wants_slot = attempt.was_refused = false;
    return true;
}

void Authenticator::initiate(const GuidPrefix& peer, Attempt& attempt, MonoTime now) {
    if (attempt.handshake) return send(peer, attempt, now);
    auto handshake = Handshake::initiate(parts_.context, peer);
    if (!handshake) {
        attempt.refusal = handshake.error();
        return;
    }
    attempt.handshake = *std::move(handshake);
    attempt.related = {};
    send_new(peer, attempt, now);
}

std::optional<Authenticator::Outcome> Authenticator::examine(const GuidPrefix& peer,
                                                             Attempt& attempt,
                                                             const wire::SecurityMessage& message,
                                                             MonoTime now) {
    const wire::Token& token = message.tokens.front();
    const bool is_request = Handshake::step_of(token) == Handshake::Step::request;
    const bool is_part = attempt.handshake && attempt.handshake->is_part(token);
    if (is_part && (is_request || attempt.handshake->is_finished())) {
        send(peer, attempt, now);  // the peer repeats itself, so it has missed the answer
        return std::nullopt;
    }
    if (is_request) {
        auto handshake = Handshake::reply(parts_.context, peer, token);
        if (!handshake) return refuse(peer, attempt, handshake.error());
        attempt.handshake = *std::move(handshake);
        attempt.related = message.identity;
        send_new(peer, attempt, now);
        return std::nullopt;
    }
    // After an abort the peer may hold its keys in place of the real ones.
    if (!is_part || attempt.aborts > 0) return std::nullopt;
    auto agreement = attempt.handshake->finish(parts_.context, token);
    if (!agreement) return refuse(peer, attempt, agreement.error());
    parts_.spdp.note_answer(peer);
    attempt.refusal.reset();
    attempt.related = message.identity;
    send_new(peer, attempt, now);
    return Outcome{peer, *std::move(agreement)};
}

// Anybody may have sent the message, so a handshake in progress goes on.
Authenticator::Outcome Authenticator::refuse(const GuidPrefix& peer,
                                             Attempt& attempt,
                                             const Handshake::Failure& failure,
                                             std::string_view limit) {
    if (failure.is_over_limit && attempt.refusal != failure) {
        parts_.notices.push_back(
            {Notice::Kind::limit_reached, {}, {peer, entity::participant}, std::string(limit)});
    }
    attempt.refusal = failure;
    // A refused peer must not keep others from their handshakes.
    active_.erase(peer);
    attempt.sleep();
    return {peer, tl::unexpected(Refusal(failure))};
}

Authenticator::Outcome Authenticator::refuse_size(const GuidPrefix& peer, Attempt& attempt) {
    const std::size_t size = std::exchange(attempt.excessive_size, std::nullopt).value_or(0);
    // Rounded, because the size of a signature varies from one repetition to the next.
    const std::size_t kibibytes = size / 1'024 + 2;
    const Refusal refusal{
        "its handshake, which holds its certificate and permissions, is too large",
        fmt::format("raise limits.handshake_size to at least {}KiB, and restart the daemon",
                    kibibytes)};
    return refuse(peer, attempt, {refusal, true}, "limits.handshake_size");
}

Authenticator::Outcome Authenticator::expire(const GuidPrefix& peer, Attempt& attempt) {
    active_.erase(peer);
    attempt.sleep();
    const discovery::RemoteParticipant& remote = *parts_.spdp.find(peer);
    Refusal refusal{"it does not complete the handshake",
                    "check that its enclave has the same authorities and governance as the "
                    "daemon's, and read its own log"};
    if (remote.metatraffic->is_stranger) {
        refusal = {"it announces itself, but has not answered the daemon",
                   "check the firewall of its host, and with Fast DDS its maxMessageSize; then " +
                       refusal.cure};
    }
    if (!attempt.has_sent && attempt.awaits_budget) {
        refusal.cure =
            "check the firewall of its host; if the node joins by itself later, shorten the "
            "daemon's permissions, which are too large to be sent to such a peer at once";
    }
    if (attempt.final_due != MonoTime::max()) {
        refusal = {"the last message of its handshake was lost, and it does not send that again",
                   "restart its process, and check the network for packet loss"};
    }
    if (remote.data.security_info != parts_.context.own.security_info) {
        refusal = {"its governance protects the domain differently",
                   "give both enclaves the same governance.p7s"};
    }
    if (attempt.handshake && attempt.handshake->is_finished()) {
        attempt.handshake.reset();
        changed_.insert(peer);
    }
    return {peer, tl::unexpected(attempt.refusal.value_or(refusal))};
}

void Authenticator::send_new(const GuidPrefix& peer, Attempt& attempt, MonoTime now) {
    const Guid writer{parts_.context.own.guid.prefix, wire::secure_entity::handshake_writer};
    attempt.identity = {writer, parts_.spdp.take_number().value};
    attempt.delay = first_repetition;
    attempt.final_due = MonoTime::max();
    attempt.aborts = 0;
    changed_.insert(peer);
    send(peer, attempt, now);
}

void Authenticator::send(const GuidPrefix& peer, Attempt& attempt, MonoTime now) {
    attempt.due = MonoTime::max();
    // A replier has nothing to send after the Final.
    if (!attempt.handshake || (attempt.handshake->is_finished() && !initiates_with(peer))) return;
    const bool is_aborted = send_abort(peer, attempt, now);
    attempt.due = after(now, attempt.delay);
    attempt.delay = std::min(attempt.delay * 2, longest_repetition);
    if (is_aborted) return;
    attempt.awaits_budget = !channel_.send({attempt.identity,
                                            attempt.related,
                                            {peer, entity::participant},
                                            {},
                                            {},
                                            std::string(handshake_class),
                                            {attempt.handshake->token()}},
                                           parts_.spdp.take_number(),
                                           parts_.spdp.find(peer)->metatraffic);
    attempt.has_sent = attempt.has_sent || !attempt.awaits_budget;
}

bool Authenticator::send_abort(const GuidPrefix& peer, Attempt& attempt, MonoTime now) {
    const discovery::RemoteParticipant& remote = *parts_.spdp.find(peer);
    if (now < attempt.final_due || attempt.refusal || !attempt.handshake ||
        remote.data.vendor != vendor::eclipse || remote.metatraffic->is_stranger)
        return false;
    auto unproven = attempt.handshake->unproven_agreement();
    if (!unproven) return false;
    // The whole process would forget this participant, and drop the samples that it keeps for it.
    const GuidPrefix process = discovery::process_of(unproven->peer.data);
    const auto is_admitted_sibling = [&](const auto& entry) {
        return entry.first != peer &&
               entry.second.admission == discovery::Admission::authenticated &&
               discovery::process_of(entry.second.data) == process;
    };
    if (std::ranges::any_of(parts_.spdp.participants(), is_admitted_sibling)) return false;
    if (++attempt.aborts == 1) attempt.delay = first_repetition;
    constexpr std::int32_t counts_per_abort = 8;
    for (rtps::Transmit& datagram : parts_.abort_handshake(parts_.context,
                                                           *std::move(unproven),
                                                           remote.metatraffic,
                                                           attempt.aborts * counts_per_abort))
        aborts_.push_back(std::move(datagram));
    parts_.spdp.announce_again_to(peer);
    return true;
}

std::optional<rtps::Transmit> Authenticator::next_transmit() {
    if (aborts_.empty()) return channel_.next_transmit();
    rtps::Transmit first = std::move(aborts_.front());
    aborts_.pop_front();
    return first;
}

std::vector<GuidPrefix> Authenticator::take_stalled(MonoTime now) {
    std::vector<GuidPrefix> stalled;
    if (now < due_) return stalled;
    for (auto& [peer, attempt] : attempts_) {
        if (now < attempt.stalls) continue;
        attempt.stalls = MonoTime::max();
        stalled.push_back(peer);
    }
    return stalled;
}

std::vector<Authenticator::Outcome> Authenticator::tick(MonoTime now) {
    std::vector<Outcome> outcomes;
    if (now < due_) return outcomes;
    due_ = MonoTime::max();
    int steps = 0;
    auto entry = attempts_.upper_bound(last_examined_);
    for (std::size_t left = attempts_.size(); left > 0 && steps < steps_per_tick; --left, ++entry) {
        if (entry == attempts_.end()) entry = attempts_.begin();
        auto& [peer, attempt] = *entry;
        if (parts_.spdp.find(peer) == nullptr) continue;
        if (attempt.excessive_size) outcomes.push_back(refuse_size(peer, attempt));
        if (attempt.ends <= now) outcomes.push_back(expire(peer, attempt));
        const auto message = std::exchange(attempt.inbox, std::nullopt);
        if ((message || attempt.wants_slot) && take_slot(peer, attempt, now)) {
            ++steps;
            last_examined_ = peer;
            if (!message) {
                initiate(peer, attempt, now);
            } else if (auto outcome = examine(peer, attempt, *message, now)) {
                outcomes.push_back(*std::move(outcome));
            }
        } else if (attempt.due <= now) {
            send(peer, attempt, now);
        }
        due_ = std::min({due_, attempt.ends, attempt.due, attempt.stalls});
    }
    // Peers were left out, or a slot may have become free for one that came before.
    if (steps == steps_per_tick || !outcomes.empty()) due_ = now;
    return outcomes;
}

void Authenticator::take_records(KeyRecords& records) {
    for (const GuidPrefix& peer : std::exchange(changed_, {})) {
        Buffer& record = records[to_string(peer) + std::string(handshake_suffix)];
        const auto found = attempts_.find(peer);
        if (found == attempts_.end() || !found->second.handshake) continue;
        ByteWriter out(record);
        for (const auto& identity : {found->second.identity, found->second.related}) {
            out.bytes(to_octets(identity.source));
            out.i64(identity.number);
        }
        found->second.handshake->write(out);
    }
}

void Authenticator::restore(const std::string& name, const GuidPrefix& peer, ByteView record) {
    if (!name.ends_with(handshake_suffix)) return;
    ByteReader in(record);
    Attempt attempt;
    for (wire::MessageIdentity* identity : {&attempt.identity, &attempt.related})
        *identity = {guid_from_octets(in.octets<16>()), in.i64()};
    attempt.handshake = Handshake::read(in, parts_.context, peer);
    if (attempt.handshake) {
        attempts_.emplace(peer, std::move(attempt));
    } else {
        changed_.insert(peer);
    }
}

void Authenticator::forget_unknown() {
    for (auto entry = attempts_.begin(); entry != attempts_.end();) {
        const GuidPrefix peer = (entry++)->first;
        if (parts_.spdp.find(peer) == nullptr) forget(peer);
    }
}

}  // namespace durability::security
