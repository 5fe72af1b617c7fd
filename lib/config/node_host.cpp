#include "config/node_host.hpp"

#include "host/interfaces.hpp"

#include <filesystem>

#include <unistd.h>

namespace durability::config {

NodeHost own_node_host() {
    std::error_code ignored;
    NodeHost host{{}, std::filesystem::current_path(ignored).string(), {}};
    for (const net::Interface& one :
         net::system_interfaces(true).value_or(std::vector<net::Interface>{}))
        host.addresses.push_back({one.name, one.address.in_zone(0), one.netmask});
    for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
        const std::string_view text = *entry;
        if (const std::size_t equals = text.find('='); equals != std::string_view::npos)
            host.variables.emplace(text.substr(0, equals), text.substr(equals + 1));
    }
    return host;
}

}  // namespace durability::config
