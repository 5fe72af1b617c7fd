// Disposes the daemon's retracted endpoints, so that a restart neither revives one nor leaves it
// with a peer. A dispose is sent only after the store has recorded it. That record stays for one
// lease, and a run that finds it repeats the dispose: a writer that has missed the end of a reader
// would wait for its acknowledgements for ever. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/core/domain_options.hpp"

#include <chrono>
#include <cstdint>
#include <deque>
#include <set>
#include <vector>

namespace durability::service {

class Retractions {
  public:
    // A store that takes longer to write a record does not delay discovery any further.
    static constexpr Duration store_timeout = std::chrono::seconds{1};

    Retractions(Context& context, const Participants& participants)
        : context_(context), participants_(participants) {}

    // After EntityIds has restored its records.
    void start(MonoTime now);
    void tick(MonoTime now);
    void on_saved(std::uint64_t ticket, MonoTime now);
    // At a stop, after which the store still writes its records: disposes without waiting.
    void flush(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Batch {
        Side side{};
        std::vector<EntityId> ids;
        MonoTime due{};
        std::uint64_t ticket{0};  // 0: the ids are of an earlier run
    };
    void dispose(const Batch& batch);
    void dispose_first_unsaved(MonoTime now);
    void forget(const Batch& batch);
    // The ids that a description still refers to.
    [[nodiscard]] std::set<EntityId> claimed(Side side) const;

    Context& context_;
    const Participants& participants_;
    // Each in the order of `due`.
    std::deque<Batch> unsaved_;
    std::deque<Batch> repeats_;
    std::deque<Batch> disposed_;
};

}  // namespace durability::service
