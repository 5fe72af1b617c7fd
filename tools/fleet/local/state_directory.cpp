#include "fleet/local/state_directory.hpp"

#include "fleet/protocol/json.hpp"

#include "base/regular_file.hpp"
#include "base/replace_file.hpp"
#include "exchange/file_stream.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <filesystem>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

namespace durability::fleet {
namespace {

Status write_durably(const std::string& path, std::string_view text) {
    const auto file = exchange::NewFile::create(path, exchange::IfExists::replace);
    if (!file) return tl::unexpected(file.error());
    if (auto written = (*file)->write(bytes_of(text)); !written) return written;
    return (*file)->commit();
}

}  // namespace

Status StateDirectory::lock() {
    std::error_code error;
    if (std::filesystem::create_directories(path_, error)) std::ignore = sync_parent(path_);
    errno = error.value();
    if (error) return exchange::file_error("create", path_);
    lock_ = UniqueFd(::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!lock_ || ::access(path_.c_str(), W_OK) != 0)
        return exchange::file_error("write to", path_);
    if (::flock(lock_.get(), LOCK_EX | LOCK_NB) == 0) return {};
    if (errno != EWOULDBLOCK) return exchange::file_error("lock", path_);
    return fail(Errc::in_use, fmt::format("another durability-fleet runs with {}", path_));
}

Result<std::optional<Ledger>> StateDirectory::load() const {
    constexpr std::size_t largest_ledger = 16 * 1024 * 1024;
    const auto text = read_whole_file(ledger_path(), largest_ledger);
    if (!text && text.error().code == Errc::not_found) return std::optional<Ledger>();
    if (!text) return tl::unexpected(text.error());
    auto ledger = parse_ledger(*text);
    if (!ledger) return fail(Errc::corrupt, fmt::format("{} is damaged", ledger_path()));
    return ledger;
}

Status StateDirectory::save(const Ledger& ledger) const {
    return write_durably(ledger_path(), encode_ledger(ledger));
}

Status StateDirectory::request_adoption() const {
    return write_durably(adoption_path(), {});
}

bool StateDirectory::take_adoption() const {
    if (::unlink(adoption_path().c_str()) != 0) return false;
    // A power cut must not repeat the request.
    std::ignore = sync_parent(adoption_path());
    return true;
}

}  // namespace durability::fleet
