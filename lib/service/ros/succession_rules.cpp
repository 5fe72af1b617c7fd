#include "service/ros/succession_rules.hpp"

#include "discovery/location.hpp"

#include <algorithm>
#include <string_view>

namespace durability::service {
namespace {

// `ros2 topic pub` names its node after its process (/_ros2cli_4711); all calls count as one node.
std::string_view without_process(std::string_view node) {
    constexpr std::string_view tool = "/_ros2cli_";
    const auto at = node.rfind(tool);
    return at == std::string_view::npos ? node : node.substr(0, at + tool.size());
}

// A successor's samples must reach the readers that the predecessor's reached.
bool serves_same_readers(const Publisher& earlier, const Publisher& later) {
    return !earlier.location.is_confined || later.location.is_local;
}

// A container or a DHCP client may have another address at each run. Of one value the later is the
// newer in any case, so it replaces the earlier wherever the same readers get both.
bool may_have_moved(const Publisher& earlier, const Publisher& later) {
    const discovery::Location& before = earlier.location;
    const discovery::Location& now = later.location;
    return !before.is_local && !now.is_local && discovery::have_same_networks(before, now) &&
           before.scope == now.scope && before.is_unicast_peer == now.is_unicast_peer;
}

// The readers in a container may not reach the host's publishers, or those on another bridge.
bool are_across_bridge(const Publisher& earlier, const Publisher& later) {
    return earlier.origin == Publisher::Origin::discovered &&
           (earlier.location.is_in_container || later.location.is_in_container) &&
           !may_have_moved(earlier, later);
}

// Whether `later` has begun to write after `earlier`. A backlog can arrive after a newer copy.
bool has_written_later(const PublisherLife& earlier, const PublisherLife& later) {
    const bool is_older = earlier.publisher.origin == Publisher::Origin::copied &&
                          earlier.delayed_write.valid() && later.delayed_write.valid() &&
                          later.delayed_write < earlier.delayed_write;
    return later.first_write > earlier.first_write && !is_older;
}

bool has_same_name(const Publisher& earlier, const Publisher& later) {
    if (!earlier.node.empty()) return without_process(earlier.node) == without_process(later.node);
    return earlier.origin == Publisher::Origin::discovered && !earlier.program.empty() &&
           earlier.program == later.program;
}

}  // namespace

bool is_successor(const PublisherLife& earlier, const PublisherLife& later, bool has_one_value) {
    const Publisher& old = earlier.publisher;
    if (!has_written_later(earlier, later) ||
        later.publisher.origin != Publisher::Origin::discovered ||
        !serves_same_readers(old, later.publisher))
        return false;
    if (old.origin == Publisher::Origin::lost) return false;
    // Many processes run one program, each with its own frames or instances.
    if (old.node.empty() && !has_one_value) return false;
    if (old.node.empty() && (old.program.empty() || old.origin != Publisher::Origin::discovered))
        return true;
    const bool is_return = has_same_identity(old, later.publisher) ||
                           (has_one_value && has_same_name(old, later.publisher) &&
                            may_have_moved(old, later.publisher));
    return is_return && later.appeared >= earlier.ended;
}

bool replaces_part(const PublisherLife& earlier, const PublisherLife& later) {
    const Publisher& old = earlier.publisher;
    if (&earlier == &later || old.node.empty()) return false;
    if (is_successor(earlier, later, true)) return true;
    // If both wrote before the daemon started, the run that is still there is the current one.
    const bool is_current =
        later.first_write > earlier.first_write ||
        (!earlier.first_write && later.is_discovered && later.publisher.is_live());
    return is_current && later.publisher.origin == Publisher::Origin::discovered &&
           serves_same_readers(old, later.publisher) && has_same_identity(old, later.publisher);
}

bool is_part_replaced(const PublisherLife& earlier, std::span<const PublisherLife* const> others) {
    return !earlier.publisher.is_live() &&
           std::ranges::any_of(
               others, [&](const PublisherLife* other) { return replaces_part(earlier, *other); });
}

bool follows(const PublisherLife& earlier, const PublisherLife& later) {
    return !earlier.publisher.is_live() && has_written_later(earlier, later) &&
           later.appeared >= earlier.ended && later.publisher.origin != Publisher::Origin::put;
}

bool outdates(const PublisherLife& earlier, const PublisherLife& later, bool has_one_value) {
    if (is_successor(earlier, later, has_one_value)) return true;
    const auto is_repeated = [&](const auto& frame) {
        return later.publisher.frames.contains(frame.first);
    };
    return follows(earlier, later) &&
           (has_one_value || std::ranges::any_of(earlier.publisher.frames, is_repeated));
}

bool has_same_identity(const Publisher& earlier, const Publisher& later) {
    const bool is_same_host = earlier.location.is_local == later.location.is_local &&
                              discovery::have_same_host(earlier.location, later.location);
    const bool is_put = earlier.origin == Publisher::Origin::put;
    if (!is_same_host && !is_put && earlier.origin != Publisher::Origin::old_store) return false;
    return has_same_name(earlier, later);
}

bool is_succeeded(const PublisherLife& earlier,
                  std::span<const PublisherLife* const> others,
                  bool has_one_value) {
    const Publisher& old = earlier.publisher;
    if (old.is_live()) return false;
    const auto is_published_again = [&](const auto& frame) {
        return std::ranges::any_of(others, [&](const PublisherLife* other) {
            const auto same = other->publisher.order_of(frame.first);
            const WriteOrder own = *old.order_of(frame.first);
            if (!same || !same->is_newer_than(own)) return false;
            // The next sample of a live remote publisher can still verify its earlier timestamp.
            if (other->publisher.is_live() && !other->publisher.location.is_local &&
                own.may_be_newer_than(*same))
                return false;
            // A confined publisher's frame does not reach the readers on other hosts.
            return serves_same_readers(old, other->publisher) &&
                   !are_across_bridge(old, other->publisher) &&
                   (old.location.is_confined || !other->publisher.location.is_confined);
        });
    };
    if (!old.frames.empty() && std::ranges::all_of(old.frames, is_published_again)) return true;
    // Other hosts get nothing of a confined successor, and must not fall back on an older value.
    const auto is_older_value = [&](const PublisherLife* other) {
        const auto is_older_frame = [&](const auto& frame) {
            const auto same = other->publisher.order_of(frame.first);
            return same && old.order_of(frame.first)->is_newer_than(*same);
        };
        return !other->publisher.location.is_confined &&
               (has_one_value ? other->first_write < earlier.first_write
                              : std::ranges::any_of(old.frames, is_older_frame));
    };
    const bool hides_older = old.origin == Publisher::Origin::discovered &&
                             !old.location.is_confined &&
                             std::ranges::any_of(others, is_older_value);
    return std::ranges::any_of(others, [&](const PublisherLife* other) {
        return is_successor(earlier, *other, has_one_value) &&
               !(hides_older && other->publisher.location.is_confined);
    });
}

bool is_same_node(const Publisher& earlier, const Publisher& later, bool has_one_value) {
    if (earlier.node.empty() && !has_one_value) return false;
    return has_same_identity(earlier, later) ||
           (earlier.location.is_in_container && may_have_moved(earlier, later) &&
            has_same_name(earlier, later));
}

bool reaches_readers_of(const Publisher& one, const Publisher& other) {
    const discovery::Location& here = one.location;
    const discovery::Location& there = other.location;
    if (one.origin != Publisher::Origin::discovered) return false;
    if (here.is_in_container && there.is_in_container) return may_have_moved(other, one);
    return discovery::is_same_place(here, there) ||
           (here.is_local && there.is_local && (!here.is_confined || there.is_confined) &&
            here.scope == there.scope);
}

bool wrote_after(const PublisherLife& one, const PublisherLife& other) {
    if (&one == &other || !one.last_write) return false;
    // `other` wrote in an earlier run of the daemon.
    if (!other.last_write) return !other.publisher.is_live() && one.appeared > other.ended;
    return one.publisher.with_clock(*one.last_write)
        .is_newer_than(other.publisher.with_clock(*other.last_write));
}

}  // namespace durability::service
