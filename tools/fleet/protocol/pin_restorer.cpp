#include "fleet/protocol/pin_restorer.hpp"

#include "model/fleet_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {

bool PinRestorer::is_wanted(const Pin& pin) const {
    if (!context_.policy.sends(pin.entry.topic)) return false;
    const LocalPin local = find_local(pin, context_.store.pins());
    return local.copies.empty() &&
           (!local.is_unpinned || pin.holder != context_.ledger.incarnation);
}

Due PinRestorer::step(MonoTime now) {
    if (!record_.is_known()) return never;
    Download* const download = downloads_.current();
    if (download == nullptr) return choose(now);
    const std::vector<Pin>& pins = record_.list().pins;
    const auto pin = std::ranges::find(pins, download->entry(), &Pin::entry);
    if (pin == pins.end() || !is_wanted(*pin)) {
        downloads_.end();
        return now;
    }
    if (now < context_.down.ready()) return context_.down.ready();
    context_.down.charge(download->next_size(), now);
    if (const Status done = download->step(context_.stream, context_.host, now); !done) {
        if (done.error().code != Errc::corrupt) return tl::unexpected(done.error());
        note_failure(*pin, done.error().text(), now);
    } else if (download->is_whole()) {
        restore(*pin, download->file(), now);
    }
    return now;
}

// Oldest first, so that the store numbers them in their order.
MonoTime PinRestorer::choose(MonoTime now) {
    const Pin* first = nullptr;
    MonoTime due = never;
    std::vector<std::string> topics;
    for (const Pin& pin : record_.list().pins) {
        if (!is_wanted(pin)) continue;
        topics.push_back(pin.entry.topic);
        MonoTime ready = backoff_.due(pin.id);
        if (ready != MonoTime{}) ready = std::max(ready, refusals_.due(pin.entry.topic));
        due = std::min(due, ready);
        if (first == nullptr && ready <= now) first = &pin;
    }
    context_.problems.keep_only("PinNotRestored", topics);
    if (first != nullptr) downloads_.begin(context_.policy.name, first->entry);
    return due;
}

void PinRestorer::restore(const Pin& pin, ByteView file, MonoTime now) {
    const std::string& topic = pin.entry.topic;
    PutOptions options{PutMode::pin, fleet_origin(context_.policy.name)};
    if (pin.entry.stood)
        options.stood = std::chrono::seconds{std::min<std::uint64_t>(*pin.entry.stood, UINT32_MAX)};
    const auto outcome = context_.store.put(topic, file, options);
    if (!outcome) {
        if (outcome.error().code == Errc::resource_limit) refusals_.fail(topic, now);
        return note_failure(pin, outcome.error().text(), now);
    }
    if (is_wanted(pin)) return note_failure(pin, "its file has other values than listed", now);
    downloads_.end();
    backoff_.reset(pin.id);
    refusals_.reset(topic);
    context_.host.report(pin_event("PinRestored", Severity::notice, pin.entry));
}

void PinRestorer::note_failure(const Pin& pin, const std::string& reason, MonoTime now) {
    downloads_.set_aside();
    context_.problems.raise(
        "PinNotRestored", pin.entry.topic, fmt::format("version {}: {}", pin.entry.number, reason));
    backoff_.fail(pin.id, now);
}

}  // namespace durability::fleet
