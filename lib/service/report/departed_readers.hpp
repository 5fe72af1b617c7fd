// The latest readers that were sent samples and have gone, for the status. A short-lived subscriber
// would otherwise leave no trace between two looks.
#pragma once

#include "service/report/report.hpp"

#include <deque>
#include <map>

namespace durability::service {

class DepartedReaders {
  public:
    static constexpr std::size_t most = 128;

    // A reader's names are noted early, because discovery forgets them before it reports the loss.
    void on_found(const DomainView& domain, const Guid& reader, Now now);
    void on_described(const DomainView& domain, const Guid& endpoint);
    // Before replay learns of the loss.
    void on_lost(const DomainView& domain, const Guid& reader, Now now);
    // Likewise. Discovery reports the participant's readers afterwards, when replay has forgotten
    // what they were sent.
    void on_participant_lost(const DomainView& domain, const GuidPrefix& participant, Now now);

    // Oldest first.
    [[nodiscard]] const std::deque<ReaderStatus>& all() const { return departed_; }

  private:
    std::map<Guid, EndpointOwner> present_;
    std::deque<ReaderStatus> departed_;
};

}  // namespace durability::service
