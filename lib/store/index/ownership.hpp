// EXCLUSIVE ownership within one group (DDS 1.4, 2.2.3.9.2). A writer claims an instance by writing
// it. The strongest claim owns the instance; of equal ones, that of the lower GUID.
#pragma once

#include "model/sample.hpp"

#include <functional>
#include <map>
#include <set>
#include <vector>

namespace durability::store {

class Ownership {
  public:
    using StrengthOf = std::function<std::int64_t(const Guid&)>;
    struct Claim {
        Guid writer;
        WallTime written{};
    };
    enum class Standing : std::uint8_t {
        owner,
        outranked,
        undecided,  // outranked only by unconfirmed writers
    };

    // Claims that were not renewed within `deadline` do not count.
    [[nodiscard]] Standing standing(const InstanceKey& instance,
                                    const Claim& claim,
                                    Duration deadline,
                                    const StrengthOf& strength_of) const;
    void add(const InstanceKey& instance, const Claim& claim);
    // For another daemon's copy, which may have been written before the writer's claims have ended.
    void add_copy(const InstanceKey& instance, const Claim& claim);
    // The sample of `owner` was accepted, so all stronger claims until then had lapsed.
    void drop_stronger(const InstanceKey& instance,
                       const Claim& owner,
                       const StrengthOf& strength_of);
    void unregister(const InstanceKey& instance, const Guid& writer);
    void drop_writers(const std::function<bool(const Guid&)>& is_gone);
    void drop_instances(const std::function<bool(const InstanceKey&)>& is_unused);
    [[nodiscard]] std::size_t instances() const { return claims_.size(); }

    // An unconfirmed writer was alive when the daemon stopped, and was not heard of since.
    void set_unconfirmed(const Guid& writer) { unconfirmed_.insert(writer); }
    // Returns whether the writer was unconfirmed.
    bool confirm(const Guid& writer) { return unconfirmed_.erase(writer) != 0; }
    void drop_unconfirmed();

    enum class Phase : std::uint8_t {
        live,
        waiting,      // see UpdateOwners::awaited
        catching_up,  // the samples that have waited are judged
    };
    [[nodiscard]] Phase phase() const { return phase_; }
    void enter(Phase phase) { phase_ = phase; }
    // The writer's claims up to `noticed` count only until `lease` after the last of them, or until
    // `seen_alive`.
    void lapse(const Guid& writer, WallTime noticed, Duration lease, WallTime seen_alive);
    // Call when no sample waits any more that such a claim may outrank.
    void drop_lapsed();
    void drop_until(const Guid& writer, WallTime last);

  private:
    struct Lapse {
        WallTime noticed{};
        Duration lease{};
        WallTime last_claim{};
    };
    [[nodiscard]] bool has_lapsed(const Claim& claim, WallTime at) const;
    void drop_if(const std::function<bool(const Claim&)>& has_ended);
    // The key under which the instance is known: a key without a tag matches by its hash.
    [[nodiscard]] InstanceKey known_key(const InstanceKey& instance) const;
    void drop_claims(const InstanceKey& instance, const std::function<bool(const Claim&)>& lapsed);

    std::map<InstanceKey, std::vector<Claim>> claims_;
    std::set<Guid> unconfirmed_;
    std::map<Guid, Lapse> lapses_;
    std::map<Guid, WallTime> dropped_until_;
    Phase phase_{Phase::live};
};

}  // namespace durability::store
