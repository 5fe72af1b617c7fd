// MCAP files as other recorders write them: without summary, and with or without chunks.
#pragma once

#include "exchange/crc32.hpp"
#include "exchange/mcap_records.hpp"

#include <fmt/format.h>

#include <string>

#include <lz4frame.h>

namespace durability::test {

class ForeignMcap {
  public:
    ForeignMcap() : file_(exchange::mcap_magic.begin(), exchange::mcap_magic.end()) {
        exchange::append_record(file_, exchange::Opcode::header, [](ByteWriter& out) {
            write_sized_text(out, "ros2");
            write_sized_text(out, "test");
        });
    }

    // Ids count from 0.
    std::uint16_t channel(const std::string& topic,
                          const std::string& type,
                          exchange::StringMap metadata = {},
                          const std::string& encoding = "cdr") {
        const std::uint16_t id = channels_++;
        exchange::append_record(records, channels_, exchange::Schema{type, "ros2msg", ""});
        exchange::append_record(
            records, id, exchange::Channel{channels_, topic, encoding, std::move(metadata)});
        return id;
    }

    void message(std::uint16_t channel, std::uint64_t log_time, ByteView data) {
        exchange::append_record(records, exchange::Opcode::message, [&](ByteWriter& out) {
            out.u16(channel);
            out.u32(0);
            out.u64(log_time);
            out.u64(log_time);
            out.bytes(data);
        });
    }

    // Packs the pending records, with "lz4" or as they are. `lie` is added to their declared size.
    void chunk(std::string_view compression, bool has_crc = true, std::int64_t lie = 0) {
        Buffer data = records;
        if (compression == "lz4") {
            data.resize(::LZ4F_compressFrameBound(records.size(), nullptr));
            data.resize(::LZ4F_compressFrame(
                data.data(), data.size(), records.data(), records.size(), nullptr));
        }
        exchange::append_record(file_, exchange::Opcode::chunk, [&](ByteWriter& out) {
            out.zeros(8 + 8);
            out.i64(std::ssize(records) + lie);
            out.u32(has_crc ? exchange::crc32(records) : 0);
            write_sized_text(out, compression);
            out.u64(data.size());
            out.bytes(data);
        });
        records.clear();
    }

    // The offset of the next chunk or pending record.
    [[nodiscard]] std::size_t size() const { return file_.size(); }

    [[nodiscard]] Buffer finish() const {
        Buffer file = file_;
        ByteWriter(file).bytes(records);
        exchange::append_record(
            file, exchange::Opcode::data_end, [](ByteWriter& out) { out.u32(0); });
        exchange::append_record(file, exchange::Opcode::footer, [](ByteWriter& out) {
            out.zeros(exchange::footer_size);
        });
        ByteWriter(file).bytes(exchange::mcap_magic);
        return file;
    }

    Buffer records;  // not yet in a chunk

  private:
    Buffer file_;
    std::uint16_t channels_{0};
};

// Channel metadata with one QoS profile.
inline exchange::StringMap offering(std::string_view durability, int depth = 1) {
    return {{"offered_qos_profiles",
             fmt::format("- {{history: 1, depth: {}, durability: {}}}", depth, durability)}};
}

inline std::string text_of(const Buffer& bytes) {
    return {bytes.begin(), bytes.end()};
}

// A serialized tf2_msgs/TFMessage whose translations have this x.
inline Buffer transforms(const std::vector<std::string>& child_frames, double x) {
    Buffer bytes{0, 1, 0, 0};
    ByteWriter out(bytes);
    out.u32(static_cast<std::uint32_t>(child_frames.size()));
    for (const std::string& child : child_frames) {
        out.zeros(8);
        for (const std::string& frame : {std::string("base"), child}) {
            out.align(4);
            write_sized_text(out, frame + '\0');
        }
        out.align(8);
        out.u64(std::bit_cast<std::uint64_t>(x));
        out.zeros(6 * 8);
    }
    return bytes;
}

}  // namespace durability::test
