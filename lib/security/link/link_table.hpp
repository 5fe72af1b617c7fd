// The links of one participant, by peer, and their key records. A lost peer keeps its link, because
// it may still know this participant, and would then never authenticate it again. A Link has an
// authenticated peer's grant, keys, KeyChannel and replay windows.
#pragma once

#include "security/authentication/notice.hpp"
#include "security/link/link.hpp"

#include <memory>
#include <set>
#include <unordered_map>

namespace durability::security {

class LinkTable {
  public:
    [[nodiscard]] Link* find(const GuidPrefix& peer) const;
    // The link to change: take_records() will look at it.
    [[nodiscard]] Link* edit(const GuidPrefix& peer);
    // Returns the link that it replaces, if any.
    std::unique_ptr<Link> put(std::unique_ptr<Link> link);
    void erase(const GuidPrefix& peer);
    [[nodiscard]] std::vector<GuidPrefix> peers() const;

    void set_lost(const GuidPrefix& peer, MonoTime expires) { lost_.try_emplace(peer, expires); }
    void set_present(const GuidPrefix& peer) { lost_.erase(peer); }
    // Erases the links of lost peers that have expired, and the next ones beyond `max_lost`.
    void expire(std::size_t max_lost, MonoTime now);

    [[nodiscard]] static bool is_record(const std::string& name);
    void take_records(KeyRecords& records);

  private:
    std::unordered_map<GuidPrefix, std::unique_ptr<Link>> links_;
    std::unordered_map<GuidPrefix, MonoTime> lost_;
    std::set<GuidPrefix> edited_;
};

}  // namespace durability::security
