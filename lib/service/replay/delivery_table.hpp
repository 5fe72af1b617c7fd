// The deliveries, the readers that they hold within limits.matches, and which are due. No I/O.
#pragma once

#include "base/deadlines.hpp"
#include "service/replay/delivery.hpp"

#include <map>
#include <set>
#include <vector>

namespace durability::service {

class DeliveryTable {
  public:
    struct Match {
        Guid reader;
        DeliveryKey key;
    };
    DeliveryTable(Context& context, ReaderProgress& progress, const DeliveryFacts& facts)
        : context_(context), progress_(progress), facts_(facts) {}

    // Whether `pairs` more matches fit. A reader gets all of its new matches, or is refused.
    [[nodiscard]] bool admits(const discovery::EndpointData& reader, std::size_t pairs, Now now);
    void add(const DeliveryKey& key, ServedGroup& group, LateReader reader, Now now);
    void remove(const Match& match);
    void forget_refused(const Guid& reader) { refused_.erase(reader); }
    // Whether a match has ended since the last call.
    [[nodiscard]] bool take_freed() { return std::exchange(has_freed_, false); }
    [[nodiscard]] const std::set<Guid>& refused() const { return refused_; }
    [[nodiscard]] std::size_t matches() const { return matches_.size(); }

    // Both return null when there is no such delivery.
    [[nodiscard]] Delivery* find(const DeliveryKey& key);
    [[nodiscard]] Delivery* find(EntityId writer, const Guid& reader) const;
    [[nodiscard]] std::vector<Match> of_participant(const GuidPrefix& participant) const;
    [[nodiscard]] std::vector<Match> of_reader(const Guid& reader) const;
    [[nodiscard]] std::vector<Delivery*> of_group(const ServedGroup& group);
    // Only the deliveries with a reader that is not done.
    [[nodiscard]] std::vector<Delivery*> active_of(const std::string& topic);
    [[nodiscard]] const std::map<DeliveryKey, Delivery>& all() const { return deliveries_; }

    // A fact of the delivery has changed, so its step() is due.
    void wake(const Delivery& delivery) { due_.set(delivery.key(), MonoTime::min()); }
    void wake_active();
    std::vector<Delivery*> wake_topic(const std::string& topic);  // returns them
    void wake_reader(const Guid& reader);
    void wake_participant(const GuidPrefix& participant);
    [[nodiscard]] std::vector<DeliveryKey> take_due(MonoTime now) { return due_.take(now); }
    void schedule(const Delivery& delivery, MonoTime due);
    [[nodiscard]] MonoTime next_deadline() const { return due_.first(); }

    void check_invariants() const;

  private:
    Context& context_;
    ReaderProgress& progress_;
    const DeliveryFacts& facts_;
    std::map<DeliveryKey, Delivery> deliveries_;
    std::map<std::pair<Guid, EntityId>, Delivery*> matches_;  // by reader and replay writer
    std::set<DeliveryKey> active_;
    std::set<Guid> refused_;
    bool has_freed_{false};
    Deadlines<DeliveryKey> due_;
};

}  // namespace durability::service
