#include "store/log/salvage.hpp"

#include "base/crc32c.hpp"
#include "store/log/file_window.hpp"

#include <algorithm>
#include <limits>

namespace durability::store {
namespace {

// A header that holds, and whose frame has room in the file.
std::optional<FrameHeader> header_at(FileWindow& window,
                                     std::uint64_t at,
                                     std::optional<std::uint32_t> salt) {
    const std::uint64_t left = window.size() - at;
    if (left < frame_header_size) return std::nullopt;
    const std::uint8_t* const front = window.bytes(at, frame_header_size);
    FrameHeader header;
    const bool holds =
        front != nullptr && decode_frame_header(front, salt.value_or(salt_of(front)), header) &&
        !is_from_newer_version(header) && header.payload_length <= left - frame_header_size;
    return holds ? std::optional(header) : std::nullopt;
}

// The frame with that header; null if the checksum of its body disagrees.
const std::uint8_t* sound_frame(FileWindow& window, std::uint64_t at, const FrameHeader& header) {
    const std::uint8_t* const frame = window.bytes(at, frame_header_size + header.payload_length);
    const bool is_sound = frame != nullptr && crc32c({frame + frame_header_size,
                                                      header.payload_length}) == header.body_crc;
    return is_sound ? frame : nullptr;
}

// The salt of a file whose header is lost: the one with which the first frame holds whose body
// does.
std::uint32_t find_salt(FileWindow& window) {
    constexpr std::uint32_t least_body = 16;  // no frame has less; less is found by chance
    std::uint64_t patience = std::uint64_t{256} << 20U;  // octets of bodies that are not one
    for (std::uint64_t at = file_header_size; at < window.size(); at = window.next_place(at)) {
        const auto header = header_at(window, at, {});
        if (!header || header->payload_length < least_body) continue;
        if (header->payload_length > patience) break;
        patience -= header->payload_length;
        if (const std::uint8_t* const frame = sound_frame(window, at, *header))
            return salt_of(frame);
    }
    return 0;
}

// Of the numbers at these places, ascending, so many as possible; of two equal ones the first.
std::vector<std::size_t> longest_ascending(const std::vector<Arrival>& arrivals,
                                           const std::vector<std::size_t>& places) {
    constexpr std::size_t none = std::numeric_limits<std::size_t>::max();
    std::vector<std::size_t> ends;  // of the best row of each length, as indices of `places`
    std::vector<std::size_t> before(places.size(), none);
    const auto number = [&](std::size_t i) { return arrivals[places[i]]; };
    for (std::size_t i = 0; i < places.size(); ++i) {
        const auto place = std::ranges::lower_bound(ends, number(i), {}, number);
        if (place != ends.begin()) before[i] = *std::prev(place);
        if (place == ends.end()) {
            ends.push_back(i);
        } else if (number(i) < number(*place)) {
            *place = i;
        }
    }
    std::vector<std::size_t> row;
    for (std::size_t i = ends.empty() ? none : ends.back(); i != none; i = before[i])
        row.push_back(places[i]);
    return row;
}

}  // namespace

Result<SalvageResult> salvage(File& file, const OnFrame& sink) {
    const auto size = file.size();
    if (!size) return tl::unexpected(size.error());
    const auto front = read_header(file);
    if (!front) return tl::unexpected(front.error());
    SalvageResult result{*front, *size};
    FileWindow window(file, *size);
    if (result.verdict != HeaderVerdict::good) {
        result.unreadable = std::min<std::uint64_t>(*size, file_header_size);
        result.header.salt = find_salt(window);
    }
    for (std::uint64_t at = file_header_size, next = 0; at < *size; at = next) {
        const auto header = header_at(window, at, result.header.salt);
        next = header ? std::min(at + frame_size(header->payload_length), *size)
                      : window.next_place(at);
        const std::uint8_t* const frame = header ? sound_frame(window, at, *header) : nullptr;
        if (frame != nullptr &&
            sink(at, *header, {frame + frame_header_size, header->payload_length}))
            continue;
        // The header holds, so its length does; what follows says whether it was one.
        if (header && frame == nullptr && next < *size &&
            !header_at(window, next, result.header.salt))
            next = at + frame_alignment;
        result.unreadable += next - at;
    }
    if (!window.status()) return tl::unexpected(window.status().error());
    return result;
}

std::vector<bool> fitting(const std::vector<Arrival>& arrivals, const std::vector<bool>& certain) {
    std::vector<bool> fits(arrivals.size(), false);
    std::vector<std::size_t> row;
    for (std::size_t i = 0; i < arrivals.size(); ++i) {
        if (certain[i]) row.push_back(i);
    }
    for (const std::size_t i : longest_ascending(arrivals, row))
        fits[i] = true;
    Arrival below = 0;
    for (std::size_t begin = 0; begin < arrivals.size();) {
        std::size_t end = begin;
        while (end < arrivals.size() && !fits[end])
            ++end;
        const Arrival above =
            end < arrivals.size() ? arrivals[end] : std::numeric_limits<Arrival>::max();
        row.clear();
        for (std::size_t i = begin; i < end; ++i) {
            if (!certain[i] && arrivals[i] > below && arrivals[i] < above) row.push_back(i);
        }
        below = above;
        for (const std::size_t i : longest_ascending(arrivals, row))
            fits[i] = true;
        begin = end + 1;
    }
    return fits;
}

}  // namespace durability::store
