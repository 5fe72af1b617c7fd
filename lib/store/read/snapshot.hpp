// A topic's content at one moment, as a stream of encoded samples. It holds the segments open, so
// eviction, compaction and removal do not affect it. It refers to no table of the store, and takes
// at most twelve bytes for each sample.
#pragma once

#include "model/sample_decoder.hpp"
#include "store/api/content_stream.hpp"
#include "store/fs/file_system.hpp"
#include "store/index/sample_index.hpp"
#include "store/log/log_file.hpp"
#include "store/log/stored_payload.hpp"

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace durability::store {

class Snapshot final : public ContentStream {
  public:
    struct Origin {
        std::function<Result<std::shared_ptr<File>>()> open;
        std::string path;
        std::uint32_t salt{0};
        std::uint32_t writer{0};                         // index into the description's writers
        std::shared_ptr<std::atomic_flag> is_damaged{};  // set by a read; may be null
    };
    // Fills in revision and size of the description. `origin_of` is asked for each
    // SampleIndex::Entry::log. Errors: resource_limit (more than `max_open` files), io.
    [[nodiscard]] static Result<std::shared_ptr<Snapshot>> make(
        TopicDescription description,
        std::span<const SampleIndex* const> indexes,
        const std::function<Origin(LogId)>& origin_of,
        std::size_t max_open);
    // The same of single entries, which ascend by arrival.
    [[nodiscard]] static Result<std::shared_ptr<Snapshot>> make(
        TopicDescription description,
        std::span<const SampleIndex::Entry> entries,
        const std::function<Origin(LogId)>& origin_of,
        std::size_t max_open);

    [[nodiscard]] const TopicDescription& description() const override { return description_; }
    [[nodiscard]] bool at_end() const override { return runs_.empty(); }
    [[nodiscard]] Status read(Buffer& piece) override;
    // In place of the first read(), if the first sample is a `large_value`: reads its header and
    // the front of its payload, and returns where the rest of that stands.
    [[nodiscard]] Result<StoredPayload> skip_first_payload(Buffer& front);

  private:
    struct Source {
        Origin origin;
        std::shared_ptr<File> file{};  // null: `window` has all that is needed
        std::uint64_t begin{0};        // of the first retained frame
        std::uint64_t end{0};          // of the last
        Buffer window{};
        std::uint64_t window_at{0};
    };
    // Retained frames that follow each other in a file. Both numbers count units of eight bytes.
    struct Run {
        std::uint32_t source{0};
        std::uint32_t offset8{0};
        std::uint32_t size8{0};
    };

    // `for_each` calls its argument with each entry.
    template <class ForEach>
    [[nodiscard]] static Result<std::shared_ptr<Snapshot>> collect(
        TopicDescription description,
        ForEach for_each,
        const std::function<Origin(LogId)>& origin_of,
        std::size_t max_open);
    void add(std::uint32_t source, const SampleIndex::Entry& entry);
    [[nodiscard]] Status open_sources(std::size_t max_open);
    [[nodiscard]] Result<ByteView> bytes_of(Source& source, std::uint64_t at, std::uint64_t size);
    [[nodiscard]] Status read_run(const Run& run, Buffer& piece);
    [[nodiscard]] Status begin_large(const Run& run, Buffer& piece);
    [[nodiscard]] Status continue_large(StoredPayload& large, Buffer& piece);
    void end_run();

    TopicDescription description_;
    std::vector<Source> sources_;
    std::deque<Run> runs_;
    std::optional<StoredPayload> large_;  // of the first run
    std::uint64_t window_size_{0};
};

// The samples of a snapshot or version.
class SnapshotContent final : public DecodedContent {
  public:
    // Of a snapshot that could not be taken, next() returns the error.
    explicit SnapshotContent(Result<std::shared_ptr<ContentStream>> snapshot);

  private:
    [[nodiscard]] Result<bool> read_piece(Buffer& piece) override;

    Result<std::shared_ptr<ContentStream>> snapshot_;
};

}  // namespace durability::store
