#include "wire/message_reader.hpp"

#include "base/byte_reader.hpp"
#include "wire/info.hpp"

#include <algorithm>

namespace durability::wire {

MessageReader::MessageReader(ByteView datagram) : header_(decode_header(datagram)) {
    if (!header_) return;
    rest_ = datagram.subspan(std::min(header_size, datagram.size()));
    state_.source = header_->prefix;
    state_.source_vendor = header_->vendor;
}

std::optional<Decoded<Submessage>> MessageReader::next() {
    while (!rest_.empty()) {
        const auto frame = take_frame(rest_);
        if (!frame) {
            end();
            if (wrapped_until_ != 0) break;
            return decode_failure(frame.error());
        }
        if (is_wrapped(frame->id)) continue;
        if (has_content(*frame)) {
            std::optional<Decoded<Submessage>> result(decode_content(*frame));
            if (!*result) end();
            return result;
        }
        note_skipped(*frame);
        if (const auto applied = apply_info(*frame, state_); !applied) {
            end();
            return decode_failure(applied.error());
        }
    }
    return std::nullopt;
}

// Both begin like their standard counterparts, with the writer's id behind the reader's.
void MessageReader::note_skipped(const Frame& frame) {
    if (frame.id != submessage_id::data_batch && frame.id != submessage_id::heartbeat_batch) return;
    ByteReader in(frame.body);
    in.skip(frame.id == submessage_id::data_batch ? 8 : 4);
    const EntityId writer{in.u32_big()};
    if (in.ok()) unreadable_writer_ = Guid{state_.source, writer};
}

bool MessageReader::is_wrapped(std::uint8_t id) {
    if (wrapped_until_ != 0) {
        if (id == wrapped_until_) wrapped_until_ = 0;
        return true;
    }
    if (id == submessage_id::secured_prefix) wrapped_until_ = submessage_id::secured_postfix;
    if (id == submessage_id::secured_message_prefix)
        wrapped_until_ = submessage_id::secured_message_postfix;
    return wrapped_until_ != 0;
}

// 8.3.8.8 to 8.3.8.11, "change in state of Receiver".
tl::expected<void, DecodeError> apply_info(const Frame& frame, ReceiverState& state) {
    switch (frame.id) {
        case submessage_id::info_timestamp: {
            const auto value = decode_info_timestamp(frame.body, frame.flags);
            if (!value) return decode_failure(value.error());
            state.timestamp = value->timestamp;
            return {};
        }
        case submessage_id::info_destination: {
            const auto value = decode_info_destination(frame.body);
            if (!value) return decode_failure(value.error());
            state.destination = value->prefix;
            return {};
        }
        case submessage_id::info_source: {
            const auto value = decode_info_source(frame.body);
            if (!value) return decode_failure(value.error());
            state.source = value->prefix;
            state.source_vendor = value->vendor;
            state.timestamp = invalid_timestamp;
            return {};
        }
        case submessage_id::info_reply: {  // checked, not followed
            const auto value = decode_info_reply(frame.body, frame.flags);
            if (!value) return decode_failure(value.error());
            return {};
        }
        default:
            return {};
    }
}

}  // namespace durability::wire
