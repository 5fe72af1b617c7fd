#include "fleet/protocol/context.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {

void Problems::raise(std::string_view event, const std::string& topic, const std::string& reason) {
    std::string& known = reasons_[{event, topic}];
    if (known == reason) return;
    known = reason;
    LinkEvent line{event, Severity::warning};
    if (!topic.empty()) line.fields.emplace_back("topic", shown_name(topic));
    line.fields.emplace_back("reason", reason);
    host_.report(line);
}

void Problems::clear(std::string_view event, const std::string& topic) {
    reasons_.erase({event, topic});
}

void Problems::keep_only(std::string_view event, const std::vector<std::string>& topics) {
    std::erase_if(reasons_, [&](const auto& problem) {
        const auto& [kind, topic] = problem.first;
        return kind == event && std::ranges::find(topics, topic) == topics.end();
    });
}

std::vector<std::string> Problems::texts() const {
    constexpr std::size_t most_listed = 20;
    std::vector<std::string> texts;
    for (const auto& [key, reason] : reasons_) {
        if (texts.size() == most_listed) break;
        const auto& [event, topic] = key;
        texts.push_back(fmt::format("{}{}{}: {}",
                                    event,
                                    topic.empty() ? "" : " ",
                                    printable(shown_name(topic)),
                                    reason.substr(0, 1'024)));
    }
    return texts;
}

const FeedTopic* LocalStore::find(const std::string& topic) const {
    const auto found = std::ranges::lower_bound(feed_.topics, topic, {}, &FeedTopic::topic);
    return found != feed_.topics.end() && found->topic == topic ? &*found : nullptr;
}

Revision LocalStore::revision(const std::string& topic) const {
    const FeedTopic* found = find(topic);
    return found == nullptr || found->revision.samples == 0 ? Revision{} : found->revision;
}

bool LocalStore::is_reliable(const std::string& topic) const {
    const FeedTopic* found = find(topic);
    return found == nullptr || (!found->is_damaged && found->storage == StorageKind::disk);
}

Result<Daemon::State> LocalStore::get(const std::string& topic) {
    auto state = daemon_.get(topic);
    if (!state) return state;
    if (auto same = refresh(); !same) return tl::unexpected(same.error());
    return state;
}

Result<Daemon::State> LocalStore::get_pin(const FeedPin& pin) {
    auto state = daemon_.get_version(pin.topic, pin.number);
    if (auto same = refresh(); !same) return tl::unexpected(same.error());
    if (std::ranges::count(pins().pinned, pin) == 0)
        return fail(Errc::not_found, "it is no longer pinned");
    return state;
}

Result<PutOutcome> LocalStore::put(const std::string& topic,
                                   ByteView file,
                                   const PutOptions& options) {
    return after_put(daemon_.put(topic, file, options));
}

Result<PutOutcome> LocalStore::put_live_part(const std::string& topic,
                                             ByteView file,
                                             const PutOptions& options,
                                             const PutOutcome& refusal) {
    return after_put(daemon_.put_live_part(topic, file, options, refusal));
}

Result<PutOutcome> LocalStore::after_put(Result<PutOutcome> outcome) {
    if (!outcome) return outcome;
    if (auto same = refresh(); !same) return tl::unexpected(same.error());
    if (outcome->revision.samples == 0) outcome->revision = {};
    return outcome;
}

Status LocalStore::refresh() {
    auto feed = daemon_.feed();
    if (!feed) return tl::unexpected(feed.error());
    if (feed->store != feed_.store) return fail(Errc::unavailable, "the daemon has a new store");
    feed_ = *std::move(feed);
    return {};
}

void Pacer::charge(std::size_t bytes, MonoTime now) {
    const std::uint64_t nanoseconds = bytes * std::uint64_t{1'000'000'000} / rate_;
    ready_ = std::max(ready_, now) + Duration(static_cast<Duration::rep>(nanoseconds));
}

MonoTime Backoff::due(const std::string& topic) const {
    const auto found = topics_.find(topic);
    return found == topics_.end() ? MonoTime{} : found->second.due;
}

unsigned Backoff::fail(const std::string& topic, MonoTime now) {
    constexpr unsigned most_doublings = 16;
    Attempts& attempts = topics_[topic];
    attempts.due =
        now +
        std::min<Duration>(longest_,
                           std::chrono::seconds{1U << std::min(attempts.failures, most_doublings)});
    return ++attempts.failures;
}

void Context::note_withheld(const std::string& topic, const PutOutcome& outcome) const {
    if (outcome.withheld.empty()) return;
    host.report({"TopicWithheld",
                 Severity::warning,
                 {{"topic", shown_name(topic)}, {"reason", outcome.withheld}}});
}

}  // namespace durability::fleet
