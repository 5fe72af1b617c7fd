#include "runtime/process_group.hpp"

#include "host/bound_sockets.hpp"

#include "discovery/peer_facts.hpp"
#include "runtime/process_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <limits>
#include <optional>
#include <set>
#include <string>

#include <unistd.h>

namespace durability::runtime {
namespace {

namespace fs = std::filesystem;

// The sockets at the participant's ports, as /proc/PID/fd names them.
std::set<std::string> sockets_of(const discovery::ParticipantData& participant) {
    std::set<std::string> names;
    for (const IpFamily family : {IpFamily::v4, IpFamily::v6}) {
        const auto is_of_family = [&](const Locator& one) { return one.ip().family() == family; };
        if (std::ranges::none_of(participant.metatraffic_unicast, is_of_family)) continue;
        for (const net::BoundSocket& socket :
             net::bound_udp_sockets(family).value_or(std::vector<net::BoundSocket>{})) {
            if (std::ranges::count(participant.metatraffic_unicast, socket.port, &Locator::port) >
                0)
                names.insert(fmt::format("socket:[{}]", socket.inode));
        }
    }
    return names;
}

// Nothing: the process's descriptors cannot be read, as those of another user.
std::optional<bool> holds_any(::pid_t process, const std::set<std::string>& sockets) {
    std::optional<bool> result;
    if (sockets.empty()) return result;
    std::error_code error;
    for (fs::directory_iterator entry(fmt::format("/proc/{}/fd", process), error);
         !error && entry != fs::directory_iterator();
         entry.increment(error)) {
        std::error_code unreadable;
        const fs::path target = fs::read_symlink(entry->path(), unreadable);
        if (unreadable) continue;
        if (sockets.contains(target.native())) return true;
        result = false;
    }
    return result;
}

// An id from a container's PID namespace may belong to something else here, most likely to a thread
// or to init. Signal 0 only tests for existence.
bool may_be_application(::pid_t process) {
    return process != 1 && (::tgkill(process, process, 0) == 0 || errno == EPERM);
}

// The processes of inner PID namespaces that have one of `ids` there, as far as /proc shows them.
std::vector<std::uint32_t> in_containers(const std::vector<std::uint32_t>& ids) {
    std::vector<std::uint32_t> found;
    std::error_code error;
    for (fs::directory_iterator entry("/proc", error); !error && entry != fs::directory_iterator();
         entry.increment(error)) {
        if (std::isdigit(static_cast<unsigned char>(entry->path().filename().c_str()[0])) == 0)
            continue;
        std::ifstream status(entry->path() / "status");
        std::string word;
        while (status >> word && word != "NSpid:")
            status.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
        // One id for each namespace, from the outermost to the process's own.
        const std::vector<std::uint32_t> own(std::istream_iterator<std::uint32_t>{status}, {});
        if (own.size() > 1 && std::ranges::count(ids, own.back()) > 0) found.push_back(own.front());
    }
    return found;
}

// Whether the process is in another control group than the participant's socket.
bool is_elsewhere(std::uint32_t process, const discovery::ParticipantData& participant) {
    const std::uint64_t of_process = control_group_of_process(process);
    const std::uint64_t of_socket = of_process == 0 ? 0 : find_control_group(participant);
    return of_socket != 0 && of_socket != of_process;
}

// Nothing: none of the processes can be the participant's. Id 0: several can.
std::optional<service::LocalProcess> owner_among(const std::vector<std::uint32_t>& processes,
                                                 const discovery::ParticipantData& participant) {
    std::optional<std::set<std::string>> sockets;
    std::vector<service::LocalProcess> likely;
    // The main process of a unit leads its session, but so does every other system service.
    std::vector<service::LocalProcess> session_leaders;
    for (const std::uint32_t id : processes) {
        const auto process = static_cast<::pid_t>(id);
        const ::pid_t group = ::getpgid(process);
        if (group <= 0) continue;  // no such process, or a kernel thread
        if (!sockets) sockets = sockets_of(participant);
        const std::optional<bool> is_owner = holds_any(process, *sockets);
        const service::LocalProcess found{
            id, group == ::getpgrp() ? 0 : static_cast<std::uint32_t>(group)};
        if (is_owner.value_or(false)) return found;
        if (!is_owner && may_be_application(process) && !is_elsewhere(id, participant))
            (::getsid(process) == process ? session_leaders : likely).push_back(found);
    }
    if (likely.empty()) likely = session_leaders;
    if (likely.empty()) return std::nullopt;
    return likely.size() == 1 ? likely.front() : service::LocalProcess{};
}

}  // namespace

service::LocalProcess find_process(const discovery::ParticipantData& participant) {
    const std::vector<std::uint32_t> ids = discovery::possible_process_ids(participant);
    std::optional<service::LocalProcess> owner = owner_among(ids, participant);
    if (!owner && !ids.empty()) owner = owner_among(in_containers(ids), participant);
    return owner.value_or(service::LocalProcess{});
}

std::uint64_t find_control_group(const discovery::ParticipantData& participant) {
    const auto& locators = participant.metatraffic_unicast;
    const auto udp = std::ranges::find_if(locators, &Locator::is_udp);
    if (udp == locators.end() || udp->physical_port() == 0) return 0;
    return net::control_group_of_port(udp->ip().family(), udp->physical_port());
}

}  // namespace durability::runtime
