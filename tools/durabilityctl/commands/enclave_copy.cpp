// Writes the copy that enclave_plan.cpp has planned.
#include "durabilityctl/commands/enclave_plan.hpp"

#include "base/advice.hpp"
#include "base/replace_file.hpp"
#include "config/keystore_access.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <vector>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace durability::ctl {
namespace {

namespace fs = std::filesystem;

// For the call that has just failed.
tl::unexpected<Error> cannot_copy_to(const fs::path& path) {
    const bool needs_root = errno == EACCES || errno == EPERM;
    const Error error{needs_root ? Errc::permission : Errc::io, errno, "write " + path.string()};
    return fail(error.code,
                error.text() + (needs_root ? format_advice("; run this command {as_root}") : ""));
}

Status give_to_group(const fs::path& path, const config::Account& reader, mode_t mode) {
    if (::chown(path.c_str(), ::geteuid(), reader.primary_group) != 0 ||
        ::chmod(path.c_str(), mode) != 0)
        return cannot_copy_to(path);
    return {};
}

// Creates the directories from the keystore down to `folder`, and lets the service enter them.
Status open_way_to(const fs::path& folder, const EnclaveCopy& copy) {
    fs::path reached;
    for (const auto& step : folder) {
        reached /= step;
        if (reached.string().size() < copy.to.keystore.size()) continue;
        if (::mkdir(reached.c_str(), 0700) != 0 && errno != EEXIST) return cannot_copy_to(reached);
        if (config::first_closed_directory(copy.reader, reached / "any") != reached.string())
            continue;
        if (auto given = give_to_group(reached, copy.reader, 0750); !given) return given;
        if (auto synced = sync_parent(reached); !synced) return synced;
    }
    return {};
}

// Only its owner can enter `folder` until the files have their final modes.
Status write_enclave(const fs::path& folder, const EnclaveCopy& copy) {
    for (const auto& [name, content] : copy.files) {
        if (auto written = replace_file_durably(folder / name, content); !written) return written;
        if (auto given = give_to_group(folder / name, copy.reader, 0640); !given) return given;
    }
    return give_to_group(folder, copy.reader, 0750);
}

// Afterwards `staged` is the earlier copy, if there was one.
Status swap_into_place(const fs::path& staged, const fs::path& folder) {
    if (::renameat2(AT_FDCWD, staged.c_str(), AT_FDCWD, folder.c_str(), RENAME_EXCHANGE) != 0 &&
        (errno != ENOENT || ::rename(staged.c_str(), folder.c_str()) != 0))
        return cannot_copy_to(folder);
    // What the daemon does not read stays, such as an enclave below this one.
    std::error_code ignored;
    if (fs::is_directory(fs::symlink_status(staged, ignored))) {
        const std::vector<fs::path> entries(fs::directory_iterator(staged, ignored), {});
        for (const fs::path& entry : entries) {
            if (std::ranges::count(config::enclave_file_names, entry.filename().string()) == 0)
                fs::rename(entry, folder / entry.filename(), ignored);
        }
    }
    return sync_parent(folder);
}

}  // namespace

Status install_copy(const EnclaveCopy& copy) {
    const fs::path folder = config::enclave_folder(copy.to);
    if (auto opened = open_way_to(folder.parent_path(), copy); !opened) return opened;
    std::string staged = folder.parent_path() / ".copy-XXXXXX";
    if (::mkdtemp(staged.data()) == nullptr) return cannot_copy_to(folder);
    Status status = write_enclave(staged, copy);
    if (status) status = swap_into_place(staged, folder);
    std::error_code ignored;
    fs::remove_all(staged, ignored);
    return status;
}

}  // namespace durability::ctl
