// Where the service gets its enclave from: the nodes' keystore if the service can read that, else a
// copy of the daemon's enclave beside the configuration.
#pragma once

#include "config/service_access.hpp"
#include "durability/config.hpp"
#include "durability/error.hpp"

#include <map>
#include <optional>
#include <string>

namespace durability::ctl {

// By file name.
using EnclaveContents = std::map<std::string, std::string>;

struct EnclaveCopy {
    Config::Security from;
    Config::Security to;
    EnclaveContents files;
    config::Account reader;
};

struct EnclavePlan {
    std::string keystore;             // for security.keystore
    std::optional<EnclaveCopy> copy;  // to be installed first
};

// Reads files and changes none. Errors: configuration, if the daemon has no usable enclave.
[[nodiscard]] Result<EnclavePlan> plan_enclave(const std::string& keystore_of_nodes,
                                               const Config::Security& configured,
                                               const std::string& config_file);

// Replaces the files of an earlier copy all at once, also across a power cut. Only root and the
// service's group can read them. Errors: permission, io.
[[nodiscard]] Status install_copy(const EnclaveCopy& copy);

}  // namespace durability::ctl
