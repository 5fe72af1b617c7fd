// The vendors' own configuration files for IPv6, as a user writes them.
#pragma once

#include "interop/no_harm/node.hpp"

namespace durability::interop::no_harm {

struct Ipv6Profile {
    std::string address{};  // the only one to use; empty: the vendor chooses
    Words peers{};          // not empty: discovery by unicast alone
    std::string enclave{};  // the folder with the files for DDS Security
    bool with_ipv4{false};  // for Fast DDS
};

// Writes the file into the host's directory, and returns the options of a Node that uses it.
Words ipv6_options(Host& host, Vendor vendor, const Ipv6Profile& profile = {});

}  // namespace durability::interop::no_harm
