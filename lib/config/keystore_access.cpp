#include "config/keystore_access.hpp"

#include "base/quoting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/xattr.h>

namespace durability::config {
namespace {

constexpr const char* service_user = "durabilityd";

bool is_closed_to(const Account& account, const std::filesystem::path& path) {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0) return false;
    if (::getxattr(path.c_str(), "system.posix_acl_access", nullptr, 0) > 0) return false;
    mode_t needed = S_ISDIR(facts.st_mode) ? S_IXOTH : S_IROTH;
    if (facts.st_uid == account.user)
        needed <<= 6U;
    else if (std::ranges::count(account.groups, facts.st_gid) > 0)
        needed <<= 3U;
    return (facts.st_mode & needed) == 0;
}

std::optional<std::string> first_closed_step(const Account& account,
                                             const std::filesystem::path& file) {
    std::filesystem::path reached;
    for (const auto& step : file) {
        reached /= step;
        if (is_closed_to(account, reached)) return reached.string();
    }
    return std::nullopt;
}

}  // namespace

std::optional<Account> service_account() {
    passwd entry{};
    passwd* found = nullptr;
    std::array<char, 4'096> texts{};
    ::getpwnam_r(service_user, &entry, texts.data(), texts.size(), &found);
    if (found == nullptr) return std::nullopt;
    int count = 256;
    Account account{entry.pw_uid, std::vector<gid_t>(static_cast<std::size_t>(count))};
    if (::getgrouplist(service_user, entry.pw_gid, account.groups.data(), &count) >= 0)
        account.groups.resize(static_cast<std::size_t>(count));
    return account;
}

std::string enclave_folder(const Config::Security& options) {
    const std::filesystem::path folder = options.keystore + "/enclaves" + options.enclave + "/";
    return folder.lexically_normal().parent_path().string();
}

bool is_hidden_from_unit(const std::string& path) {
    const auto is_hidden = [](const std::string& name) {
        return name.starts_with("/home/") || name.starts_with("/root/") ||
               name.starts_with("/run/user/");
    };
    std::error_code ignored;
    return is_hidden(path + "/") ||
           is_hidden(std::filesystem::weakly_canonical(path, ignored).string() + "/");
}

std::string create_enclave_advice(const Config::Security& options) {
    return "create the enclave with " + cited(fmt::format("ros2 security create_enclave {} {}",
                                                          shell_word(options.keystore),
                                                          shell_word(options.enclave)));
}

std::string file_access_advice(const std::string& path) {
    std::error_code ignored;
    return "give the daemon's user access with " +
           cited(fmt::format("sudo chgrp {0} {1} && sudo chmod g+{2} {1}",
                             service_user,
                             shell_word(path),
                             std::filesystem::is_directory(path, ignored) ? 'x' : 'r'));
}

std::optional<std::string> first_closed_path(const Config::Security& options,
                                             const Account& account) {
    std::error_code ignored;
    std::vector<std::filesystem::path> files{enclave_folder(options)};
    for (const auto& entry : std::filesystem::directory_iterator(files.front(), ignored)) {
        const auto extension = entry.path().extension();
        if (extension == ".pem" || extension == ".p7s")
            files.push_back(std::filesystem::weakly_canonical(entry.path(), ignored));
    }
    for (const auto& file : files) {
        if (auto closed = first_closed_step(account, file)) return closed;
    }
    return std::nullopt;
}

}  // namespace durability::config
