// fleet.yaml, checked: the settings, or every problem with its line and fix.
#pragma once

#include "fleet/protocol/policy.hpp"

#include "config/problem.hpp"

#include <tl/expected.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability::fleet {

struct ServerAddress {
    std::string host;  // a name or an IPv4 address
    std::uint16_t port{4222};

    [[nodiscard]] std::string text() const { return host + ':' + std::to_string(port); }
};

struct TlsFiles {
    std::string ca;
    std::string certificate;
    std::string key;
    friend bool operator==(const TlsFiles&, const TlsFiles&) = default;
};

struct Settings {
    Policy policy;
    std::vector<ServerAddress> servers;
    std::optional<TlsFiles> tls;          // relative paths are resolved from the file's folder
    std::optional<std::uint32_t> domain;  // empty: the daemon's first
};

using LoadedSettings = tl::expected<Settings, std::vector<config::Problem>>;

[[nodiscard]] LoadedSettings load_settings(const std::string& path);
[[nodiscard]] LoadedSettings parse_settings(const std::string& path, std::string text);

// The settings in the form of the file, with defaults and DDS names.
[[nodiscard]] std::string to_text(const Settings& settings);

}  // namespace durability::fleet
