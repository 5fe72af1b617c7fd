#include "fleet/protocol/leftover_remover.hpp"

#include "base/text.hpp"
#include "model/fleet_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {

Leftovers find_leftovers(const Ledger& former, const Feed& feed, const Policy& policy) {
    // A name that never reached the server, such as a mistyped one, has left nothing of its own.
    if (former.count == 0 && former.own.empty()) return former.leftovers;
    Leftovers leftovers{former.name};
    for (const FeedTopic& local : feed.topics) {
        if (local.revision.samples == 0 || !policy.sends(local.topic) ||
            former.received.contains(local.topic))
            continue;
        const auto own = former.own.find(local.topic);
        leftovers.topics[local.topic].is_unsent = own == former.own.end() ||
                                                  own->second.phase != OwnTopic::Phase::synced ||
                                                  own->second.revision != local.revision;
    }
    const FeedPins& pins = feed.pins;
    for (const FeedPin& pin : pins.pinned)
        leftovers.pins.insert(pin.id);
    return leftovers;
}

Due LeftoverRemover::step(MonoTime now) {
    Leftovers& leftovers = context_.ledger.leftovers;
    if (leftovers.topics.empty() && leftovers.pins.empty()) return never;
    const Leftovers before = leftovers;
    release_pins();
    MonoTime due = never;
    for (const auto& [topic, unchanged] : before.topics) {
        if (now >= backoff_.due(topic)) {
            const auto is_removed = remove(topic, leftovers.topics.at(topic));
            if (is_removed.value_or(false)) {
                leftovers.topics.erase(topic);
                context_.problems.clear("LeftoverState", topic);
                continue;
            }
            backoff_.fail(topic, now);
            context_.problems.raise(
                "LeftoverState",
                topic,
                fmt::format("it has a state from when this computer was {}, so it is neither "
                            "restored nor sent; {}",
                            printable(leftovers.name),
                            is_removed ? "stop its publisher" : is_removed.error().text()));
        }
        due = std::min(due, backoff_.due(topic));
    }
    return (leftovers == before ? Status{} : context_.save()).map([due] { return due; });
}

// A pin is the present member's if the server has it under this name, or if an operator unpins
// and pins it again.
void LeftoverRemover::release_pins() {
    const FeedPins& pins = context_.store.pins();
    std::erase_if(context_.ledger.leftovers.pins, [&](const std::string& id) {
        const auto has_id = [&id](const Pin& pin) { return pin.has_id(id); };
        return std::ranges::count(pins.unpinned, id) > 0 ||
               (record_.is_known() && std::ranges::any_of(record_.list().pins, has_id));
    });
}

Result<bool> LeftoverRemover::remove(const std::string& topic, LeftoverTopic& leftover) {
    const auto state = context_.store.get(topic);
    if (!state) return tl::unexpected(state.error());
    if (leftover.writers.empty()) leftover.writers = state->writers;
    if (state->file.empty() || has_new_source(leftover.writers, state->writers)) return true;
    const std::string origin = fleet_origin(context_.policy.name);
    if (leftover.is_unsent) {
        // This is the only copy, and not every topic keeps versions. A refused pin is still no
        // reason to serve another robot's state.
        context_.ledger.leftovers.pins.insert(pin_id(topic, state->provenance.content));
        if (auto saved = context_.save(); !saved) return tl::unexpected(saved.error());
        std::ignore = context_.store.put(topic, state->file, {PutMode::pin, origin});
        leftover.is_unsent = false;
    }
    const auto outcome = context_.store.put(topic, {}, {PutMode::replace, origin});
    if (!outcome) return tl::unexpected(outcome.error());
    if (context_.store.revision(topic).samples > 0) return false;
    context_.host.report(
        {"LeftoverRemoved",
         Severity::notice,
         {{"topic", shown_name(topic)}, {"name", context_.ledger.leftovers.name}}});
    return true;
}

}  // namespace durability::fleet
