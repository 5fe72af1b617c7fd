// A read-only check of one of the store's folders (or a folder above several): a report for each
// file. Changes nothing and takes no lease, so it may run beside the daemon; a log that is being
// written may then end in an incomplete frame, which counts as torn and not as damage.
#pragma once

#include "store/fs/file_system.hpp"
#include "store/log/log_scan.hpp"
#include "store/repair/work_progress.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability::store {

// What a file's own name says it is.
enum class FileRole : std::uint8_t {
    log,
    meta,
    checkpoint,
    records,
    version,
    recent,
    set_aside,  // damaged; `repair` has not dealt with it yet
    repaired,   // damaged; what could be saved of it is in the store again, or was purged
    leftover,   // unfinished; removed at the next start
    folder,     // of a topic; only where it cannot be read
    foreign
};
// "log", "set aside", ...
[[nodiscard]] std::string_view name(FileRole role);

struct FileReport {
    std::string path;
    FileRole role{FileRole::foreign};
    TailVerdict verdict{TailVerdict::clean};
    std::uint64_t bytes{0};
    std::uint64_t frames{0};     // whole and right, from the beginning
    std::uint64_t samples{0};    // of these
    bool unreadable{false};      // no right to read it, or a bad sector: see `reason`
    std::uint64_t offset{0};     // of the first thing that is wrong; equals bytes when nothing is
    std::string reason;          // empty when nothing is wrong
    std::string topic;           // as the file itself says; empty when it does not
    std::optional<Guid> writer;  // of a log
};

struct VerifyReport {
    std::vector<FileReport> files;
    // Files with damage that nobody has dealt with, or of a newer version.
    std::uint64_t damaged{0};
    std::uint64_t torn{0};
    std::uint64_t foreign{0};
    std::uint64_t samples{0};
    std::uint64_t bytes{0};
    [[nodiscard]] bool sound() const { return damaged == 0; }
};

// What is in `folder` and cannot be read counts as damaged; what a running daemon removes meanwhile
// is left out. Fails when `folder` cannot be read.
[[nodiscard]] Result<VerifyReport> verify(FileSystem& files,
                                          const std::string& folder,
                                          const OnWork& on_work = {});

}  // namespace durability::store
