#include "discovery/local_probes.hpp"

#include <algorithm>

namespace durability::discovery {
namespace {

// Fast DDS drops what arrives between opening its ports and enabling the participant.
constexpr Duration min_probe_interval = std::chrono::milliseconds{20};
constexpr Duration max_probe_interval = std::chrono::seconds{3};
// Guessed ports: a search outlasts the default `hold`, during which a publisher is expected.
constexpr Duration search_length = std::chrono::seconds{11};
constexpr Duration search_interval = std::chrono::milliseconds{100};
constexpr Duration guess_interval = std::chrono::milliseconds{500};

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

void LocalProbes::search(MonoTime now) {
    const bool is_running = now < after(last_search_, min_probe_interval);
    for (Target& target : targets_) {
        if (target.socket.is_guessed && !is_running)
            last_search_ = target.opened = target.due = now;
    }
}

std::vector<LocalProbes::Probe> LocalProbes::take_due(MonoTime now) {
    const Duration for_guesses =
        now < after(last_search_, search_length) ? search_interval : guess_interval;
    std::vector<Probe> probes;
    for (Target& target : targets_) {
        if (target.due > now) continue;
        const bool is_guessed = target.socket.is_guessed;
        // Most nodes answer the first probe, and then keep the path over loopback.
        const bool is_repeat = now >= after(target.opened, min_probe_interval);
        probes.push_back({target.socket.locator,
                          is_guessed ? now : target.opened,
                          is_guessed || (target.socket.has_every_address && is_repeat)});
        const Duration longest = is_guessed ? for_guesses : max_probe_interval;
        target.due =
            after(now, std::clamp<Duration>(now - target.opened, min_probe_interval, longest));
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
