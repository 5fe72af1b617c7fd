// The writers on a remote reader's own host. While the link to that host is down, they can give the
// reader values that the daemon never gets. Only a writer's answer after the outage shows whether
// it has done so. Pure.
#pragma once

#include "base/time.hpp"
#include "model/guid.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

namespace durability::service {

class CutOffWriters {
  public:
    // The writer was cut off if the reader's next answer ends an outage. `exited`: when the daemon
    // got the writer's goodbye, if it did.
    void suspect(const Guid& writer, MonoTime exited = MonoTime::max()) {
        suspects_[writer] = exited;
    }
    void on_no_outage() { suspects_.clear(); }
    // The link has returned within `probe_interval` before `end`. An earlier goodbye shows that
    // only the reader was silent, or that the writer had ended before the outage.
    void on_outage(MonoTime end, Duration probe_interval = {}) {
        for (const auto& [writer, exited] : std::exchange(suspects_, {})) {
            if (exited >= end - probe_interval) unanswered_[writer] = end;
        }
        if (unanswered_.size() > most_writers) unanswered_ = {{Guid{}, end}};
    }
    void on_answer(const Guid& writer) { unanswered_.erase(writer); }

    // The end of the last outage after which a writer has not answered. min(): all have.
    [[nodiscard]] MonoTime unheard_until() const {
        MonoTime last = MonoTime::min();
        for (const auto& [writer, end] : unanswered_)
            last = std::max(last, end);
        return last;
    }

  private:
    // More writers become one entry, which no answer removes.
    static constexpr std::size_t most_writers = 256;

    std::map<Guid, MonoTime> suspects_;
    std::map<Guid, MonoTime> unanswered_;
};

}  // namespace durability::service
