#include "runtime/keystore.hpp"

#include "base/regular_file.hpp"
#include "base/text.hpp"
#include "config/keystore_access.hpp"

#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <system_error>
#include <utility>

namespace durability::runtime {
namespace {

using config::largest_enclave_file;

bool has_directory_entry(const std::string& path) {
    std::error_code ignored;
    return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

class EnclaveFolder {
  public:
    explicit EnclaveFolder(const Config::Security& options)
        : options_(options), path_(config::enclave_folder(options)) {}

    [[nodiscard]] Result<security::EnclaveFiles> read_all() const {
        using Files = security::EnclaveFiles;
        if (has_directory_entry(path_ + "/key.p11")) {
            return fail(Errc::configuration,
                        fmt::format("{}/key.p11 names a key in a PKCS #11 token, which is not "
                                    "supported; give the daemon an enclave with key.pem",
                                    printable(path_, 4'096)));
        }
        // In the order of config::enclave_file_names.
        constexpr std::array members{&Files::certificate,
                                     &Files::key,
                                     &Files::permissions,
                                     &Files::governance,
                                     &Files::identity_ca,
                                     &Files::permissions_ca,
                                     &Files::crl};
        static_assert(members.size() == config::enclave_file_names.size());
        Files files;
        files.folder = path_;
        for (std::size_t i = 0; i < members.size(); ++i) {
            const auto member = members.at(i);
            const std::string file = path_ + "/" + config::enclave_file_names.at(i);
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
        // Under the unit the file seems missing or closed, and no other advice would help.
        const bool is_hidden = config::is_in_home(file);
        std::string hidden(config::hidden_keystore_advice);
        if (is_hidden && !has_directory_entry(options_.keystore)) return hidden;
        std::string advice = "copy the file from the keystore again";
        if (code == Errc::permission) {
            advice = config::file_access_advice(file) + ", and let it enter the folders above";
        } else if (!has_directory_entry(options_.keystore + "/enclaves")) {
            advice =
                "set security.keystore to the folder that holds enclaves/, as "
                "ROS_SECURITY_KEYSTORE does";
        } else if (!has_directory_entry(path_ + "/cert.pem")) {
            advice = config::create_enclave_advice(options_);
        } else if (code == Errc::not_found && has_directory_entry(file)) {
            advice = "the link leads nowhere: copy the enclave with 'cp -rL'";
        }
        return is_hidden ? advice + "; " + hidden : advice;
    }

    const Config::Security& options_;
    std::string path_;
};

}  // namespace

Result<std::shared_ptr<const security::Credentials>> load_credentials(const Config& config,
                                                                      std::uint32_t domain) {
    if (config.security.keystore.empty()) return std::shared_ptr<const security::Credentials>();
    const auto files = EnclaveFolder(config.security).read_all();
    if (!files) return tl::unexpected(files.error());
    return security::Credentials::make(*files, domain, config.limits.grants);
}

}  // namespace durability::runtime
