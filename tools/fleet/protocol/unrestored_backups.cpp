#include "fleet/protocol/unrestored_backups.hpp"

#include "base/quoting.hpp"
#include "model/fleet_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {
namespace {

// After `adopt` the operator has decided. A publisher that was sent before only continues.
bool is_accounted_for(const Ledger& ledger, const Entry& entry, const Daemon::State& local) {
    if (local.provenance.has_content_of(entry.provenance)) return true;
    const auto own = ledger.own.find(entry.topic);
    if (own == ledger.own.end()) return false;
    const Writers& sent = own->second.writers;
    return own->second.phase == OwnTopic::Phase::adopted ||
           (!sent.empty() && !has_new_source(sent, local.writers));
}

}  // namespace

Status pin_unrestored(Context& context, const Entry& entry, ByteView file) {
    const auto local = context.store.get(entry.topic);
    if (!local) return tl::unexpected(local.error());
    if (is_accounted_for(context.ledger, entry, *local)) return {};
    const std::vector<FeedPin> before = context.store.pins().pinned;
    const auto outcome =
        context.store.put(entry.topic, file, {PutMode::pin, fleet_origin(context.policy.name)});
    if (!outcome) {
        return fail(outcome.error().code,
                    "a local publisher's value stays, and is not sent until the backup is a pin: " +
                        outcome.error().text());
    }
    // The head of an earlier release may have no digest, or another one than the store computes.
    std::string id = pin_id(entry.topic, entry.provenance.content);
    for (const FeedPin& pin : context.store.pins().pinned) {
        if (pin.topic == entry.topic && std::ranges::count(before, pin) == 0) id = pin.id;
    }
    context.ledger.leftovers.pins.erase(id);
    context.ledger.unrestored[id] = entry.topic;
    return {};
}

const Pin* UnrestoredBackups::on_server(const std::string& id) const {
    const std::vector<Pin>& pins = record_.list().pins;
    const auto found = std::ranges::find_if(pins, [&](const Pin& pin) { return pin.has_id(id); });
    return found == pins.end() ? nullptr : &*found;
}

const FeedPin* UnrestoredBackups::in_store(const std::string& id) const {
    const FeedPins& pins = context_.store.pins();
    if (const Pin* const pin = on_server(id)) {
        const LocalPin local = find_local(*pin, pins);
        return local.copies.empty() ? nullptr : local.copies.front();
    }
    const auto found = std::ranges::find(pins.pinned, id, &FeedPin::id);
    return found == pins.pinned.end() ? nullptr : &*found;
}

// An unpin reaches the server through the PinSender.
bool UnrestoredBackups::is_decided(const std::string& id, const std::string& topic) const {
    const Pin* const pin = on_server(id);
    if (pin == nullptr && in_store(id) == nullptr) return true;
    const Entry* const current = find_entry(ownership_.head().topics, topic);
    const auto own = context_.ledger.own.find(topic);
    if (current == nullptr || own == context_.ledger.own.end() ||
        own->second.phase != OwnTopic::Phase::synced || own->second.sha256 != current->sha256)
        return false;
    const std::string served = pin_id(topic, current->provenance.content);
    return served == id || (pin != nullptr && pin->has_id(served));
}

Status UnrestoredBackups::step() {
    if (!record_.is_known()) return {};
    auto& unrestored = context_.ledger.unrestored;
    const auto before = unrestored;
    // A new card takes over what was left undecided.
    for (const Pin& pin : record_.list().pins) {
        if (pin.is_unrestored && pin.holder != context_.ledger.incarnation)
            unrestored.try_emplace(pin.id, pin.entry.topic);
    }
    std::erase_if(unrestored,
                  [this](const auto& one) { return is_decided(one.first, one.second); });
    report();
    return unrestored == before ? Status{} : context_.save();
}

void UnrestoredBackups::report() {
    std::map<std::string, std::uint64_t> oldest;  // by topic: the version's number in the store
    for (const auto& [id, topic] : context_.ledger.unrestored) {
        const FeedPin* const pin = in_store(id);
        if (pin == nullptr) continue;  // the PinRestorer fetches it, or reports why not
        std::uint64_t& number = oldest.try_emplace(topic, pin->number).first->second;
        number = std::min(number, pin->number);
    }
    std::vector<std::string> topics;
    for (const auto& [topic, number] : oldest) {
        topics.push_back(topic);
        const std::string operands = fmt::format(" {}", number);
        context_.problems.raise(
            "BackupNotRestored",
            topic,
            fmt::format("a publisher's value was here first, so the backup is the pinned version "
                        "{}; to serve it, stop the publisher and run {}; to give it up, run {}",
                        number,
                        cited(ctl_command("rollback", shown_name(topic)) + operands),
                        cited(ctl_command("unpin", shown_name(topic)) + operands)));
    }
    context_.problems.keep_only("BackupNotRestored", topics);
}

bool UnrestoredBackups::holds_back(const std::string& topic) const {
    const auto own = context_.ledger.own.find(topic);
    if (own == context_.ledger.own.end() || own->second.phase != OwnTopic::Phase::superseded)
        return false;
    return std::ranges::any_of(context_.ledger.unrestored, [&](const auto& one) {
        return one.second == topic && on_server(one.first) == nullptr;
    });
}

}  // namespace durability::fleet
