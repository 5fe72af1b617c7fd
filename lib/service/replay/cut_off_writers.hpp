// The writers on a remote reader's own host. While the link to that host is down, they can give the
// reader values that the daemon never gets. Only a writer's answer after the outage shows whether
// it has done so. Pure.
#pragma once

#include "model/sample.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <utility>

namespace durability::service {

class CutOffWriters {
  public:
    // The writer was cut off if the reader's next answer ends an outage.
    void suspect(const Guid& writer) { suspects_.insert(writer); }
    void on_no_outage() { suspects_.clear(); }
    // `last`: the store's last arrival at the end of the outage.
    void on_outage(Arrival last) {
        for (const Guid& writer : std::exchange(suspects_, {}))
            unanswered_[writer] = last;
        if (unanswered_.size() > most_writers) unanswered_ = {{Guid{}, last}};
    }
    void on_answer(const Guid& writer) { unanswered_.erase(writer); }

    // See StoreGaps::unheard_after.
    [[nodiscard]] Arrival unheard_after() const {
        Arrival last = 0;
        for (const auto& [writer, arrival] : unanswered_)
            last = std::max(last, arrival);
        return last;
    }

  private:
    // More writers become one entry, which no answer removes.
    static constexpr std::size_t most_writers = 256;

    std::set<Guid> suspects_;
    std::map<Guid, Arrival> unanswered_;
};

}  // namespace durability::service
