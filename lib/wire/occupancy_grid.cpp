#include "wire/occupancy_grid.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "wire/cdr.hpp"

#include <bit>

namespace durability::wire {
namespace {

std::optional<OccupancyGrid> decode_grid(ByteView payload, bool takes_cells) {
    constexpr std::size_t time_size = 8;
    const auto header = decode_encapsulation(payload);
    if (!header) return std::nullopt;
    const bool is_xcdr1 = header->kind <= encapsulation::cdr_le;
    if (!is_xcdr1 && (header->kind | 1U) != encapsulation::cdr2_le) return std::nullopt;
    ByteReader in(payload.subspan(encapsulation_size), header->order());
    OccupancyGrid grid;
    in.skip(time_size);
    grid.frame = read_text(in);
    in.align(4);
    in.skip(time_size);
    grid.resolution = std::bit_cast<float>(in.u32());
    grid.width = in.u32();
    grid.height = in.u32();
    in.align(is_xcdr1 ? 8 : 4);
    for (double& value : grid.position)
        value = std::bit_cast<double>(in.u64());
    for (double& value : grid.orientation)
        value = std::bit_cast<double>(in.u64());
    if (takes_cells) grid.cells = in.take(in.u32());
    return in.ok() ? std::optional(std::move(grid)) : std::nullopt;
}

}  // namespace

std::optional<OccupancyGrid> decode_occupancy_grid(ByteView payload) {
    return decode_grid(payload, true);
}

std::optional<OccupancyGrid> decode_grid_front(ByteView payload) {
    return decode_grid(payload, false);
}

Buffer encode_grid_front(const OccupancyGrid& grid, std::uint32_t cells, WallTime time) {
    Buffer payload;
    encode_encapsulation(payload, {encapsulation::cdr_le});
    ByteWriter out(payload);
    const auto write_time = [&out, since = time.time_since_epoch()] {
        out.i32(static_cast<std::int32_t>(since / std::chrono::seconds{1}));
        out.u32(static_cast<std::uint32_t>((since % std::chrono::seconds{1}).count()));
    };
    write_time();
    write_text(out, grid.frame);
    out.align(4);
    write_time();
    out.u32(std::bit_cast<std::uint32_t>(grid.resolution));
    out.u32(grid.width);
    out.u32(grid.height);
    out.align(8);
    for (const double value : grid.position)
        out.u64(std::bit_cast<std::uint64_t>(value));
    for (const double value : grid.orientation)
        out.u64(std::bit_cast<std::uint64_t>(value));
    out.u32(cells);
    return payload;
}

}  // namespace durability::wire
