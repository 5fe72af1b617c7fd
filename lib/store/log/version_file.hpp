// The file of one version, which is a replaced state of a topic (LOG-FORMAT.md, section 10d).
// Names, encoding and reading.
#pragma once

#include "store/api/content_stream.hpp"
#include "store/api/store_options.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/log_format.hpp"
#include "store/log/stored_payload.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::store {

using TopicHash = std::array<std::uint8_t, 16>;
[[nodiscard]] TopicHash hash_of_topic(std::string_view topic);

struct VersionName {
    TopicHash topic{};
    std::uint64_t number{0};
    bool is_pinned{false};
};
// 32 hex digits, a dash, the number, and ".version" or ".pinned"
[[nodiscard]] std::string version_file_name(const VersionName& name);
[[nodiscard]] std::optional<VersionName> parse_version_name(std::string_view name);
// Such a name with ".tmp".
[[nodiscard]] bool is_unfinished_version(std::string_view name);
// Of the hard link to the segment that has a version's large payload. `version` is a path or a
// name.
[[nodiscard]] std::string payload_link_of(std::string_view version);
// The version of such a link, as if it were not pinned.
[[nodiscard]] std::optional<VersionName> parse_payload_link(std::string_view name);

// What a version's file says besides the content.
struct VersionSummary {
    WallTime written{};   // when the newest sample was received
    Arrival saved_in{0};  // with the next field, the Date of the replacement
    WallTime saved{};
    Digest digest{};  // of the values
    // If a put has replaced the state: the prefix of its writers, and the digest of its values.
    GuidPrefix put{};
    Digest put_digest{};
    std::vector<std::string> sources{};
    // For how long the state stood, with the updates of its publisher. Infinite: not known.
    Duration lifetime{infinite_duration};
    bool is_of_crash{false};  // see TopicVersion; stored as a compatible flag
};

[[nodiscard]] Buffer encode_version_front(const VersionSummary& summary,
                                          const TopicDescription& description,
                                          bool has_link = false);

// A file is its front, a content frame for each piece of the samples, and its end.
class VersionWriter {
  public:
    // `front` is from encode_version_front().
    [[nodiscard]] static Result<VersionWriter> create(FileSystem& files,
                                                      const std::string& path,
                                                      ByteView front);

    [[nodiscard]] bool is_open() const { return file_ != nullptr; }
    [[nodiscard]] std::uint64_t size() const { return size_; }
    [[nodiscard]] Status add(ByteView piece);
    // Stands for the bytes of a payload in the linked segment.
    [[nodiscard]] Status add(const StoredPayload& linked);
    // For a summary that is known only after the samples. The size must stay the same.
    [[nodiscard]] Status replace_front(ByteView front);
    // Closes the file, without a sync.
    [[nodiscard]] Status end(const Revision& revision);
    // Adds the next piece of `content`, or ends the file behind the last one.
    [[nodiscard]] Status copy_piece(ContentStream& content);

  private:
    [[nodiscard]] Status add_frame(FrameKind kind, ByteView body);

    std::shared_ptr<File> file_;
    std::uint64_t size_{0};
};

class VersionReader final : public ContentStream {
  public:
    // Errors: those of the file system, corrupt, version.
    [[nodiscard]] static Result<std::shared_ptr<VersionReader>> open(FileSystem& files,
                                                                     const std::string& path);

    [[nodiscard]] const VersionSummary& summary() const { return summary_; }
    // With the linked segment.
    [[nodiscard]] std::uint64_t file_size() const { return size_ + linked_size_; }
    [[nodiscard]] const TopicDescription& description() const override { return description_; }
    [[nodiscard]] bool at_end() const override {
        return offset_ >= content_end_ && linked_.left == 0;
    }
    [[nodiscard]] Status read(Buffer& piece) override;

  private:
    [[nodiscard]] Status read_front(FileSystem& files);
    [[nodiscard]] Status open_link(FileSystem& files);
    [[nodiscard]] Status read_linked(Buffer& piece);
    // Reads the body of the frame at `offset`, and moves `offset` behind the frame.
    [[nodiscard]] Result<FrameKind> read_frame(std::uint64_t& offset, Buffer& body) const;
    [[nodiscard]] Status read_frame(std::uint64_t& offset, FrameKind kind, Buffer& body) const;
    [[nodiscard]] tl::unexpected<Error> damaged(std::uint64_t offset) const;

    std::string path_;
    std::shared_ptr<File> file_;
    std::uint64_t size_{0};
    std::uint64_t offset_{file_header_size};
    std::uint64_t content_end_{0};
    std::shared_ptr<File> link_;  // null in a file of common_format
    std::uint64_t linked_size_{0};
    StoredPayload linked_;
    VersionSummary summary_;
    TopicDescription description_;
};

// Reads all of a version. Errors: those of VersionReader.
[[nodiscard]] Status check_version(FileSystem& files, const std::string& path);

}  // namespace durability::store
