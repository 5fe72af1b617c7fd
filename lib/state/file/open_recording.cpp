#include "state/file/open_recording.hpp"

#include "state/file/bag_content.hpp"
#include "state/file/bag_layout.hpp"
#include "state/file/file_kind.hpp"
#include "state/file/state_recording.hpp"
#include "state/file/zstd_data.hpp"
#include "state/map/map_recording.hpp"

#include "base/text.hpp"
#include "exchange/file_stream.hpp"
#include "exchange/state_file.hpp"

namespace durability::state {
namespace {

// Reports the offset that is being read, until stop().
class WatchedSource final : public exchange::Source {
  public:
    WatchedSource(std::shared_ptr<exchange::Source> source,
                  std::string name,
                  const RecordingOptions& options)
        : source_(std::move(source)), name_(std::move(name)), progress_(options.progress) {}

    void stop() { progress_ = nullptr; }
    [[nodiscard]] std::uint64_t size() const override { return source_->size(); }
    Status read(std::uint64_t offset, std::span<std::uint8_t> out) override {
        if (progress_) progress_(offset, size(), name_);
        return source_->read(offset, out);
    }

  private:
    std::shared_ptr<exchange::Source> source_;
    std::string name_;
    decltype(RecordingOptions::progress) progress_;
};

// A file, decompressed if necessary.
struct OpenedFile {
    std::string path;
    std::shared_ptr<WatchedSource> source{};
    FileKind kind{FileKind::mcap};
    std::optional<std::uint64_t> cut{};  // of the compressed file
};

Result<std::shared_ptr<exchange::Source>> open_source(const std::string& path) {
    auto file = exchange::FileSource::open(path);
    if (!file) return tl::unexpected(file.error());
    return std::make_shared<exchange::FileSource>(*std::move(file));
}

Result<OpenedFile> open_file(const std::string& path, const RecordingOptions& options) {
    auto source = open_source(path);
    if (!source) return tl::unexpected(source.error());
    OpenedFile file{path};
    auto kind = kind_of_file(**source);
    if (kind && *kind == FileKind::zstd) {
        WatchedSource compressed(*source, path, options);
        const auto unpacked = unpack_file(compressed);
        if (!unpacked) return in_file(path, unpacked.error());
        if (unpacked->is_cut) file.cut = compressed.size();
        source = unpacked->content;
        kind = kind_of_file(**source);
        if (kind && (*kind == FileKind::zstd || *kind == FileKind::text)) kind = foreign_file("");
    }
    if (!kind) return in_file(path, kind.error());
    file.source = std::make_shared<WatchedSource>(*source, path, options);
    file.kind = *kind;
    return file;
}

// The newest messages may be in the write-ahead log alone, so it must be read if it exists.
Result<std::unique_ptr<BagFile>> open_database(const OpenedFile& file) {
    const auto log = open_source(file.path + "-wal");
    if (!log && log.error().code != Errc::not_found) return tl::unexpected(log.error());
    return sqlite_bag_file(file.source, log.value_or(nullptr));
}

Status scan_file(const OpenedFile& file,
                 const RecordingOptions& options,
                 BagScan& scan,
                 bool& is_cut) {
    if (file.kind == FileKind::text) return foreign_file("");
    auto bag = file.kind == FileKind::mcap ? mcap_bag_file(file.source) : open_database(file);
    if (!bag) return tl::unexpected(bag.error());
    const std::shared_ptr<BagFile> shared = *std::move(bag);
    if (auto scanned = scan.add_file(shared); !scanned) return scanned;
    if (const std::uint64_t count = shared->attachment_count(); count > 0)
        options.warn(file.path, counted(count, "attachment") + " left out: only topics are read");
    const auto cut = file.cut ? file.cut : shared->cut();
    is_cut = cut.has_value();
    if (cut) scan.end_at_cut(file.path, *cut);
    return {};
}

// Null if the file is a bag's.
Result<std::unique_ptr<Recording>> open_single(const OpenedFile& file,
                                               const RecordingOptions& options) {
    // Any other empty file may be that of a recorder that has crashed.
    if (file.source->size() == 0 && (file.path.ends_with(".yaml") || file.path.ends_with(".yml")))
        return fail(Errc::corrupt, "the file is empty");
    if (file.kind == FileKind::text) {
        auto map = open_map_recording(file.path, options);
        if (map && *map == nullptr) return foreign_file("");
        return map;
    }
    // The scan of a bag reports what is wrong with the first record.
    if (file.kind != FileKind::mcap || !exchange::is_state_file(*file.source).value_or(false))
        return nullptr;
    return open_state_recording(file.source, options);
}

}  // namespace

Result<std::unique_ptr<Recording>> open_recording(const std::string& path,
                                                  const RecordingOptions& options) {
    auto layout = layout_of(path);
    if (!layout) return tl::unexpected(layout.error());
    for (const auto& [file, reason] : layout->left_out)
        options.warn(file, "the file is left out: " + reason);
    BagScan scan(std::move(layout->metadata), options);
    bool is_cut = false;
    for (auto name = layout->files.begin(); name != layout->files.end(); ++name) {
        if (is_cut) {
            options.warn(*name, "the file is left out: an earlier one is cut short");
            continue;
        }
        const auto file = open_file(*name, options);
        if (!file) return tl::unexpected(file.error());
        Result<std::unique_ptr<Recording>> single = nullptr;
        if (layout->files.size() == 1) single = open_single(*file, options);
        if (!single) return in_file(*name, single.error());
        const Status scanned = *single ? Status{} : scan_file(*file, options, scan, is_cut);
        file->source->stop();
        if (!scanned) return in_file(*name, scanned.error());
        if (*single) return single;
    }
    auto state = scan.finish();
    if (!state) return in_file(path, state.error());
    return recording_of(std::move(*state));
}

}  // namespace durability::state
