// The writers on other hosts whose leases have expired. If only the link had failed, such a writer
// can give a reader a newer value, and end before the daemon has rediscovered it. That matters when
// another writer of the topic returns from the same outage with a backlog, or a resend follows.
// Pure.
#pragma once

#include "service/core/writer_news.hpp"

#include <cstddef>
#include <deque>
#include <map>

namespace durability::service {

class LostWriters {
  public:
    struct Entry {
        Guid writer;
        discovery::EndpointData offered;  // the topic and QoS of the writer's group
        discovery::Location location;
        MonoTime last_heard;
        MonoTime lost;
        MonoTime link_returned{MonoTime::min()};  // min(): no outage is known to explain the loss
        // The new live writers that seem to come from that outage, and when each was found.
        std::map<Guid, MonoTime> witnesses{};
    };

    // Discovery has lost the writer.
    void on_removed(const EndedWriter& ended, MonoTime now);
    // `unheard_since`: by its announcement, the writer has existed since then.
    void on_found(const SourceWriter& writer, MonoTime unheard_since, MonoTime now);
    // The writer has existed between the two times, and the daemon has not heard it.
    void on_outage(const SourceWriter& writer, MonoTime since, MonoTime until);

    [[nodiscard]] const std::deque<Entry>& all() const { return entries_; }

  private:
    // The oldest entry gives way, because its writer is the least likely to be live.
    static constexpr std::size_t most_writers = 256;

    std::deque<Entry> entries_;
};

}  // namespace durability::service
