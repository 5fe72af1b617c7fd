// A row of SourceTable: the stored description of a source, and what this run of the daemon has
// seen of it. Plain values.
#pragma once

#include "model/publisher.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace durability::service {

struct PublisherLife {
    Publisher publisher;
    MonoTime appeared{MonoTime::min()};     // min(): before this run
    MonoTime ended{MonoTime::min()};        // when it was last heard; min(): no end in this run
    std::optional<MonoTime> first_write{};  // in this run
    // With a persistence GUID: the endpoint that was live before the start, until it is found
    // again.
    Guid absent_endpoint{};
    // When the endpoint was created that has last restarted the sequence numbers. For a restart
    // before this run: the timestamp of the last stored sample, which is later.
    Timestamp restarted_at{invalid_timestamp};
    // When the daemon last stopped serving its topic. A reboot has ended the local writers.
    bool was_live_before_start{false};
    bool is_discovered{false};  // in this run
    bool is_emptied{false};     // the store is known to have none of its samples
    std::string topic{};
    std::optional<WriteOrder> last_write{};  // in this run; only on tf_static or under crash cover
    // The source timestamp of the last sample that has arrived as a copy or in a backlog.
    Timestamp delayed_write{invalid_timestamp};
    std::uint64_t imported_through{0};  // the last arrival that Publisher::is_imported covers
    // The order in which the daemon learned of ends and of answers to probes. 0: not in this run.
    std::uint64_t end_order{0};
    std::uint64_t answer_order{0};  // only on a kept map
    // Likewise for the first probe that it has not answered. 0: it has answered all, or has exited.
    std::uint64_t probe_order{0};
    MonoTime probed{MonoTime::max()};  // when the first unanswered probe of any kind was sent
    // When a remote publisher last answered a probe only after an outage. min(): never.
    MonoTime returned{MonoTime::min()};
    MonoTime removed{MonoTime::max()};  // when the daemon last learned of a writer's end
};

}  // namespace durability::service
