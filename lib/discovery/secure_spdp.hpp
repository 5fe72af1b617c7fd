// The secure participant topic (DDS Security 1.1, 7.4.1.6): announcements and goodbyes that only
// authenticated participants can send. A machine like Sedp.
#pragma once

#include "discovery/builtin_endpoints.hpp"
#include "discovery/sedp.hpp"

#include <optional>
#include <vector>

namespace durability::discovery {

class SecureSpdp {
  public:
    struct News {
        GuidPrefix prefix;
        std::optional<ParticipantData> data;  // nothing: a goodbye
    };

    // Numbers, counts and limits are those of SEDP.
    explicit SecureSpdp(const SedpOptions& options);

    // Fast DDS 3 discovers no endpoints of a participant before it has this announcement.
    void announce(const ParticipantData& own);
    // Sent at once.
    void goodbye(const Guid& own, MonoTime now, rtps::Outbox& outbox);

    // For matches, submessages and deadlines.
    [[nodiscard]] BuiltinEndpoints& endpoints() { return endpoints_; }
    [[nodiscard]] const BuiltinEndpoints& endpoints() const { return endpoints_; }
    void tick(MonoTime now, rtps::Outbox& outbox);
    // What participants have said of themselves since the last call. `spdp` tells their vendors.
    [[nodiscard]] std::vector<News> take_news(const Spdp& spdp);

  private:
    wire::StringLimits limits_;
    BuiltinEndpoints endpoints_;
    BuiltinTopic& topic_;
};

}  // namespace durability::discovery
