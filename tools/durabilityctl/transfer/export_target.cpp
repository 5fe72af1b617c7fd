#include "durabilityctl/transfer/export_target.hpp"

#include "state/file/bag_metadata.hpp"

#include <fmt/format.h>

#include <filesystem>

#include <sys/stat.h>

namespace durability::ctl {
namespace {

constexpr std::string_view bag_file_name = "bag_0.mcap";

Status check_bag_is_new(const std::string& path) {
    std::error_code error;
    const auto status = std::filesystem::symlink_status(path, error);
    if (!std::filesystem::exists(status) ||
        (std::filesystem::is_directory(status) && std::filesystem::is_empty(path, error)))
        return {};
    return fail(Errc::in_use,
                fmt::format("{} exists already; a bag needs a new or empty folder", path));
}

}  // namespace

Result<ExportTarget> ExportTarget::create(const Arguments& arguments) {
    using exchange::IfExists;
    ExportTarget target;
    target.is_bag_ = !arguments.bag.empty();
    target.path_ = target.is_bag_ ? arguments.bag : arguments.words.front();
    std::string file = target.path_;
    if (target.is_bag_) {
        while (target.path_.size() > 1 && target.path_.ends_with('/'))
            target.path_.pop_back();
        if (auto checked = check_bag_is_new(target.path_); !checked)
            return tl::unexpected(checked.error());
        file = exchange::temporary_beside(target.path_);
    }
    auto created =
        exchange::NewFile::create(file, arguments.force ? IfExists::replace : IfExists::refuse);
    if (!created) {
        Error error = created.error();
        if (error.code == Errc::in_use) error.detail += "; --force replaces it";
        if (target.is_bag_) error.detail = "write " + target.path_;
        return tl::unexpected(std::move(error));
    }
    target.file_ = std::move(*created);
    return target;
}

Status ExportTarget::commit(WallTime moment, std::span<const exchange::WrittenChannel> channels) {
    if (!is_bag_) return file_->commit();
    const std::string folder = exchange::temporary_beside(path_);
    if (::mkdir(folder.c_str(), 0777) != 0) return exchange::file_error("write", path_);
    Status done = fill_bag(folder, state::bag_metadata_text(bag_file_name, moment, channels));
    // A folder can replace only an empty folder.
    if (done) done = exchange::publish(folder, path_, exchange::IfExists::replace);
    std::error_code ignored;
    if (!done) std::filesystem::remove_all(folder, ignored);
    return done;
}

Status ExportTarget::fill_bag(const std::string& folder, const std::string& metadata) {
    const auto yaml = exchange::NewFile::create(
        fmt::format("{}/{}", folder, state::metadata_file_name), exchange::IfExists::refuse);
    if (!yaml) return tl::unexpected(yaml.error());
    Status done = (*yaml)->write(bytes_of(metadata));
    if (done) done = (*yaml)->commit();
    return done ? file_->commit_as(fmt::format("{}/{}", folder, bag_file_name)) : done;
}

}  // namespace durability::ctl
