#include "store/recovery/format_check.hpp"

#include "store/log/layout.hpp"
#include "store/log/log_scan.hpp"

#include <optional>

namespace durability::store {
namespace {

struct NewerFile {
    std::string path;
    std::uint32_t format{0};
};

// A store has files in its own folder, and one level below.
std::optional<NewerFile> find_newer(FileSystem& files, const std::string& folder, unsigned depth) {
    for (const auto& [name, kind] : files.list(folder).value_or(std::vector<DirectoryEntry>{})) {
        const std::string path = join(folder, name);
        if (kind == FileKind::directory && depth > 0 && name != layout::index) {
            if (auto newer = find_newer(files, path, depth - 1)) return newer;
        }
        if (kind != FileKind::regular || is_leftover(name) || is_set_aside(name)) continue;
        const auto file = files.open(path, OpenMode::read_only);
        const auto front = file ? read_header(**file) : FoundHeader{};
        if (front && front->verdict == HeaderVerdict::newer)
            return NewerFile{path, front->header.version};
    }
    return std::nullopt;
}

}  // namespace

Status check_formats(FileSystem& files,
                     const StoreOptions& options,
                     const Reporter& reporter,
                     Out& out) {
    for (const std::string& root : {options.disk_directory, options.memory_directory}) {
        const auto newer = root.empty() ? std::nullopt : find_newer(files, root, 1);
        if (!newer) continue;
        reporter.report(out,
                        EventKind::NewerStoreFormat,
                        {{"file", newer->path},
                         {"reason", newer_format_reason(newer->format)},
                         {"effect", "the store is not opened"},
                         {"cure", std::string(newer_format_cure)}});
        return fail(Errc::version, "read " + newer->path + ": " + newer_format_text(newer->format));
    }
    return {};
}

}  // namespace durability::store
