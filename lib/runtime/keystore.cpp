#include "runtime/keystore.hpp"

#include "base/quoting.hpp"
#include "base/regular_file.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <system_error>
#include <utility>

namespace durability::runtime {
namespace {

constexpr std::size_t largest_enclave_file = 16U << 20U;

bool has_directory_entry(const std::string& path) {
    std::error_code ignored;
    return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

class EnclaveFolder {
  public:
    explicit EnclaveFolder(const Config::Security& options)
        : options_(options), path_(options.keystore + "/enclaves" + options.enclave) {
        path_ = std::filesystem::path(path_).lexically_normal().string();
        if (path_.ends_with('/')) path_.pop_back();
    }

    [[nodiscard]] Result<security::EnclaveFiles> read_all() const {
        using Files = security::EnclaveFiles;
        if (has_directory_entry(path_ + "/key.p11")) {
            return fail(Errc::configuration,
                        fmt::format("{}/key.p11 names a key in a PKCS #11 token, which is not "
                                    "supported; give the daemon an enclave with key.pem",
                                    printable(path_, 4'096)));
        }
        constexpr std::array names{std::pair{"cert.pem", &Files::certificate},
                                   std::pair{"key.pem", &Files::key},
                                   std::pair{"permissions.p7s", &Files::permissions},
                                   std::pair{"governance.p7s", &Files::governance},
                                   std::pair{"identity_ca.cert.pem", &Files::identity_ca},
                                   std::pair{"permissions_ca.cert.pem", &Files::permissions_ca},
                                   std::pair{"crl.pem", &Files::crl}};
        Files files;
        files.folder = path_;
        for (const auto& [name, member] : names) {
            const std::string file = path_ + "/" + name;
            // A broken link to the list is an error: revoked peers would be admitted.
            if (member == &Files::crl && !has_directory_entry(file)) continue;
            auto content = read(file);
            if (!content) return tl::unexpected(content.error());
            files.*member = *std::move(content);
        }
        return files;
    }

  private:
    [[nodiscard]] Result<Buffer> read(const std::string& file) const {
        const auto text = read_regular(file, largest_enclave_file + 1);
        if (!text) {
            return fail(Errc::configuration,
                        fmt::format("cannot {}; {}",
                                    printable(text.error().text(), 4'096),
                                    cure(file, text.error().code)));
        }
        if (text->empty() || text->size() > largest_enclave_file) {
            return fail(Errc::configuration,
                        fmt::format("{} is {}; copy the file from the keystore again",
                                    printable(file, 4'096),
                                    text->empty() ? "empty" : "larger than 16 MiB"));
        }
        return Buffer(text->begin(), text->end());
    }

    [[nodiscard]] std::string cure(const std::string& file, Errc code) const {
        const std::string keystore = shell_word(options_.keystore);
        std::string advice = "copy the file from the keystore again";
        if (code == Errc::permission) {
            advice = fmt::format(
                "give the daemon's user access with {}, and let it enter the folders above",
                cited(fmt::format("chgrp durabilityd {0} && chmod g+r {0}", shell_word(file))));
        } else if (!has_directory_entry(options_.keystore + "/enclaves")) {
            advice =
                "set security.keystore to the folder that holds enclaves/, as "
                "ROS_SECURITY_KEYSTORE does";
        } else if (!has_directory_entry(path_ + "/cert.pem")) {
            advice =
                "create the enclave with " +
                cited(fmt::format(
                    "ros2 security create_enclave {} {}", keystore, shell_word(options_.enclave)));
        } else if (code == Errc::not_found && has_directory_entry(file)) {
            advice =
                "the link leads nowhere: copy the keystore's public/ and "
                "enclaves/governance.p7s along with the enclave";
        }
        if (is_hidden_from_unit(file)) {
            advice +=
                "; the systemd unit hides /home, /root and /run/user, so keep the keystore "
                "elsewhere, such as /etc/durabilityd/keystore";
        }
        return advice;
    }

    const Config::Security& options_;
    std::string path_;
};

}  // namespace

bool is_hidden_from_unit(const std::string& path) {
    const auto is_hidden = [](const std::string& name) {
        return name.starts_with("/home/") || name.starts_with("/root/") ||
               name.starts_with("/run/user/");
    };
    std::error_code ignored;
    return is_hidden(path + "/") ||
           is_hidden(std::filesystem::weakly_canonical(path, ignored).string() + "/");
}

Result<std::shared_ptr<const security::Credentials>> load_credentials(const Config& config,
                                                                      std::uint32_t domain) {
    if (config.security.keystore.empty()) return std::shared_ptr<const security::Credentials>();
    const auto files = EnclaveFolder(config.security).read_all();
    if (!files) return tl::unexpected(files.error());
    return security::Credentials::make(*files, domain, config.limits.grants);
}

}  // namespace durability::runtime
