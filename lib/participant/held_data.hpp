// Copies of the submessages of writers that are about to be matched. By the time that their samples
// could be requested again, a KEEP_LAST writer may have replaced them, and any writer may have
// ended. HEARTBEATs and GAPs are held too, because a sample behind a missing one is not delivered
// until they say that the missing one will not come.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "model/guid.hpp"
#include "model/qos.hpp"
#include "wire/submessage.hpp"

#include <cstddef>
#include <list>
#include <map>
#include <variant>

namespace durability::participant {

class HeldData {
  public:
    // For all writers together. What does not fit is dropped, and requested after the match. The
    // copies of KEEP_ALL writers go first, because such a writer keeps its samples while it lives.
    static constexpr std::size_t max_bytes = std::size_t{8} << 20U;

    struct Copy {
        // Its views point into `bytes`.
        std::variant<wire::Data, wire::DataFrag, wire::Heartbeat, wire::Gap> submessage;
        Timestamp timestamp;
        Buffer bytes;
    };
    using Copies = std::list<Copy>;

    void expect(const Guid& writer, HistoryKind history) { writers_[writer].history = history; }
    // All four ignore a writer that is not expected.
    void add(const Guid& writer, const wire::Data& data, Timestamp timestamp);
    void add(const Guid& writer, const wire::DataFrag& fragment, Timestamp timestamp);
    void add(const Guid& writer, const wire::Heartbeat& heartbeat);
    void add(const Guid& writer, const wire::Gap& gap);
    // Whether a DATA or DATA_FRAG of the writer is held.
    [[nodiscard]] bool has_data(const Guid& writer) const;
    // In the order of arrival; empty unless has_data(). The writer is no longer expected.
    Copies take(const Guid& writer);

  private:
    struct Expected {
        HistoryKind history{HistoryKind::keep_last};
        Copies copies;
    };
    // Appends an empty copy, and counts `bytes` for its content. Null: the writer is not expected,
    // or there is no space.
    Copy* append(const Guid& writer, std::size_t bytes);
    void evict_keep_all(std::size_t needed);
    template <class Submessage>
    void copy(const Guid& writer, Submessage submessage, Timestamp timestamp);

    std::map<Guid, Expected> writers_;
    std::size_t bytes_{0};
};

}  // namespace durability::participant
