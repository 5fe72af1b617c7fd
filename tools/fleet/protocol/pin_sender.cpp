#include "fleet/protocol/pin_sender.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace durability::fleet {

Due PinSender::step(MonoTime now) {
    if (!record_.may_write(now)) return never;
    const auto has_changed = follow_unpins(now);
    if (!has_changed) return tl::unexpected(has_changed.error());
    if (*has_changed) return now;
    if (!upload_) return choose(now);
    // A list that was read anew may lack the claim, or have the pin already.
    const auto is_claim = [this](const Entry& place) { return place.has_place_of(*upload()); };
    if (std::ranges::none_of(record_.list().spent, is_claim) ||
        std::ranges::count(context_.store.pins().unpinned, chosen_.id) > 0) {
        upload_.reset();
        return now;
    }
    if (upload_->next_size() > 0 && now < up_.ready()) return up_.ready();
    return advance(*upload_, now).map([now] { return now; });
}

std::uint64_t PinSender::unsent_seconds(MonoTime now) const {
    return static_cast<std::uint64_t>(
        std::chrono::floor<std::chrono::seconds>(now - std::min(now, unsent_since_)).count());
}

// An unpin from before this incarnation may be older than the pin. Such a pin keeps its holder
// until it is restored.
Result<bool> PinSender::follow_unpins(MonoTime now) {
    const std::string& own = context_.ledger.incarnation;
    PinList next{{}, record_.list().spent};
    std::vector<Entry> deleted;
    for (const Pin& pin : record_.list().pins) {
        const bool is_unpinned = find_local(pin, context_.store.pins()).is_unpinned;
        if (is_unpinned && pin.holder == own) {
            deleted.push_back(pin.entry);
            next.spent.push_back(pin.entry);
        } else {
            next.pins.push_back(
                {pin.entry, pin.id, is_unpinned ? pin.holder : own, is_unrestored(pin)});
        }
    }
    if (next == record_.list()) return false;
    auto written = record_.write(std::move(next), now);
    if (!written) return written;
    if (!*written) return true;
    for (const Entry& entry : deleted)
        context_.host.report(pin_event("PinDeleted", Severity::notice, entry));
    // A pin that was refused may fit now.
    for (const FeedPin& pin : context_.store.pins().pinned)
        backoff_.reset(pin.id);
    return true;
}

bool PinSender::is_unrestored(const Pin& pin) const {
    return std::ranges::any_of(context_.ledger.unrestored,
                               [&](const auto& one) { return pin.has_id(one.first); });
}

std::vector<FeedPin> PinSender::unsent() const {
    const FeedPins& store = context_.store.pins();
    std::set<const FeedPin*> sent;
    for (const Pin& pin : record_.list().pins) {
        if (record_.has_lost_part(pin)) continue;
        const LocalPin local = find_local(pin, store);
        sent.insert(local.copies.begin(), local.copies.end());
    }
    std::vector<FeedPin> pins;
    for (const FeedPin& pin : store.pinned) {
        if (!sent.contains(&pin) && context_.policy.sends(pin.topic) &&
            !context_.ledger.leftovers.pins.contains(pin.id))
            pins.push_back(pin);
    }
    return pins;
}

Due PinSender::choose(MonoTime now) {
    MonoTime due = never;
    std::vector<std::string> topics;
    for (const FeedPin& pin : unsent()) {
        topics.push_back(pin.topic);
        if (backoff_.due(pin.id) >= due) continue;
        due = backoff_.due(pin.id);
        chosen_ = pin;
    }
    context_.problems.keep_only("PinNotSent", topics);
    unsent_since_ = topics.empty() ? never : std::min(unsent_since_, now);
    if (due > now) return due;
    // The new place may be one of those that the record is emptying.
    if (!record_.list().spent.empty()) return never;
    return begin(now).map([now] { return now; });
}

std::string PinSender::objection(const Daemon::State& state, const PinList& others) const {
    const auto is_of_topic = [this](const Pin& pin) { return pin.entry.topic == chosen_.topic; };
    if (static_cast<std::size_t>(std::ranges::count_if(others.pins, is_of_topic)) >=
            most_pins_of_topic ||
        others.pins.size() >= most_pins) {
        return fmt::format(
            "the server keeps at most {} pins of a topic and {} of a member; unpin one",
            most_pins_of_topic,
            most_pins);
    }
    if (!is_topic_name(chosen_.topic))
        return fmt::format("its name is not UTF-8 of at most {} bytes", longest_topic_name);
    if (state.file.empty() || state.file.size() > largest_state)
        return fmt::format("it is empty, or larger than {}", format_size(largest_state));
    return context_.policy.objection(chosen_.topic, state.is_protected, state.is_confined);
}

Status PinSender::begin(MonoTime now) {
    auto state = context_.store.get_pin(chosen_);
    if (!state) {
        note_failure(state.error().text(), now);
        return {};
    }
    Entry entry = pin_entry(chosen_.topic, state->file, state->provenance);
    if (chosen_.stood)
        entry.stood = static_cast<std::uint64_t>(*chosen_.stood / std::chrono::seconds{1});
    // The upload replaces a copy that has lost a part.
    PinList next{{}, {entry}};
    for (const Pin& pin : record_.list().pins) {
        if (pin.entry.has_place_of(entry)) continue;
        if (find_local(pin, {{chosen_}, {}}).copies.empty()) {
            next.pins.push_back(pin);
        } else {
            next.spent.push_back(pin.entry);
        }
    }
    if (const std::string reason = objection(*state, next); !reason.empty()) {
        note_failure(reason, now);
        return {};
    }
    const auto claimed = record_.write(std::move(next), now);
    if (!claimed) return tl::unexpected(claimed.error());
    if (*claimed) {
        upload_.emplace(context_.policy.name, std::move(entry), std::move(state->file));
    } else {
        backoff_.fail(chosen_.id, now);
    }
    return {};
}

Status PinSender::advance(Upload& upload, MonoTime now) {
    if (upload.is_whole()) return commit(upload.entry(), now);
    up_.charge(upload.next_size(), now);
    Status status = upload.step(context_.stream, context_.host, now);
    if (status) return {};
    const Errc code = status.error().code;
    if (code != Errc::resource_limit && code != Errc::corrupt) return status;
    note_failure(status.error().text(), now);
    return {};
}

Status PinSender::commit(Entry entry, MonoTime now) {
    PinList next = record_.list();
    std::erase_if(next.spent, [&](const Entry& place) { return place.has_place_of(entry); });
    entry.number = record_.next_number();
    Pin& pin = next.pins.emplace_back(Pin{entry, chosen_.id, context_.ledger.incarnation});
    pin.is_unrestored = is_unrestored(pin);
    const auto written = record_.write(std::move(next), now);
    if (!written) return tl::unexpected(written.error());
    if (*written) {
        upload_.reset();
        backoff_.reset(chosen_.id);
        context_.host.report(pin_event("PinSent", Severity::info, entry));
    } else if (record_.is_known()) {
        // It was no conflict. The parts must not keep the space that heads need.
        note_failure("the stream is full", now);
    }
    return {};
}

void PinSender::note_failure(const std::string& reason, MonoTime now) {
    upload_.reset();
    context_.problems.raise(
        "PinNotSent", chosen_.topic, fmt::format("local version {}: {}", chosen_.number, reason));
    backoff_.fail(chosen_.id, now);
}

}  // namespace durability::fleet
