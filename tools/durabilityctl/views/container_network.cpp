#include "durabilityctl/views/container_network.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace durability::ctl {
namespace {

int interface_number(const std::filesystem::path& file) {
    int number = 0;
    std::ifstream(file) >> number;
    return number;
}

// Such a container has one end of a veth pair, and sees neither hardware nor the bridge.
bool is_in_bridged_container() {
    using std::filesystem::exists;
    std::error_code error;
    if (!exists("/.dockerenv", error) && !exists("/run/.containerenv", error)) return false;
    bool has_veth = false;
    for (const auto& entry : std::filesystem::directory_iterator("/sys/class/net", error)) {
        const std::filesystem::path& folder = entry.path();
        if (exists(folder / "device", error) || exists(folder / "bridge", error)) return false;
        const int peer = interface_number(folder / "iflink");
        has_veth = has_veth || (peer != 0 && peer != interface_number(folder / "ifindex"));
    }
    return has_veth;
}

bool may_lack_cover(const DomainStatus& domain) {
    return domain.participants == 0 ||
           std::ranges::any_of(domain.not_kept, [](const TopicStatus& topic) {
               return topic.reason.find("another host") != std::string::npos;
           });
}

}  // namespace

std::optional<Concern> container_network_concern(const ServiceStatus& daemon) {
    if (std::ranges::none_of(daemon.domains, may_lack_cover) || !is_in_bridged_container())
        return std::nullopt;
    return Concern{
        "",
        "This container is on a bridge network. Nodes outside it count as other hosts, and get no "
        "crash cover.",
        "give the daemon's container the host's network (network_mode: host, or --network host)"};
}

}  // namespace durability::ctl
