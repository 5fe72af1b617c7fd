// The writers that are recorded but not matched yet, because the store has not said where to resume
// them. The participant holds their samples meanwhile. If discovery loses such a writer, its end is
// deferred until those samples are recorded, and its names are remembered for them. Pure.
#pragma once

#include "model/publisher.hpp"

#include <map>
#include <string>

namespace durability::service {

class ResumingWriters {
  public:
    struct End {
        Guid writer;
        Publisher::End how{Publisher::End::unknown};
        MonoTime last_heard{};
    };

    // Adds the writer, or updates its names. An empty name changes nothing.
    void note(const Guid& writer, const Publisher& seen);
    // Gives `seen` the names that discovery has forgotten.
    void complete(const Guid& writer, Publisher& seen) const;
    // A writer with a deferred end stays until erase().
    void on_matched(const Guid& writer);
    void erase(const Guid& writer);

    void defer(const End& end) { ends_.insert_or_assign(end.writer, end); }
    // The writer was discovered again. False: its end was not deferred.
    bool cancel_end(const Guid& writer) { return ends_.erase(writer) != 0; }
    [[nodiscard]] const std::map<Guid, End>& deferred() const { return ends_; }

  private:
    struct Names {
        std::string node;
        std::string program;
    };
    std::map<Guid, Names> names_;
    std::map<Guid, End> ends_;
};

}  // namespace durability::service
