// Decides which publishers on other hosts may not replace a kept map (semantics.md, section 7d).
// Owns Publisher::is_stranger. No I/O.
#pragma once

#include "service/core/source_table.hpp"

#include <set>
#include <string>
#include <utility>
#include <vector>

namespace durability::service {

class Strangers {
  public:
    Strangers(Context& context, SourceTable& sources) : context_(context), sources_(sources) {}

    // Judges the group's publishers. `rivals` has all sources whose maps compete with theirs.
    void review(const ServedGroup& group, const std::set<Guid>& rivals);
    // The trusted hosts may have changed.
    void review_all();
    // The new strangers since the last call, each with its topic.
    [[nodiscard]] std::vector<std::pair<std::string, Publisher>> take_found() {
        return std::exchange(found_, {});
    }

  private:
    [[nodiscard]] bool is_trusted(const Location& location) const;
    [[nodiscard]] bool is_stranger(const Guid& source, const std::set<Guid>& rivals) const;

    Context& context_;
    SourceTable& sources_;
    std::vector<std::pair<std::string, Publisher>> found_;
};

}  // namespace durability::service
