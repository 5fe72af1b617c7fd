// Writers whose samples first came from a router or another daemon. The store's last number of
// such a writer can lie behind a gap, so the writer is asked for everything when it is discovered.
#pragma once

#include "service/core/context.hpp"
#include "service/core/identity.hpp"

#include <set>

namespace durability::service {

class RelayedSources {
  public:
    explicit RelayedSources(Context& context) : context_(context) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record) {
        const auto source = source_of_key(store::RecordType::relayed, record.key);
        if (record.kind != store::RecordKind::identity || !source) return;
        if (sources_.size() < max_sources) sources_.insert(*source);
    }
    void add(const Guid& source) {
        if (sources_.size() < max_sources && sources_.insert(source).second)
            context_.save(store::RecordType::relayed, source, {1});
    }
    void forget(const Guid& source) {
        if (sources_.erase(source) != 0) context_.erase(store::RecordType::relayed, source);
    }
    void forget_all_but(const std::set<Guid>& kept) {
        for (auto at = sources_.begin(); at != sources_.end();) {
            const Guid source = *at++;
            if (!kept.contains(source)) forget(source);
        }
    }
    [[nodiscard]] bool contains(const Guid& source) const { return sources_.contains(source); }

  private:
    static constexpr std::size_t max_sources = 10'000;

    Context& context_;
    std::set<Guid> sources_;
};

}  // namespace durability::service
