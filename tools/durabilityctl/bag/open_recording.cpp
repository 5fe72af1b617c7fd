#include "durabilityctl/bag/open_recording.hpp"

#include "durabilityctl/bag/bag_content.hpp"
#include "durabilityctl/bag/bag_metadata.hpp"
#include "durabilityctl/bag/bag_scan.hpp"
#include "durabilityctl/formats/moment.hpp"
#include "durabilityctl/views/transfer_progress.hpp"

#include "base/regular_file.hpp"
#include "exchange/file_stream.hpp"
#include "exchange/state_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace durability::ctl {
namespace {

struct BagLayout {
    std::vector<std::string> files;
    BagMetadata metadata;
};

Result<BagMetadata> read_bag_metadata(const std::filesystem::path& folder) {
    const std::string path = (folder / metadata_file_name).string();
    const auto text = read_regular(path, largest_metadata + 1);
    if (!text) return tl::unexpected(text.error());
    auto metadata = parse_bag_metadata(*text);
    if (!metadata) return in_file(path, metadata.error());
    return metadata;
}

Result<BagLayout> layout_of_folder(const std::filesystem::path& folder) {
    BagLayout layout;
    std::error_code error;
    if (auto metadata = read_bag_metadata(folder)) {
        layout.metadata = std::move(*metadata);
        for (const std::string& name : layout.metadata.files)
            layout.files.push_back((folder / name).string());
    } else if (metadata.error().code == Errc::not_found) {
        for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
            if (entry.path().extension() == ".mcap") layout.files.push_back(entry.path().string());
        }
        // bag_9.mcap comes before bag_10.mcap.
        std::ranges::sort(layout.files, {}, [](const std::string& file) {
            return std::pair<std::size_t, std::string_view>(file.size(), file);
        });
    } else {
        return tl::unexpected(metadata.error());
    }
    if (!layout.files.empty()) return layout;
    return in_file(folder.string(), {Errc::not_found, error.value(), "there is no MCAP file"});
}

Result<BagLayout> layout_of(const std::filesystem::path& path) {
    std::error_code ignored;
    if (std::filesystem::is_directory(path, ignored)) return layout_of_folder(path);
    const std::filesystem::path folder = path.has_parent_path() ? path.parent_path() : ".";
    if (path.filename() == metadata_file_name) return layout_of_folder(folder);
    // Some recorders write the QoS only into metadata.yaml, so one that lists the file counts.
    BagLayout layout{{path.string()}, {}};
    auto metadata = read_bag_metadata(folder);
    if (metadata && std::ranges::count(metadata->files, path.filename().string()) > 0)
        layout.metadata = std::move(*metadata);
    return layout;
}

Result<std::shared_ptr<WatchedSource>> open_watched(const std::string& path,
                                                    ProgressLine& progress) {
    auto file = exchange::FileSource::open(path);
    if (!file) return tl::unexpected(file.error());
    return std::make_shared<WatchedSource>(
        std::make_unique<exchange::FileSource>(std::move(*file)), path, progress);
}

class StateRecording final : public Recording {
  public:
    StateRecording(std::shared_ptr<exchange::Source> source,
                   std::unique_ptr<exchange::StateFile> file)
        : source_(std::move(source)), file_(std::move(file)) {}

    [[nodiscard]] std::vector<RecordedTopic> topics() const override {
        std::vector<RecordedTopic> topics;
        for (const TopicDescription& topic : file_->topics())
            topics.push_back({topic.topic, topic.revision.samples == 0 ? "it is empty" : ""});
        return topics;
    }
    [[nodiscard]] WallTime moment() const override { return file_->moment(); }
    [[nodiscard]] bool is_content_checked() const override { return file_->is_content_checked(); }
    [[nodiscard]] Result<std::unique_ptr<ContentSource>> content(std::size_t index) override {
        return file_->content(index);
    }

  private:
    std::shared_ptr<exchange::Source> source_;
    std::unique_ptr<exchange::StateFile> file_;
};

Result<std::unique_ptr<Recording>> open_state(const std::shared_ptr<WatchedSource>& source,
                                              const std::string& at) {
    auto file = exchange::StateFile::open_quickly(*source);
    source->stop();
    if (!file) return tl::unexpected(file.error());
    const WallTime moment = std::max((*file)->moment(), WallTime{});
    if (const auto wanted = parse_moment(at, moment.time_since_epoch().count())) {
        if (auto checked = check_not_before(WallTime{Duration{*wanted}}, moment); !checked)
            return tl::unexpected(checked.error());
    }
    return std::make_unique<StateRecording>(source, std::move(*file));
}

}  // namespace

Result<std::unique_ptr<Recording>> open_recording(const std::string& path,
                                                  const std::string& at,
                                                  ProgressLine& progress) {
    auto layout = layout_of(path);
    if (!layout) return tl::unexpected(layout.error());
    BagScan scan(std::move(layout->metadata), at);
    for (const std::string& file : layout->files) {
        const auto source = open_watched(file, progress);
        if (!source) return tl::unexpected(source.error());
        const auto is_state = exchange::is_state_file(**source);
        if (!is_state) return in_file(file, is_state.error());
        if (*is_state && layout->files.size() == 1) {
            auto state = open_state(*source, at);
            if (!state) return in_file(file, state.error());
            return state;
        }
        const Status scanned = scan.add_file(*source);
        (*source)->stop();
        if (!scanned) return in_file(file, scanned.error());
    }
    auto state = scan.finish();
    if (!state) return in_file(path, state.error());
    return recording_of(std::move(*state));
}

}  // namespace durability::ctl
