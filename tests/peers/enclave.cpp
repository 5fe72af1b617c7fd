#include "enclave.hpp"

#include <fmt/format.h>

#include <glob.h>

namespace peer {
namespace {

// Debian keeps the plugins in a folder that the loader does not search.
std::string cyclone_plugin(const std::string& file, const std::string& function) {
    std::string path = "dds_security_" + file;
    glob_t found{};
    const std::string pattern = fmt::format("/usr/lib/*/libddsc*/lib{}.so", path);
    if (::glob(pattern.c_str(), 0, nullptr, &found) == 0) path = found.gl_pathv[0];
    ::globfree(&found);
    return fmt::format(
        R"(<Library path="{0}" initFunction="init_{1}" finalizeFunction="finalize_{1}"/>)",
        path,
        function);
}

}  // namespace

std::string cyclone_security(const std::string& folder) {
    return fmt::format(
        "<Security><Authentication>{1}"
        "<IdentityCA>file:{0}/identity_ca.cert.pem</IdentityCA>"
        "<IdentityCertificate>file:{0}/cert.pem</IdentityCertificate>"
        "<PrivateKey>file:{0}/key.pem</PrivateKey>"
        "</Authentication><AccessControl>{2}"
        "<PermissionsCA>file:{0}/permissions_ca.cert.pem</PermissionsCA>"
        "<Governance>file:{0}/governance.p7s</Governance>"
        "<Permissions>file:{0}/permissions.p7s</Permissions>"
        "</AccessControl><Cryptographic>{3}</Cryptographic></Security>",
        folder,
        cyclone_plugin("auth", "authentication"),
        cyclone_plugin("ac", "access_control"),
        cyclone_plugin("crypto", "crypto"));
}

std::vector<std::pair<std::string, std::string>> fastdds_security(const std::string& folder) {
    const std::string identity = "dds.sec.auth.builtin.PKI-DH.";
    const std::string access = "dds.sec.access.builtin.Access-Permissions.";
    const std::string file = "file://" + folder + "/";
    return {{"dds.sec.auth.plugin", "builtin.PKI-DH"},
            {identity + "identity_ca", file + "identity_ca.cert.pem"},
            {identity + "identity_certificate", file + "cert.pem"},
            {identity + "private_key", file + "key.pem"},
            {"dds.sec.crypto.plugin", "builtin.AES-GCM-GMAC"},
            {"dds.sec.access.plugin", "builtin.Access-Permissions"},
            {access + "permissions_ca", file + "permissions_ca.cert.pem"},
            {access + "governance", file + "governance.p7s"},
            {access + "permissions", file + "permissions.p7s"}};
}

}  // namespace peer
