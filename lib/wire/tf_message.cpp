#include "wire/tf_message.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "wire/cdr.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace durability::wire {
namespace {

struct Transform {
    std::string parent;
    std::string frame;
    ByteView names;  // the time, the parent frame and the child frame
    ByteView pose;
};
struct TransformMessage {
    std::endian order{std::endian::little};
    std::size_t pose_alignment{8};
    std::vector<Transform> transforms;
};

TransformMessage parse_transforms(ByteView payload) {
    constexpr std::size_t transform_size = 7 * 8;  // translation and rotation
    const auto encapsulation = decode_encapsulation(payload);
    if (!encapsulation) return {};
    const ByteView body = payload.subspan(encapsulation_size);
    ByteReader in(body, encapsulation->order());
    TransformMessage message;
    message.order = encapsulation->order();
    message.pose_alignment = encapsulation->kind < encapsulation::cdr2_be ? 8 : 4;
    const std::uint32_t transforms = in.u32();
    if (transforms > max_transforms) return {};
    for (std::uint32_t i = 0; i < transforms && in.ok(); ++i) {
        Transform& transform = message.transforms.emplace_back();
        in.align(4);
        const ByteView rest = body.last(in.remaining());
        in.skip(8);  // the time
        transform.parent = read_text(in);
        transform.frame = read_text(in);
        // tf2 ignores a leading slash.
        if (transform.frame.starts_with('/')) transform.frame.erase(0, 1);
        transform.names = rest.first(rest.size() - in.remaining());
        in.align(message.pose_alignment);
        transform.pose = in.take(transform_size);
    }
    return in.ok() && in.remaining() < 4 ? message : TransformMessage{};
}

// In the encapsulation of `payload`.
Buffer serialize(const TransformMessage& message, ByteView payload) {
    Buffer result{payload[0], payload[1], 0, 0};
    ByteWriter out(result, message.order);
    out.u32(static_cast<std::uint32_t>(message.transforms.size()));
    for (const Transform& transform : message.transforms) {
        out.bytes(transform.names);
        out.align(message.pose_alignment);
        out.bytes(transform.pose);
    }
    return result;
}

}  // namespace

std::set<std::string> placed_frames(ByteView payload) {
    std::set<std::string> frames;
    for (const Transform& transform : parse_transforms(payload).transforms)
        frames.insert(transform.frame);
    return frames;
}

std::map<std::string, std::string> parent_frames(ByteView payload) {
    std::map<std::string, std::string> parents;
    for (const Transform& transform : parse_transforms(payload).transforms)
        parents[transform.frame] =
            transform.parent.substr(transform.parent.starts_with('/') ? 1 : 0);
    return parents;
}

Buffer timeless_transforms(ByteView payload) {
    Buffer result;
    ByteWriter out(result);
    for (const Transform& transform : parse_transforms(payload).transforms) {
        write_text(out, transform.parent);
        write_text(out, transform.frame);
        out.bytes(transform.pose);
    }
    return result;
}

Buffer without_frames(ByteView payload, const std::set<std::string>& frames) {
    TransformMessage message = parse_transforms(payload);
    const auto is_dropped = [&](const Transform& one) { return frames.contains(one.frame); };
    if (std::erase_if(message.transforms, is_dropped) == 0) return {payload.begin(), payload.end()};
    return serialize(message, payload);
}

Buffer with_frames_of(ByteView payload, ByteView earlier) {
    TransformMessage message = parse_transforms(payload);
    TransformMessage rest = parse_transforms(earlier);
    const std::set<std::string> placed = placed_frames(payload);
    std::erase_if(rest.transforms,
                  [&](const Transform& one) { return placed.contains(one.frame); });
    if (placed.empty() || rest.transforms.empty() || rest.order != message.order ||
        rest.pose_alignment != message.pose_alignment ||
        message.transforms.size() + rest.transforms.size() > max_transforms)
        return {payload.begin(), payload.end()};
    message.transforms.insert(
        message.transforms.end(), rest.transforms.begin(), rest.transforms.end());
    return serialize(message, payload);
}

}  // namespace durability::wire
