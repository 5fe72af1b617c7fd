#include "fleet/protocol/upkeep.hpp"

#include "fleet/protocol/transfer.hpp"

#include <algorithm>

namespace durability::fleet {
namespace {

constexpr Duration check_period = std::chrono::hours{1};
// Longer than Linux retransmits for a closed socket, and than a rival needs to notice a new token.
constexpr Duration distrust_period = std::chrono::minutes{5};
constexpr Duration full_stream_delay = std::chrono::seconds{10};

}  // namespace

Due Upkeep::step(const std::function<bool(const Entry&)>& is_uploaded, MonoTime now) {
    if (!ownership_.is_owner()) return never;
    for (const Entry& place : ownership_.head().spent) {
        if (!is_uploaded(place)) return empty_next_part(place, now);
    }
    return check_next_part(now);
}

// A robot has no right to remove messages, so it overwrites them with empty ones.
Due Upkeep::empty_next_part(const Entry& place, MonoTime now) {
    if (now < empty_due_) return empty_due_;
    if (emptying_.entry != place) emptying_ = {place};
    const auto written =
        context_.stream.write(part_subject(context_.policy.name, place, emptying_.part), {}, {});
    if (!written && written.error().code != Errc::resource_limit)
        return tl::unexpected(written.error());
    if (!written) return empty_due_ = now + full_stream_delay;
    if (++emptying_.part == place.parts())
        ownership_.drop_spent(std::exchange(emptying_, {}).entry);
    return now;
}

Due Upkeep::check_next_part(MonoTime now) {
    const std::vector<Entry>& current = ownership_.head().topics;
    if (to_check_.empty() && now >= check_due_) {
        check_due_ = now + check_period;
        for (const Entry& entry : current)
            to_check_.push_back({entry});
    }
    if (to_check_.empty()) return check_due_;
    auto& [entry, part] = to_check_.back();
    if (std::ranges::find(current, entry) != current.end()) {
        const auto is_there = has_part(context_.stream, context_.policy.name, entry, part);
        if (!is_there) return tl::unexpected(is_there.error());
        if (*is_there && ++part < entry.parts()) return now;
        if (!*is_there) {
            lost_[entry.topic] = entry;
            context_.host.report(
                {"PartLost", Severity::warning, {{"topic", shown_name(entry.topic)}}});
        }
    }
    to_check_.pop_back();
    return now;
}

void Upkeep::distrust_spent(MonoTime now) {
    std::erase_if(distrusted_until_, [now](const auto& place) { return place.second <= now; });
    for (const Entry& place : ownership_.head().spent)
        distrusted_until_[place_subject(context_.policy.name, place)] = now + distrust_period;
}

std::optional<char> Upkeep::free_slot(const std::string& topic, MonoTime now) const {
    const Head& head = ownership_.head();
    for (Entry place{topic, context_.ledger.incarnation}; place.slot <= 'z'; ++place.slot) {
        const auto is_in = [&place](const std::vector<Entry>& entries) {
            return std::ranges::any_of(
                entries, [&place](const Entry& entry) { return entry.has_place_of(place); });
        };
        const auto distrusted = distrusted_until_.find(place_subject(context_.policy.name, place));
        const bool is_trusted = distrusted == distrusted_until_.end() || distrusted->second <= now;
        if (is_trusted && !is_in(head.topics) && !is_in(head.versions) && !is_in(head.spent))
            return place.slot;
    }
    return std::nullopt;
}

bool Upkeep::has_lost_part(const Entry& entry) const {
    const auto lost = lost_.find(entry.topic);
    return lost != lost_.end() && lost->second == entry;
}

}  // namespace durability::fleet
