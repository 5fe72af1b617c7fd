// A set of source writers that every class may read, and that only SourceTable inserts into or
// erases from.
#pragma once

#include "model/guid.hpp"

#include <cstddef>
#include <initializer_list>
#include <set>

namespace durability::service {

class SourceSet {
  public:
    SourceSet() = default;
    SourceSet(std::initializer_list<Guid> sources) : sources_(sources) {}

    [[nodiscard]] auto begin() const { return sources_.begin(); }
    [[nodiscard]] auto end() const { return sources_.end(); }
    [[nodiscard]] bool empty() const { return sources_.empty(); }
    [[nodiscard]] std::size_t size() const { return sources_.size(); }
    [[nodiscard]] bool contains(const Guid& source) const { return sources_.contains(source); }
    [[nodiscard]] std::size_t count(const Guid& source) const { return sources_.count(source); }
    operator const std::set<Guid>&() const { return sources_; }

  private:
    friend class SourceTable;
    // Both return whether the set has changed.
    bool insert(const Guid& source) { return sources_.insert(source).second; }
    bool erase(const Guid& source) { return sources_.erase(source) != 0; }

    std::set<Guid> sources_;
};

}  // namespace durability::service
