#include "state/file/bag_layout.hpp"

#include "state/recording.hpp"

#include "base/regular_file.hpp"

#include <algorithm>
#include <filesystem>

namespace durability::state {
namespace {

Result<BagMetadata> read_bag_metadata(const std::filesystem::path& folder) {
    const std::string path = (folder / metadata_file_name).string();
    const auto text = read_regular(path, largest_metadata + 1);
    if (!text) return tl::unexpected(text.error());
    // A power cut can leave the file without its content.
    if (text->find_first_not_of('\0') == std::string::npos)
        return fail(Errc::not_found, path + " is empty");
    auto metadata = parse_bag_metadata(*text);
    if (!metadata) return in_file(path, metadata.error());
    return metadata;
}

// A recorder that is killed writes no metadata. If it was compressing a file, the original is
// whole.
std::vector<std::string> bag_files_in(const std::filesystem::path& folder) {
    constexpr std::string_view compressed = ".zstd";
    std::vector<std::string> files;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
        std::filesystem::path plain = entry.path();
        if (plain.extension() == compressed) plain.replace_extension();
        const bool is_copy = plain != entry.path() && std::filesystem::exists(plain, error);
        if (!is_copy && (plain.extension() == ".mcap" || plain.extension() == ".db3"))
            files.push_back(entry.path().string());
    }
    // bag_9.mcap comes before bag_10.mcap.
    std::ranges::sort(files, {}, [compressed](std::string_view file) {
        if (file.ends_with(compressed)) file.remove_suffix(compressed.size());
        return std::pair(file.size(), file);
    });
    return files;
}

Result<BagLayout> layout_of_folder(const std::filesystem::path& folder) {
    BagLayout layout;
    if (auto metadata = read_bag_metadata(folder)) {
        layout.metadata = std::move(*metadata);
        for (const std::string& name : layout.metadata.files)
            layout.files.push_back((folder / name).string());
        for (const std::string& file : bag_files_in(folder)) {
            if (std::ranges::count(layout.files, file) +
                    std::ranges::count(layout.files, file + ".zstd") ==
                0)
                layout.left_out[file] = "metadata.yaml does not list it";
        }
    } else if (metadata.error().code == Errc::not_found) {
        layout.files = bag_files_in(folder);
    } else {
        return tl::unexpected(metadata.error());
    }
    if (!layout.files.empty()) return layout;
    return in_file(folder.string(),
                   {Errc::not_found,
                    0,
                    "there is no MCAP file or sqlite3 bag; for a Nav2 map, name its YAML file"});
}

}  // namespace

Result<BagLayout> layout_of(const std::string& path) {
    const std::filesystem::path named(path);
    std::error_code ignored;
    if (std::filesystem::is_directory(named, ignored)) return layout_of_folder(named);
    const std::filesystem::path folder = named.has_parent_path() ? named.parent_path() : ".";
    if (named.filename() == metadata_file_name) return layout_of_folder(folder);
    // Some recorders write the QoS only into metadata.yaml, so one that lists the file counts.
    BagLayout layout{{path}, {}};
    auto metadata = read_bag_metadata(folder);
    if (metadata && std::ranges::count(metadata->files, named.filename().string()) > 0)
        layout.metadata = std::move(*metadata);
    for (const std::string& name : layout.metadata.files) {
        if (name != named.filename())
            layout.left_out[(folder / name).string()] =
                "only one file of the bag was named; to read all, name their folder";
    }
    return layout;
}

}  // namespace durability::state
