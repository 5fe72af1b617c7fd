// The index file of a segment: its frames without their payloads, so that a start need not read
// those. A cache: any prefix of it is usable, and so is none. Format: LOG-FORMAT.md, section 10e.
#pragma once

#include "store/log/log_scan.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace durability::store {

// What an index is valid for.
struct IndexSubject {
    std::uint32_t salt{0};      // of the segment
    std::uint32_t key_rule{0};  // see key_rule_of(); 0: the frames have the keys

    bool operator==(const IndexSubject&) const = default;
};

// How far the index file of a segment reaches.
struct IndexExtent {
    IndexSubject subject{};
    std::uint64_t end{file_header_size};  // in the segment
    std::uint64_t file_size{0};           // of the index file's valid part; 0: there is none
    std::uint32_t file_salt{0};
};

struct IndexedFrame {
    std::uint64_t offset{0};
    FrameHeader header{};              // without body_crc
    ByteView body{};                   // of a sample, only what precedes the payload
    std::optional<InstanceKey> key{};  // with IndexSubject::key_rule
};

[[nodiscard]] std::string index_name(const GroupHash& group, const LogName& log);
[[nodiscard]] bool is_index_name(std::string_view name);
// How much of a frame's body an index has.
[[nodiscard]] std::size_t indexed_size(const FrameHeader& header);

// The next frames of a segment, as one frame of its index file.
class IndexPart {
  public:
    explicit IndexPart(IndexSubject subject) : subject_(subject) {}

    // `frame` follows the one before, and has a body_crc.
    void add(const IndexedFrame& frame);
    [[nodiscard]] std::size_t size() const { return entries_.size(); }
    // Appends the part to the index file, which is created if `extent` has none. Syncs nothing.
    Status append_to(FileSystem& files, const std::string& path, IndexExtent& extent);

  private:
    IndexSubject subject_;
    Buffer entries_;
    std::uint64_t last_offset_{0};
    FrameHeader last_{};
};

struct IndexReplay {
    IndexExtent extent;
    ScanStart rest;  // what `on_frame` has not taken
};

// Calls `on_frame` for the segment's frames that the index at `path` has, until it returns false.
[[nodiscard]] IndexReplay replay_index(FileSystem& files,
                                       const std::string& path,
                                       File& segment,
                                       IndexSubject subject,
                                       const std::function<bool(const IndexedFrame&)>& on_frame);

}  // namespace durability::store
