// Samples of live writers that wait, unacknowledged, while earlier ones are fetched from other
// daemons, or while the type that names their instances is. The store ranks a sample when it
// arrives, and so needs both first. Pure.
#pragma once

#include "base/invariant.hpp"
#include "rtps/received_sample.hpp"
#include "service/core/context.hpp"

#include <algorithm>
#include <functional>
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
    // They also wait while a group of the topic awaits its type.
    void delay_for_type(const std::string& topic, MonoTime now) {
        delay(topic, now);
        topics_.at(topic).awaits_type = true;
    }
    [[nodiscard]] bool delays(const std::string& topic) const { return topics_.contains(topic); }

    // Whether any of the samples that wait passes the test.
    [[nodiscard]] bool has(const std::string& topic,
                           const std::function<bool(const rtps::ReceivedSample&)>& test) const {
        const auto queue = topics_.find(topic);
        return queue != topics_.end() &&
               std::ranges::any_of(queue->second.entries, test, &Entry::sample);
    }

    void add(const std::string& topic, rtps::ReceivedSample sample, Now now) {
        invariant(delays(topic), "samples wait only for a fetch or a type");
        sample.make_owned();
        Queue& queue = topics_[topic];
        const std::size_t size = sizeof(Entry) + sample.bytes();
        queue.bytes += size;
        bytes_ += size;
        queue.entries.push_back({std::move(sample), now});
    }

    // The topics whose samples need not or cannot wait any longer.
    [[nodiscard]] std::vector<std::string> due(const Context& context, MonoTime now) const {
        const auto lacks_keys = [](const ServedGroup* group) {
            return group->types.holds_up_keyless_writers();
        };
        std::vector<std::string> found;
        for (const auto& [topic, queue] : topics_) {
            const bool is_pending =
                context.peer_sync->is_fetching(topic, queue.awaits) ||
                (queue.awaits_type &&
                 std::ranges::any_of(context.groups.of_topic(topic), lacks_keys));
            if (bytes_ > most_bytes || now >= queue.timeout || !is_pending) found.push_back(topic);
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
        bool awaits_type{false};
        std::size_t bytes{0};
        std::vector<Entry> entries{};
    };
    std::map<std::string, Queue> topics_;
    std::size_t bytes_{0};
};

}  // namespace durability::service
