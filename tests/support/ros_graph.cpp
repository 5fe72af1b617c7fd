#include "support/ros_graph.hpp"

#include "base/byte_writer.hpp"

namespace durability::test {
namespace {

void put(ByteWriter& out, const Guid& guid, std::size_t size) {
    out.bytes(to_octets(guid));
    for (std::size_t i = 16; i < size; ++i)
        out.u8(0);
}

void put(ByteWriter& out, const std::string& text) {
    out.align(4);
    out.u32(static_cast<std::uint32_t>(text.size() + 1));
    for (const char c : text)
        out.u8(static_cast<std::uint8_t>(c));
    out.u8(0);
}

}  // namespace

Buffer participant_info(const GuidPrefix& participant,
                        const std::vector<RosNode>& nodes,
                        std::size_t guid_size) {
    Buffer payload;
    ByteWriter out(payload);
    out.bytes(Buffer{0, 1, 0, 0});
    put(out, {participant, entity::participant}, guid_size);
    out.u32(static_cast<std::uint32_t>(nodes.size()));
    for (const RosNode& node : nodes) {
        put(out, node.space);
        put(out, node.name);
        for (const auto* endpoints : {&node.readers, &node.writers}) {
            out.align(4);
            out.u32(static_cast<std::uint32_t>(endpoints->size()));
            for (const Guid& endpoint : *endpoints)
                put(out, endpoint, guid_size);
        }
    }
    return payload;
}

Buffer transform_message(const std::vector<std::string>& frames, std::uint32_t value) {
    std::vector<StampedFrame> stamped;
    stamped.reserve(frames.size());
    for (const std::string& frame : frames)
        stamped.emplace_back(frame, value);
    return joined_transform_message(stamped);
}

Buffer joined_transform_message(const std::vector<StampedFrame>& frames) {
    Buffer body;
    ByteWriter out(body);
    out.u32(static_cast<std::uint32_t>(frames.size()));
    for (const auto& [frame, value] : frames) {
        out.align(4);
        out.u32(value);
        out.u32(0);
        put(out, "base_link");
        put(out, frame);
        out.align(8);
        out.zeros(56);
    }
    body.insert(body.begin(), {0, 1, 0, 0});
    return body;
}

}  // namespace durability::test
