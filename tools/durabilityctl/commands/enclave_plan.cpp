#include "durabilityctl/commands/enclave_plan.hpp"

#include "base/advice.hpp"
#include "base/regular_file.hpp"
#include "base/text.hpp"
#include "config/keystore_access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace durability::ctl {
namespace {

constexpr const char* revocation_list = "crl.pem";
constexpr const char* identity_authority = "identity_ca.cert.pem";

tl::unexpected<Error> unusable_enclave(const std::string& problem) {
    return fail(Errc::configuration, "nothing was changed: " + printable(problem, 4'096));
}

// Follows links, as SROS 2 makes them for the shared files.
Result<EnclaveContents> read_enclave(const Config::Security& where) {
    EnclaveContents files;
    for (const std::string name : config::enclave_file_names) {
        const std::string path = config::enclave_folder(where) + "/" + name;
        std::error_code ignored;
        if (name == revocation_list &&
            !std::filesystem::exists(std::filesystem::symlink_status(path, ignored)))
            continue;
        auto content = read_regular(path, config::largest_enclave_file + 1);
        if (!content) return tl::unexpected(content.error());
        files[name] = *std::move(content);
    }
    return files;
}

std::size_t private_keys_in(const std::string& pem) {
    constexpr std::string_view label = "PRIVATE KEY-----";  // in a key's first and last line
    std::size_t labels = 0;
    for (auto at = pem.find(label); at != std::string::npos; at = pem.find(label, at + 1))
        ++labels;
    return (labels + 1) / 2;
}

// The copy is readable by the service, which must not be able to sign certificates or grants.
Status check_for_authority_key(const Config::Security& where, const EnclaveContents& files) {
    const std::string& certificate = files.at("cert.pem");
    const bool is_authority = certificate == files.at(identity_authority) ||
                              certificate == files.at("permissions_ca.cert.pem");
    for (const auto& [name, content] : files) {
        if (private_keys_in(content) <= (name == "key.pem" && !is_authority ? 1U : 0U)) continue;
        return unusable_enclave(
            fmt::format("{}/{} may hold the private key of a certificate authority, which is never "
                        "copied; remove that key from the enclave",
                        config::enclave_folder(where),
                        name));
    }
    return {};
}

// A revocation list that only the copy has still counts: without it, revoked nodes would return.
EnclaveContents with_revocations_of(const Result<EnclaveContents>& copy, EnclaveContents files) {
    if (copy && copy->contains(revocation_list) &&
        copy->at(identity_authority) == files.at(identity_authority))
        files.try_emplace(revocation_list, copy->at(revocation_list));
    return files;
}

bool has_enclave(const Config::Security& where) {
    std::error_code error;
    // What the caller may not look at is reported when it is read.
    return !where.keystore.empty() &&
           (std::filesystem::exists(config::enclave_folder(where) + "/cert.pem", error) || error);
}

// True also if one of the two cannot be read.
bool has_same_authority(const Config::Security& copy, const std::string& keystore) {
    const auto ours = read_regular(config::enclave_folder(copy) + "/" + identity_authority,
                                   config::largest_enclave_file);
    const auto theirs =
        read_regular(keystore + "/public/" + identity_authority, config::largest_enclave_file);
    return !ours || !theirs || *ours == *theirs;
}

bool is_readable_by_service(const Config::Security& where, const config::Account& account) {
    const auto is_hidden = [&](const char* name) {
        return config::is_hidden_from_unit(config::enclave_folder(where) + "/" + name);
    };
    return std::ranges::none_of(config::enclave_file_names, is_hidden) &&
           !config::first_closed_path(where, account);
}

}  // namespace

Result<EnclavePlan> plan_enclave(const std::string& keystore_of_nodes,
                                 const Config::Security& configured,
                                 const std::string& config_file) {
    const auto enclave_in = [&](const std::string& keystore) {
        Config::Security where = configured;
        where.keystore = keystore;
        return where;
    };
    std::error_code ignored;
    const auto folder = std::filesystem::absolute(config_file, ignored).parent_path();
    const Config::Security original = enclave_in(keystore_of_nodes);
    const Config::Security usual_copy = enclave_in((folder / "keystore").lexically_normal());

    const std::array sources{original, configured, usual_copy};
    const auto* const source = std::ranges::find_if(sources, [&](const Config::Security& where) {
        return has_enclave(where) && (where.keystore == keystore_of_nodes ||
                                      has_same_authority(where, keystore_of_nodes));
    });
    if (source == sources.end()) {
        return unusable_enclave(
            fmt::format("the daemon has no enclave yet; {}, then run this "
                        "command again",
                        config::create_enclave_advice(original)));
    }
    // The unit is not the reader of a configuration that it cannot see.
    const auto account = config::service_account();
    if (!account || config::is_hidden_from_unit(folder)) return EnclavePlan{source->keystore, {}};

    const auto files = read_enclave(*source);
    if (!files) {
        const bool needs_root = files.error().code == Errc::permission;
        return unusable_enclave(fmt::format("cannot {}; {}",
                                            files.error().text(),
                                            needs_root ? format_advice("run this command {as_root}")
                                                       : "complete the enclave, then try again"));
    }
    for (const Config::Security& where : {configured, original, usual_copy}) {
        if (!has_enclave(where) || !is_readable_by_service(where, *account)) continue;
        const auto found = read_enclave(where);
        if (found && *found == with_revocations_of(found, *files))
            return EnclavePlan{where.keystore, {}};
    }
    if (auto checked = check_for_authority_key(*source, *files); !checked)
        return tl::unexpected(checked.error());
    const std::string parent =
        std::filesystem::path(config::enclave_folder(usual_copy)).parent_path();
    if (config::is_hidden_from_unit(parent)) {
        return unusable_enclave(parent + " links to a directory that the systemd unit hides; " +
                                "remove the link, then run this command again");
    }
    const EnclaveContents merged = with_revocations_of(
        read_enclave(usual_copy), with_revocations_of(read_enclave(configured), *files));
    return EnclavePlan{usual_copy.keystore, EnclaveCopy{*source, usual_copy, merged, *account}};
}

}  // namespace durability::ctl
