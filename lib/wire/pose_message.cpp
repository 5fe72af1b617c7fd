#include "wire/pose_message.hpp"

#include "base/byte_reader.hpp"
#include "wire/cdr.hpp"

#include <bit>
#include <cmath>
#include <span>

namespace durability::wire {

std::optional<StampedPose> decode_stamped_pose(ByteView payload) {
    constexpr std::size_t stamp_size = 8;
    constexpr std::size_t covariance_size = 36 * sizeof(double);
    const auto header = decode_encapsulation(payload);
    if (!header) return std::nullopt;
    ByteReader in(payload.subspan(encapsulation_size), header->order());
    StampedPose pose;
    in.skip(stamp_size);
    pose.frame = read_text(in);
    in.align(header->kind < encapsulation::cdr2_be ? 8 : 4);
    for (const auto numbers :
         {std::span<double>(pose.position), std::span<double>(pose.orientation)}) {
        for (double& number : numbers) {
            number = std::bit_cast<double>(in.u64());
            if (!std::isfinite(number)) return std::nullopt;
        }
    }
    in.skip(covariance_size);
    return in.ok() && in.remaining() < 4 ? std::optional(std::move(pose)) : std::nullopt;
}

}  // namespace durability::wire
