#include "security/message_sealer.hpp"

#include "wire/info.hpp"

#include <algorithm>
#include <utility>

namespace durability::security {
namespace {

constexpr std::size_t info_source_size = 24;

void append_to(Buffer& out, ByteView bytes) {
    out.insert(out.end(), bytes.begin(), bytes.end());
}

// Fast DDS 2.9 drops the rest of a datagram behind a submessage for secure SPDP.
bool ends_datagram(const wire::Frame& frame) {
    const EntityId sender = wire::endpoints_of(frame)->sender;
    return sender == wire::secure_entity::spdp_writer || sender == wire::secure_entity::spdp_reader;
}

}  // namespace

void MessageSealer::seal(const rtps::Transmit& clear, Traffic traffic) {
    const bool protects_message =
        traffic == Traffic::ordinary && own_.find(entity::participant)->submessage_key.has_value();
    const Job job{clear, links_.find(clear.receiver), protects_message};
    if (protects_message && job.link == nullptr) return;
    // A datagram that was to fit one packet still does, unless it has a single submessage.
    const std::size_t limit =
        clear.datagram.size() <= rtps::ethernet_packet
            ? rtps::ethernet_packet
            : std::max(clear.datagram.size(), rtps::Outbox::default_max_datagram);
    const std::size_t overhead = wire::header_size + (protects_message ? frames_overhead(1) : 0);
    ByteView frames = ByteView(clear.datagram).subspan(wire::header_size);
    ByteView timestamp;  // the INFO_TS in force
    bool is_timestamp_written = true;
    bool has_content = false;
    bool is_ended = false;
    begin_message(job);
    for (auto frame = wire::take_frame(frames); frame; frame = wire::take_frame(frames)) {
        if (frame->id == wire::submessage_id::info_timestamp) {
            timestamp = frame->whole();
            is_timestamp_written = false;
        }
        // A rtps::DatagramProbe depends on the size of its datagram.
        if (frame->id == wire::submessage_id::pad) append_to(message_, frame->whole());
        submessage_.clear();
        if (!wire::has_content(*frame) || !seal_submessage(*frame, job.link, submessage_)) continue;
        const std::size_t size = overhead + message_.size() + timestamp.size() + submessage_.size();
        if (std::exchange(is_ended, ends_datagram(*frame)) || (has_content && size > limit)) {
            end_message(job);
            begin_message(job);
            is_timestamp_written = false;
        }
        if (!std::exchange(is_timestamp_written, true)) append_to(message_, timestamp);
        append_to(message_, submessage_);
        has_content = true;
    }
    if (has_content) end_message(job);
}

void MessageSealer::begin_message(const Job& job) {
    message_.clear();
    if (job.protects_message) {
        // The RTPS header is not protected, so an INFO_SRC repeats it: all but its first word.
        message_ = {wire::submessage_id::info_source,
                    wire::submessage_flag::little_endian,
                    info_source_size - wire::submessage_header_size,
                    0};
        message_.resize(8);
        append_to(message_, ByteView(job.clear.datagram).subspan(4, wire::header_size - 4));
    }
    wire::encode_info_destination(message_, {job.clear.receiver});
}

void MessageSealer::end_message(const Job& job) {
    Buffer datagram;
    datagram.reserve(wire::header_size + message_.size() + frames_overhead(1));
    append_to(datagram, ByteView(job.clear.datagram).first(wire::header_size));
    if (!job.protects_message) {
        append_to(datagram, message_);
    } else if (!wrap(wire::submessage_id::secured_message_prefix,
                     entity::participant,
                     *job.link,
                     message_,
                     datagram)) {
        return;
    }
    sealed_.push_back({std::move(datagram), job.clear.to, job.clear.receiver});
}

bool MessageSealer::seal_submessage(const wire::Frame& frame, Link* link, Buffer& out) {
    constexpr std::uint8_t prefix_id = wire::submessage_id::secured_prefix;
    const auto endpoints = wire::endpoints_of(frame);
    if (!endpoints) return false;
    const EntityId local = endpoints->sender;
    if (local == wire::secure_entity::key_writer || local == wire::secure_entity::key_reader) {
        return link != nullptr &&
               seal_frames(
                   prefix_id, {link->exchange_key(), own_.next_nonce()}, frame.whole(), out);
    }
    OwnKeys::Endpoint* const endpoint = own_.find(local);
    if (endpoint == nullptr) return false;
    const bool has_keys = endpoint->submessage_key || endpoint->payload_key;
    if (has_keys && (link == nullptr || !link->has_match(local))) return false;
    ByteView submessage = frame.whole();
    if (endpoint->payload_key) {
        with_payload_.clear();
        if (!seal_payload_in(frame, *endpoint->payload_key, with_payload_)) return false;
        submessage = with_payload_;
    }
    if (endpoint->submessage_key) return wrap(prefix_id, local, *link, submessage, out);
    append_to(out, submessage);
    return true;
}

// The sizes in a DATA_FRAG go on counting clear octets.
bool MessageSealer::seal_payload_in(const wire::Frame& frame, SessionKey& key, Buffer& out) {
    const auto payload = wire::payload_of(frame);
    if (!payload) return false;
    append_to(out, frame.whole().first(frame.whole().size() - payload->size()));
    if (payload->empty()) return true;
    if (!seal_payload({key, own_.next_nonce()}, *payload, out)) return false;
    boost::endian::store_little_u16(
        out.data() + 2, static_cast<std::uint16_t>(out.size() - wire::submessage_header_size));
    return true;
}

// A peer may check the tag of any of its matched endpoints, so each of them gets one.
bool MessageSealer::wrap(
    std::uint8_t prefix_id, EntityId local, Link& link, ByteView clear, Buffer& out) {
    OwnKeys::Endpoint& endpoint = *own_.find(local);
    receivers_.clear();
    if (endpoint.protection.submessage.origin_authentication) link.receiver_keys(local, receivers_);
    return seal_frames(
        prefix_id, {*endpoint.submessage_key, own_.next_nonce(), receivers_}, clear, out);
}

std::optional<rtps::Transmit> MessageSealer::next_transmit() {
    if (sealed_.empty()) return std::nullopt;
    rtps::Transmit transmit = std::move(sealed_.front());
    sealed_.pop_front();
    return transmit;
}

}  // namespace durability::security
