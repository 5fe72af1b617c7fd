#include "discovery/local_probes.hpp"

#include <algorithm>

namespace durability::discovery {
namespace {

// Fast DDS drops what arrives between opening its ports and enabling the participant.
constexpr Duration min_probe_interval = std::chrono::milliseconds{20};
constexpr Duration max_probe_interval = std::chrono::seconds{3};

}  // namespace

void LocalProbes::set_sockets(std::span<const LocalSocket> sockets, MonoTime now) {
    std::erase_if(targets_, [&](const Target& target) {
        return std::ranges::find(sockets, target.socket) == sockets.end();
    });
    for (const LocalSocket& socket : sockets) {
        if (std::ranges::find(targets_, socket, &Target::socket) == targets_.end())
            targets_.push_back({socket, now, now});
        if (!may_have_probed(socket.locator.port)) ports_.push_back(socket.locator.port);
    }
}

std::vector<LocalProbes::Probe> LocalProbes::take_due(MonoTime now) {
    std::vector<Probe> probes;
    for (Target& target : targets_) {
        if (target.due > now) continue;
        probes.push_back({target.socket.locator, target.opened});
        target.due = after(
            now, std::clamp<Duration>(now - target.opened, min_probe_interval, max_probe_interval));
    }
    return probes;
}

MonoTime LocalProbes::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const Target& target : targets_)
        due = std::min(due, target.due);
    return due;
}

bool LocalProbes::may_have_probed(std::uint32_t port) const {
    return std::ranges::find(ports_, port) != ports_.end();
}

}  // namespace durability::discovery
