// Copies of the DATA and DATA_FRAG submessages of writers that are about to be matched. A KEEP_LAST
// writer may have replaced these samples by the time that they could be requested again.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "model/guid.hpp"
#include "wire/submessage.hpp"

#include <cstddef>
#include <list>
#include <unordered_map>
#include <variant>

namespace durability::participant {

class HeldData {
  public:
    // For all writers together. What does not fit is dropped, and requested after the match.
    static constexpr std::size_t max_bytes = std::size_t{8} << 20U;

    struct Copy {
        std::variant<wire::Data, wire::DataFrag> submessage;  // its views point into `bytes`
        Timestamp timestamp;
        Buffer bytes;
    };
    using Copies = std::list<Copy>;

    void expect(const Guid& writer) { writers_.try_emplace(writer); }
    // Both ignore a writer that is not expected.
    void add(const Guid& writer, const wire::Data& data, Timestamp timestamp);
    void add(const Guid& writer, const wire::DataFrag& fragment, Timestamp timestamp);
    // In the order of arrival. The writer is no longer expected.
    Copies take(const Guid& writer);

  private:
    template <class Submessage>
    void copy(const Guid& writer, Submessage submessage, Timestamp timestamp);

    std::unordered_map<Guid, Copies> writers_;
    std::size_t bytes_{0};
};

}  // namespace durability::participant
