#include "config/service_access.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <initializer_list>

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace durability::config {
namespace {

// The path as it is written, and with its links resolved.
std::array<std::filesystem::path, 2> both_spellings(const std::string& path) {
    std::error_code ignored;
    const std::filesystem::path written = std::filesystem::absolute(path, ignored);
    return {written, std::filesystem::weakly_canonical(written, ignored)};
}

bool lies_below(const std::string& path, std::initializer_list<std::string_view> folders) {
    return std::ranges::any_of(both_spellings(path), [&](const std::filesystem::path& spelling) {
        const std::string name = spelling.string() + "/";
        return std::ranges::any_of(
            folders, [&](std::string_view folder) { return name.starts_with(folder); });
    });
}

bool lies_in_home(const std::string& path) {
    return lies_below(path, {"/home/", "/root/", "/run/user/"});
}

// `for_directory`: the bits for others that a directory needs. A file needs S_IROTH.
bool permits(const Account& account, const std::filesystem::path& path, mode_t for_directory) {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0) return true;
    if (::getxattr(path.c_str(), "system.posix_acl_access", nullptr, 0) > 0) return true;
    mode_t needed = S_ISDIR(facts.st_mode) ? for_directory : S_IROTH;
    if (facts.st_uid == account.user)
        needed <<= 6U;
    else if (std::ranges::count(account.groups, facts.st_gid) > 0)
        needed <<= 3U;
    return (facts.st_mode & needed) == needed;
}

}  // namespace

std::optional<Account> service_account(const char* user) {
    passwd entry{};
    passwd* found = nullptr;
    std::array<char, 4'096> texts{};
    ::getpwnam_r(user, &entry, texts.data(), texts.size(), &found);
    if (found == nullptr) return std::nullopt;
    int count = 256;
    Account account{
        entry.pw_uid, std::vector<gid_t>(static_cast<std::size_t>(count)), entry.pw_gid};
    if (::getgrouplist(user, entry.pw_gid, account.groups.data(), &count) >= 0)
        account.groups.resize(static_cast<std::size_t>(count));
    return account;
}

bool is_in_home(const std::string& path) {
    return installation().has_unit && lies_in_home(path);
}

bool is_hidden_from_unit(const std::string& path) {
    return lies_in_home(path) || lies_below(path, {"/tmp/", "/var/tmp/"});
}

bool is_readable_by(const Account& account, const std::string& path) {
    return permits(account, path, S_IROTH | S_IXOTH);
}

std::optional<std::string> first_closed_directory(const Account& account, const std::string& path) {
    for (const std::filesystem::path& spelling : both_spellings(path)) {
        std::filesystem::path reached;
        for (const auto& step : spelling.parent_path()) {
            reached /= step;
            if (!permits(account, reached, S_IXOTH)) return reached.string();
        }
    }
    return std::nullopt;
}

std::string access_advice(const std::string& path, const std::string& rights) {
    const std::string word = shell_word(path);
    const std::string opening = "give the daemon's user access with ";
    if (installation().is_image) {
        // The host does not know the container's group by name.
        return opening +
               cited(fmt::format("chgrp {0} {1} && chmod g+{2} {1}", ::getegid(), word, rights)) +
               ", as root on the host";
    }
    if (!installation().has_unit) return "give the daemon's user access to " + word;
    return opening +
           cited(format_advice(
               "{sudo}chgrp {0} {1} && {sudo}chmod g+{2} {1}", daemon_user, word, rights));
}

}  // namespace durability::config
