// What a member needs for TLS, and whether that is usable.
#pragma once

#include "fleet/settings/settings.hpp"

#include "durability/error.hpp"

#include <string>

namespace durability::fleet {

inline constexpr std::size_t largest_pem_file = 1024 * 1024;

// As PEM text.
struct Credentials {
    std::string ca;
    std::string certificate;
    std::string key;
};

// The error is `configuration`, and names the faulty part as `names` does.
[[nodiscard]] Status check_credentials(const Credentials& credentials, const TlsFiles& names);
// Reads the files first.
[[nodiscard]] Status check_credentials(const TlsFiles& files);

}  // namespace durability::fleet
