// The one file that a member needs: its fleet.yaml, then in PEM the authority's certificate, and
// the member's certificate and key. Pure.
#pragma once

#include "fleet/pki/credentials.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace durability::fleet {

// Beside fleet.yaml.
inline constexpr const char* bundle_ca_file = "fleet-ca.pem";
inline constexpr const char* bundle_certificate_file = "fleet.pem";
inline constexpr const char* bundle_key_file = "fleet.key";

struct Bundle {
    std::string settings;
    Credentials credentials;
};

// A fleet.yaml without its name, whose TLS files lie beside it.
[[nodiscard]] std::string settings_template(const std::vector<ServerAddress>& servers,
                                            const std::vector<std::string>& send,
                                            const std::vector<std::string>& receive);
// Gives a template's option that list as its value, and leaves the other lines.
[[nodiscard]] std::string with_list(std::string_view settings_template,
                                    std::string_view option,
                                    const std::vector<std::string>& names);
[[nodiscard]] std::string settings_of_member(const std::string& name,
                                             std::string_view settings_template);

[[nodiscard]] std::string encode_bundle(const Bundle& bundle);
// Checks the credentials, but not the settings. `path` is for the error, which is `configuration`.
[[nodiscard]] Result<Bundle> parse_bundle(const std::string& path, std::string_view text);

}  // namespace durability::fleet
