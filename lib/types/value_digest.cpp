#include "types/value_digest.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "base/md5.hpp"
#include "model/ros_names.hpp"
#include "wire/cdr.hpp"
#include "wire/occupancy_grid.hpp"
#include "wire/tf_message.hpp"

#include <cstdlib>

namespace durability::types {
namespace {

constexpr std::size_t stamp_size = 8;

// Whether the body begins with a std_msgs/Header. The type's definition is rarely known, so the
// evidence is a time and a string, and either the type's name or a time near the sample's own.
bool begins_with_header(const GroupKey& key, Timestamp written, ByteReader in) {
    constexpr std::int64_t near_seconds = 3'600;
    constexpr std::uint32_t nanoseconds_per_second = 1'000'000'000;
    const std::int64_t seconds = in.i32();
    const std::uint32_t nanoseconds = in.u32();
    wire::read_text(in);
    if (!in.ok() || nanoseconds >= nanoseconds_per_second || !ros_type_of_dds(key.type))
        return false;
    return (key.type.starts_with("geometry_msgs::") && key.type.ends_with("Stamped_")) ||
           (written.valid() && written.seconds > near_seconds &&
            std::abs(seconds - written.seconds) < near_seconds);
}

}  // namespace

std::array<std::uint8_t, 16> value_digest(const GroupKey& key,
                                          Timestamp written,
                                          ByteView payload) {
    const auto grid =
        key.type == wire::occupancy_grid_type ? wire::decode_occupancy_grid(payload) : std::nullopt;
    if (grid) {
        Buffer timeless = wire::encode_grid_front(*grid, 0, {});
        ByteWriter(timeless).bytes(md5(grid->cells));
        return md5(timeless);
    }
    if (key.type == "tf2_msgs::msg::dds_::TFMessage_") {
        const Buffer timeless = wire::timeless_transforms(payload);
        if (!timeless.empty()) return md5(timeless);
    }
    const auto header = wire::decode_encapsulation(payload);
    if (!header) return md5(payload);
    ByteView body = payload.subspan(wire::encapsulation_size);
    if (begins_with_header(key, written, ByteReader(body, header->order())))
        body = body.subspan(stamp_size);
    // Vendors differ in whether they pad a payload to four bytes.
    const std::size_t whole_words =
        body.size() / 4 - (body.size() % 4 == 0 && !body.empty() ? 1 : 0);
    Buffer summary{payload[0], payload[1]};
    ByteWriter out(summary);
    out.bytes(md5(body.first(4 * whole_words)));
    out.bytes(body.subspan(4 * whole_words));
    out.align(4);
    return md5(summary);
}

}  // namespace durability::types
