#include "service/replication/sync_message.hpp"

#include "base/byte_strings.hpp"

#include <algorithm>
#include <concepts>

namespace durability::service {

namespace {

// The fields of each structure in their order on the wire, for both directions.
template <class Codec, class Value>
void sync_fields(Codec& codec, Value& v) {
    using Plain = std::remove_const_t<Value>;
    if constexpr (std::same_as<Plain, SyncMessage>) {
        codec(v.run, v.receiver_run, v.last_announcement.value, v.last_change, v.changes);
        codec(v.caught_up_with, v.requests, v.replies, v.exits);
        codec(v.clock_ns, v.orders, v.order, v.carried_out);
    } else if constexpr (std::same_as<Plain, Order>) {
        codec(v.id, v.is_purge, v.topic, v.writer, v.instance, v.purges_pins, v.only_old_types);
        codec(v.latched, v.sources, v.pending, v.time_ns);
    } else if constexpr (std::same_as<Plain, store::LastSample>) {
        codec(v.number, v.written.seconds, v.written.fraction);
    } else if constexpr (std::same_as<Plain, SequenceNumber>) {
        codec(v.value);
    } else if constexpr (std::same_as<Plain, GroupLoss>) {
        codec(v.writer.value, v.cause, v.samples, v.limit, v.gap, v.lifetime_ns);
    } else if constexpr (std::same_as<Plain, SyncRequest>) {
        codec(v.ticket, v.topic, v.is_first, v.channels, v.held.ranges, v.gaps);
    } else if constexpr (std::same_as<Plain, SyncReply>) {
        codec(v.ticket, v.offers, v.is_partial, v.filled_gaps, v.losses);
        codec(v.recorded, v.depth, v.live_writers);
    } else if constexpr (std::same_as<Plain, SyncRequest::Channel>) {
        codec(v.writer.value, v.reader);
    } else if constexpr (std::same_as<Plain, SyncRequest::Gap>) {
        codec(v.source, v.last.value);
    } else if constexpr (std::same_as<Plain, SequenceRange>) {
        codec(v.first.value, v.last.value);
    } else if constexpr (std::same_as<Plain, QosDuration>) {
        codec(v.seconds, v.fraction);
    } else {
        auto& [delay, history, limits] = v.retention;
        codec(v.writer.value, v.stays_on_host, v.lifespan, delay, history.kind, history.depth);
        codec(limits.max_samples, limits.max_instances, limits.max_samples_per_instance);
        codec(v.is_held, v.depth);
    }
}

struct SyncEncoder {
    ByteWriter out;

    void operator()(const auto&... values) { (put(values), ...); }
    void put(Loss::Cause cause) { out.u8(static_cast<std::uint8_t>(cause)); }
    void put(bool value) { out.u8(value ? 1 : 0); }
    void put(HistoryKind kind) { put(kind == HistoryKind::keep_all); }
    void put(const Guid& guid) { out.bytes(to_octets(guid)); }
    void put(const std::string& text) { write_sized_text(out, text); }
    void put(const std::optional<std::uint64_t>& value) { out.varint(value ? *value + 1 : 0); }
    void put(const KeyHash& hash) { out.bytes(hash); }
    template <class Value>
    void put(const std::optional<Value>& value) {
        put(value.has_value());
        if (value) put(*value);
    }
    template <class Value>
    void put(const std::map<Guid, Value>& sources) {
        out.varint(sources.size());
        for (const auto& [source, value] : sources)
            (*this)(source, value);
    }
    void put(const std::set<std::string>& names) { put(std::vector(names.begin(), names.end())); }
    template <class Value>
    void put(const std::vector<Value>& values) {
        out.varint(values.size());
        for (const Value& value : values)
            put(value);
    }
    template <class Value>
    void put(const Value& value) {
        if constexpr (std::integral<Value>) {
            out.varint(static_cast<std::make_unsigned_t<Value>>(value));
        } else {
            sync_fields(*this, value);
        }
    }
};

// Each element takes at least one byte, so the input bounds the memory.
struct SyncDecoder {
    ByteReader in;

    void operator()(auto&... values) { (get(values), ...); }
    void get(Loss::Cause& cause) {
        cause = std::min(static_cast<Loss::Cause>(in.u8()), Loss::Cause::incomplete_set);
    }
    void get(bool& value) { value = in.u8() != 0; }
    void get(HistoryKind& kind) {
        kind = in.u8() != 0 ? HistoryKind::keep_all : HistoryKind::keep_last;
    }
    void get(Guid& guid) { guid = guid_from_octets(in.octets<16>()); }
    void get(std::string& text) { text = read_sized_text(in); }
    void get(std::optional<std::uint64_t>& value) {
        if (const std::uint64_t stored = in.varint(); stored > 0) value = stored - 1;
    }
    void get(KeyHash& hash) { hash = in.octets<16>(); }
    template <class Value>
    void get(std::optional<Value>& value) {
        if (in.u8() != 0) get(value.emplace());
    }
    template <class Value>
    void get(std::map<Guid, Value>& sources) {
        for (std::uint64_t left = in.varint(); left > 0 && in.ok(); --left)
            get(sources[guid_from_octets(in.octets<16>())]);
    }
    void get(std::set<std::string>& names) {
        for (std::uint64_t left = in.varint(); left > 0 && in.ok(); --left)
            names.insert(read_sized_text(in));
    }
    template <class Value>
    void get(std::vector<Value>& values) {
        for (std::uint64_t left = in.varint(); left > 0 && in.ok(); --left)
            get(values.emplace_back());
    }
    template <class Value>
    void get(Value& value) {
        if constexpr (std::integral<Value>) {
            value = static_cast<Value>(in.varint());
        } else {
            sync_fields(*this, value);
        }
    }
};

template <class Value>
Buffer encode_sync(const Value& value) {
    Buffer bytes;
    SyncEncoder{ByteWriter(bytes)}.put(value);
    return bytes;
}

}  // namespace

Buffer encode(const SyncMessage& message) {
    return encode_sync(message);
}

std::size_t encoded_size(const SyncRequest& request) {
    return encode_sync(request).size();
}

Buffer encode(const Order& order) {
    return encode_sync(order);
}

std::optional<Order> decode_order(ByteView bytes) {
    SyncDecoder decoder{ByteReader(bytes)};
    Order order;
    decoder.get(order);
    return decoder.in.ok() ? std::optional(std::move(order)) : std::nullopt;
}

std::optional<SyncMessage> decode_sync_message(ByteView bytes) {
    SyncDecoder decoder{ByteReader(bytes)};
    SyncMessage message;
    decoder.get(message);
    const auto is_too_long = [](const SyncRequest& request) {
        return request.gaps.size() > SyncRequest::most_gaps;
    };
    if (!decoder.in.ok() || message.requests.size() > SyncMessage::most_requests ||
        std::ranges::any_of(message.requests, is_too_long))
        return std::nullopt;
    return message;
}

}  // namespace durability::service
