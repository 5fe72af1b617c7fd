// MCAP files as other recorders write them: with or without chunks and summary.
#pragma once

#include "exchange/crc32.hpp"
#include "exchange/mcap_records.hpp"

#include <fmt/format.h>

#include <set>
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
                          const exchange::StringMap& metadata = {},
                          const std::string& encoding = "cdr") {
        const std::uint16_t id = channels_++;
        for (Buffer* const out : {&records, &summary_}) {
            exchange::append_record(*out, channels_, exchange::Schema{type, "ros2msg", ""});
            exchange::append_record(
                *out, id, exchange::Channel{channels_, topic, encoding, metadata});
        }
        return id;
    }

    void message(std::uint16_t channel, std::uint64_t log_time, ByteView data) {
        pending_channels_.insert(channel);
        pending_times_.insert(log_time);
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
        const std::size_t offset = file_.size();
        exchange::append_record(file_, exchange::Opcode::chunk, [&](ByteWriter& out) {
            out.zeros(8 + 8);
            out.i64(std::ssize(records) + lie);
            out.u32(has_crc ? exchange::crc32(records) : 0);
            write_sized_text(out, compression);
            out.u64(data.size());
            out.bytes(data);
        });
        records.clear();
        if (!pending_times_.empty()) index_chunk(offset);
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

    // With a chunk index, as rosbag2 writes it. All messages must be in chunks.
    [[nodiscard]] Buffer finish_indexed() const {
        Buffer file = file_;
        exchange::append_record(
            file, exchange::Opcode::data_end, [](ByteWriter& out) { out.u32(0); });
        const std::size_t summary_start = file.size();
        ByteWriter out(file);
        out.bytes(summary_);
        exchange::put_prefix(out, exchange::Opcode::footer, exchange::footer_size);
        out.u64(summary_start);
        out.u64(0);
        out.u32(exchange::crc32(ByteView(file).subspan(summary_start)));
        out.bytes(exchange::mcap_magic);
        return file;
    }

    Buffer records;  // not yet in a chunk

  private:
    void index_chunk(std::size_t offset) {
        exchange::append_record(summary_, exchange::Opcode::chunk_index, [&](ByteWriter& out) {
            out.u64(*pending_times_.begin());
            out.u64(*pending_times_.rbegin());
            out.u64(offset);
            out.u64(file_.size() - offset);
            out.u32(static_cast<std::uint32_t>(10 * pending_channels_.size()));
            for (const std::uint16_t channel : pending_channels_) {
                out.u16(channel);
                out.u64(file_.size());
            }
            out.zeros(8 + 4 + 8 + 8);
        });
        pending_channels_.clear();
        pending_times_.clear();
    }

    Buffer file_;
    Buffer summary_;
    std::set<std::uint16_t> pending_channels_;
    std::set<std::uint64_t> pending_times_;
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
