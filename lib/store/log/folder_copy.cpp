#include "store/log/folder_copy.hpp"

#include "store/log/folders.hpp"

#include <algorithm>
#include <tuple>

namespace durability::store {
namespace {

bool is_ours(const DirectoryEntry& entry) {
    return entry.kind == FileKind::regular && is_own_name(entry.name);
}

Status mark_incomplete(FileSystem& files, const std::string& folder) {
    const Status marked = write_file(files, join(folder, layout::incomplete), {}, false);
    // Before anything else changes in the folder.
    return marked ? files.sync_directory(folder) : marked;
}

}  // namespace

Result<bool> is_incomplete(FileSystem& files, const std::string& folder) {
    const auto mark = files.open(join(folder, layout::incomplete), OpenMode::read_only);
    if (mark) return true;
    // Whoever reads the folder finds out what is wrong with it.
    if (mark.error().code == Errc::not_found || is_unreadable(mark.error())) return false;
    return tl::unexpected(mark.error());
}

Status remove_incomplete(FileSystem& files, const std::string& folder) {
    const auto incomplete = is_incomplete(files, folder);
    if (!incomplete) return tl::unexpected(incomplete.error());
    return *incomplete ? remove_folder(files, folder) : Status{};
}

Status remove_folder(FileSystem& files, const std::string& folder) {
    const auto entries = files.list(folder);
    if (!entries && entries.error().code == Errc::not_found) return {};
    if (!entries) return tl::unexpected(entries.error());
    Status done = mark_incomplete(files, folder);
    for (const DirectoryEntry& entry : *entries) {
        if (done && is_ours(entry)) done = files.remove(join(folder, entry.name));
    }
    if (done) done = files.sync_directory(folder);
    if (done) done = files.remove(join(folder, layout::incomplete));
    if (done) std::ignore = files.remove_directory(folder);
    return done;
}

Status FolderCopy::begin(FileSystem& files) {
    if (auto done = remove_incomplete(files, to_); !done) return done;
    if (auto made = files.make_directory(to_); !made) return made;
    const auto there = files.list(to_);
    if (!there) return tl::unexpected(there.error());
    if (std::ranges::any_of(*there, is_ours)) {
        return fail(Errc::io,
                    to_ + ": there are files that the store cannot use; move the folder away");
    }
    if (auto marked = mark_incomplete(files, to_); !marked) return marked;
    const auto entries = files.list(from_);
    if (!entries) return tl::unexpected(entries.error());
    for (const DirectoryEntry& entry : *entries) {
        if (is_ours(entry) && !is_leftover(entry.name)) names_.push_back(entry.name);
    }
    begun_ = true;
    return {};
}

Status FolderCopy::copy_part(FileSystem& files, std::uint64_t& octets) {
    const std::string& name = names_.back();
    if (!source_) {
        auto source = files.open(join(from_, name), OpenMode::read_only);
        if (!source) return tl::unexpected(source.error());
        auto target = files.open(join(to_, name), OpenMode::create);
        if (!target) return tl::unexpected(target.error());
        source_ = std::move(*source);
        target_ = std::move(*target);
        copied_ = 0;
    }
    Buffer part(octets);
    const auto got = source_->read(copied_, part);
    if (!got) return tl::unexpected(got.error());
    if (auto done = target_->write(copied_, ByteView(part).first(*got)); !done) return done;
    copied_ += *got;
    if (durable_) {
        if (auto done = target_->sync(); !done) return done;
    }
    // A small file takes its time, too.
    constexpr std::uint64_t least = 64U << 10U;
    const bool is_end = *got < octets;
    octets -= std::min(octets, std::max<std::uint64_t>(*got, least));
    if (!is_end) return {};
    source_.reset();
    target_.reset();
    names_.pop_back();
    return {};
}

Status FolderCopy::go_on(FileSystem& files) {
    if (!begun_) {
        if (auto done = begin(files); !done) return done;
    }
    for (std::uint64_t octets = 1U << 20U; octets > 0 && !names_.empty();) {
        if (auto done = copy_part(files, octets); !done) return done;
    }
    return names_.empty() && durable_ ? files.sync_directory(to_) : Status{};
}

}  // namespace durability::store
