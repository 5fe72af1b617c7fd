// The site's newest head that can be believed.
#pragma once

#include "fleet/protocol/context.hpp"
#include "fleet/protocol/head.hpp"

#include <optional>

namespace durability::fleet {

class SiteWatch {
  public:
    explicit SiteWatch(Context& context) : context_(context) {}

    Due step(MonoTime now);
    // Null if the stream has none. A missing head deletes nothing.
    [[nodiscard]] const Head* head() const { return head_ ? &*head_ : nullptr; }

    void read_again() { due_ = {}; }
    // The site has tried to write this head. The server may have refused it, or not stored it yet.
    void on_announcement(ByteView bytes);

  private:
    void consider(Head head, MonoTime now);

    Context& context_;
    std::optional<Head> head_;
    MonoTime due_{};
    std::uint64_t announced_count_{0};
    unsigned quick_reads_{0};  // left, while the announced head is not found
    std::optional<MonoTime> lower_since_;
};

}  // namespace durability::fleet
