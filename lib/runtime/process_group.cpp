#include "runtime/process_group.hpp"

#include "discovery/peer_facts.hpp"
#include "net/bound_sockets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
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

::pid_t group_of(const discovery::ParticipantData& participant) {
    std::optional<std::set<std::string>> sockets;
    std::vector<::pid_t> likely;
    // The main process of a unit leads its session, but so does every other system service.
    std::vector<::pid_t> session_leaders;
    for (const std::uint32_t id : discovery::possible_process_ids(participant)) {
        const auto process = static_cast<::pid_t>(id);
        const ::pid_t group = ::getpgid(process);
        if (group <= 0) continue;  // no such process, or a kernel thread
        if (!sockets) sockets = sockets_of(participant);
        const std::optional<bool> is_owner = holds_any(process, *sockets);
        if (is_owner.value_or(false)) return group;
        if (!is_owner && may_be_application(process))
            (::getsid(process) == process ? session_leaders : likely).push_back(group);
    }
    if (likely.empty()) likely = session_leaders;
    return likely.size() == 1 ? likely.front() : 0;
}

}  // namespace

std::uint32_t find_process_group(const discovery::ParticipantData& participant) {
    const ::pid_t group = group_of(participant);
    return group == ::getpgrp() ? 0 : static_cast<std::uint32_t>(group);
}

}  // namespace durability::runtime
