#include "model/publisher.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "model/fleet_names.hpp"
#include "model/location_flags.hpp"
#include "model/put_writer.hpp"

#include <algorithm>
#include <utility>

namespace durability {

bool WriteOrder::is_newer_than(const WriteOrder& other) const {
    if (!written.valid() || !other.written.valid() || written == other.written)
        return other.received < received;
    const bool is_later = other.written < written;
    const WriterClock of_earlier = is_later ? other.clock : clock;
    const WriterClock of_later = is_later ? clock : other.clock;
    const Overtaken& backlog = is_later ? other.overtaken : overtaken;
    const bool by_clock =
        (backlog.contains(written) && backlog.contains(other.written)) || received == 0 ||
        other.received == 0 || received == other.received ||
        (of_earlier == WriterClock::local && of_later == WriterClock::local) ||
        ((of_earlier == WriterClock::local || of_earlier == WriterClock::synchronized) &&
         of_later != WriterClock::unknown &&
         std::chrono::abs(to_wall_time(written) - to_wall_time(other.written)) > clock_tolerance);
    return by_clock ? is_later : other.received < received;
}

bool WriteOrder::may_be_newer_than(const WriteOrder& other) const {
    return is_newer_than(other) ||
           (written.valid() && other.written.valid() && other.written < written);
}

std::optional<WriteOrder> Publisher::order_of(const std::string& frame) const {
    const auto found = frames.find(frame);
    if (found == frames.end()) return std::nullopt;
    return with_clock(found->second);
}

std::string_view name_of_end(const Publisher& publisher) {
    if (publisher.is_live() || publisher.origin != Publisher::Origin::discovered) return {};
    if (publisher.end == Publisher::End::unknown) return "unseen";
    if (!publisher.has_failed()) return "exit";
    return publisher.location.is_on_this_machine() ? "crash" : "lost";
}

bool is_daemon_copy(const Guid& source, const Publisher& publisher) {
    return publisher.origin == Publisher::Origin::copied && !publisher.is_imported &&
           (is_put_writer(source) || publisher.program != a_router);
}

bool put_reaches(const Publisher& publisher, const Location& reader) {
    if (publisher.location.has_only_loopback && !reader.is_local) return false;
    if (!reader.is_confined) return !publisher.is_displaced;
    return reader.is_local && (publisher.location.is_local || publisher.is_imported);
}

bool is_passed_to_daemons(const Guid& source, const Publisher& publisher) {
    if (publisher.is_stranger) return false;
    return !is_put_writer(source) ||
           (publisher.origin == Publisher::Origin::put && !is_fleet_origin(publisher.program));
}

Buffer encode(const Publisher& publisher) {
    Buffer value;
    ByteWriter out(value);
    out.u8(static_cast<std::uint8_t>(publisher.origin));
    out.u8(static_cast<std::uint8_t>(publisher.end));
    out.u8(publisher.is_of_earlier_boot ? 1 : 0);
    out.u8(static_cast<std::uint8_t>(publisher.outdated_for));
    out.i64(publisher.held_since.time_since_epoch().count());
    write_sized(out, encode(publisher.location));
    write_sized_text(out, publisher.node);
    write_sized_text(out, publisher.program);
    out.u32(static_cast<std::uint32_t>(publisher.frames.size()));
    for (const auto& [frame, order] : publisher.frames) {
        write_sized_text(out, frame);
        out.u64(order.received);
        out.i32(order.written.seconds);
        out.u32(order.written.fraction);
    }
    out.u16(publisher.vendor.value);
    out.u8(static_cast<std::uint8_t>(publisher.seen_clock));
    out.i64(publisher.autodisposed_at.value);
    out.u64(publisher.restarted_after);
    out.bytes(publisher.endpoint.prefix.octets);
    out.u32(publisher.endpoint.entity.value);
    out.u8(static_cast<std::uint8_t>(publisher.cover_end));
    out.i64(publisher.ended_at.time_since_epoch().count());
    for (const std::string& frame : publisher.inherited_frames)
        write_sized_text(out, frame);
    return value;
}

std::optional<Publisher> decode_publisher(ByteView value) {
    ByteReader in(value, std::endian::little);
    Publisher publisher;
    publisher.origin = static_cast<Publisher::Origin>(in.u8());
    publisher.end = static_cast<Publisher::End>(in.u8());
    publisher.is_of_earlier_boot = in.u8() != 0;
    publisher.outdated_for = static_cast<Publisher::Readers>(in.u8());
    publisher.held_since = MonoTime{Duration{in.i64()}};
    const Buffer stored_location = read_sized(in);
    auto location = decode_location(stored_location);
    publisher.node = read_sized_text(in);
    publisher.program = read_sized_text(in);
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        WriteOrder& order = publisher.frames[read_sized_text(in)];
        order.received = in.u64();
        order.written.seconds = in.i32();
        order.written.fraction = in.u32();
    }
    if (in.remaining() >= sizeof(VendorId)) publisher.vendor.value = in.u16();
    if (in.remaining() > 0) {
        publisher.seen_clock = static_cast<WriterClock>(in.u8());
        publisher.autodisposed_at.value = in.i64();
    }
    if (in.remaining() > 0) publisher.restarted_after = in.u64();
    if (in.remaining() > 0) {
        publisher.endpoint.prefix.octets = in.octets<12>();
        publisher.endpoint.entity.value = in.u32();
    }
    if (in.remaining() > 0) {
        publisher.cover_end = static_cast<Publisher::CoverEnd>(in.u8());
        publisher.ended_at = MonoTime{Duration{in.i64()}};
    }
    while (in.ok() && in.remaining() > 0)
        publisher.inherited_frames.insert(read_sized_text(in));
    if (!in.ok() || !location || publisher.origin > Publisher::Origin::lost ||
        publisher.end > Publisher::End::crash || publisher.outdated_for > Publisher::Readers::all ||
        publisher.seen_clock > WriterClock::not_ahead ||
        publisher.cover_end > Publisher::CoverEnd::replaced)
        return std::nullopt;
    publisher.location = std::move(*location);
    if ((stored_location.front() & location_flag::cover_continues) != 0)
        publisher.cover_end = Publisher::CoverEnd::none;
    return publisher;
}

// A GUID prefix, the node's name, then each frame behind a zero.
std::optional<Publisher> decode_author(ByteView value) {
    constexpr std::size_t prefix_size = 12;
    if (value.size() <= prefix_size) return std::nullopt;
    Publisher publisher;
    auto at = std::find(value.begin() + prefix_size, value.end(), 0);
    publisher.node.assign(value.begin() + prefix_size, at);
    while (at != value.end()) {
        const auto end = std::find(at + 1, value.end(), 0);
        publisher.frames.try_emplace(std::string(at + 1, end));
        at = end;
    }
    return publisher;
}

}  // namespace durability
