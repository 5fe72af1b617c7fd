// A topic's content at one moment, as its description and a stream of encoded samples.
#pragma once

#include "model/topic_content.hpp"

namespace durability::store {

class ContentStream {
  public:
    virtual ~ContentStream() = default;

    [[nodiscard]] virtual const TopicDescription& description() const = 0;
    [[nodiscard]] virtual bool at_end() const = 0;
    // Replaces the content of `piece` with the next bytes, less than 1 MiB. A piece never ends
    // inside a header. Errors: corrupt, io.
    [[nodiscard]] virtual Status read(Buffer& piece) = 0;
};

}  // namespace durability::store
