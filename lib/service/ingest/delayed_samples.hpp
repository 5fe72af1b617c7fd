// Samples of live writers that wait, unacknowledged, while earlier ones are fetched from other
// daemons. The store keeps the order of arrival, so it must get the earlier ones first. Pure.
#pragma once

#include "base/invariant.hpp"
#include "rtps/received_sample.hpp"
#include "service/core/peer_sync.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace durability::service {

class DelayedSamples {
  public:
    struct Entry {
        rtps::ReceivedSample sample;
        Now received;
    };

    // The topic's samples wait for all fetches that are due by now.
    void delay(const std::string& topic, MonoTime now) {
        topics_.try_emplace(topic, Queue{after(now, longest_delay)}).first->second.awaits = now;
    }
    [[nodiscard]] bool delays(const std::string& topic) const { return topics_.contains(topic); }

    void add(const std::string& topic, rtps::ReceivedSample sample, Now now) {
        invariant(delays(topic), "samples wait only for a fetch");
        sample.make_owned();
        Queue& queue = topics_[topic];
        const std::size_t size = sizeof(Entry) + sample.bytes();
        queue.bytes += size;
        bytes_ += size;
        queue.entries.push_back({std::move(sample), now});
    }

    // The topics whose samples need not or cannot wait any longer.
    [[nodiscard]] std::vector<std::string> due(const PeerSync& peers, MonoTime now) const {
        std::vector<std::string> found;
        for (const auto& [topic, queue] : topics_) {
            if (bytes_ > most_bytes || now >= queue.timeout ||
                !peers.is_fetching(topic, queue.awaits))
                found.push_back(topic);
        }
        return found;
    }
    // Ends the topic's delay.
    [[nodiscard]] std::vector<Entry> take(const std::string& topic) {
        auto queue = topics_.extract(topic);
        if (queue.empty()) return {};
        bytes_ -= queue.mapped().bytes;
        return std::move(queue.mapped().entries);
    }

  private:
    static constexpr std::size_t most_bytes = 16U << 20U;
    // Below the time after which a writer counts as stalled.
    static constexpr Duration longest_delay = std::chrono::seconds{5};

    struct Queue {
        MonoTime timeout{};
        MonoTime awaits{};
        std::size_t bytes{0};
        std::vector<Entry> entries{};
    };
    std::map<std::string, Queue> topics_;
    std::size_t bytes_{0};
};

}  // namespace durability::service
