#include "service/ros/strangers.hpp"

#include "model/access_list.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {

bool Strangers::is_trusted(const Location& location) const {
    if (location.is_on_this_machine() || context_.peer_sync->is_member_host(location)) return true;
    std::vector<IpAddress> addresses = location.host_addresses;
    if (const auto address = parse_ip(location.host.substr(0, location.host.find('%'))))
        addresses.push_back(*address);
    return std::ranges::any_of(addresses, [this](const IpAddress& address) {
        return has_address(context_.config.trusted_hosts, address);
    });
}

bool Strangers::is_stranger(const Guid& source, const std::set<Guid>& rivals) const {
    const PublisherLife& life = sources_.life_of(source);
    const Location& location = life.publisher.location;
    if (is_trusted(location)) return false;
    bool has_earlier = false;
    bool is_from_there = false;
    for (const Guid& rival : rivals) {
        const PublisherLife& other = sources_.life_of(rival);
        const Publisher& publisher = other.publisher;
        if (rival == source || publisher.is_stranger || other.is_emptied) continue;
        // This machine's map wins in either order. One that has ended before is just succeeded.
        if (publisher.origin == Publisher::Origin::put || publisher.is_imported ||
            publisher.location.is_on_this_machine()) {
            if (life.publisher.is_stranger || life.publisher.is_live() ||
                other.first_write < life.first_write)
                return true;
            continue;
        }
        // Of two maps from an earlier run, a stranger's has its mark already.
        if (other.first_write >= life.first_write && !life.publisher.is_stranger) continue;
        has_earlier = true;
        is_from_there = is_from_there || discovery::have_same_host(publisher.location, location);
    }
    return has_earlier && !is_from_there;
}

void Strangers::review(const ServedGroup& group, const std::set<Guid>& rivals) {
    for (const Guid& source : group.authors) {
        const PublisherLife& life = sources_.life_of(source);
        // The verdict on a publisher of an earlier run stays, until it is discovered again.
        if (life.publisher.origin != Publisher::Origin::discovered || !life.is_discovered ||
            life.is_emptied)
            continue;
        const bool was_stranger = life.publisher.is_stranger;
        const bool verdict = is_stranger(source, rivals);
        if (verdict == was_stranger) continue;
        sources_.amend(source,
                       [verdict](Publisher& publisher) { publisher.is_stranger = verdict; });
        if (verdict) found_.emplace_back(group.meta.key.topic, life.publisher);
    }
}

void Strangers::review_all() {
    for (const auto& [key, group] : context_.groups.all()) {
        if (is_kept_map(*group)) sources_.changes().topics.insert(key.topic);
    }
}

}  // namespace durability::service
