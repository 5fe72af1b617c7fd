#include "fleet/protocol/receiver.hpp"

#include "base/quoting.hpp"
#include "model/fleet_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::fleet {
namespace {

// Robots learn of a new state together. Each waits at random, at most 100 ms for each MiB.
constexpr std::uint64_t spread_nanoseconds_per_byte = 100;

// While a live publisher holds another value than the site has, the put is one to repeat.
Result<PutOutcome> put_from_site(LocalStore& store, const std::string& topic, ByteView file) {
    const PutOptions options{PutMode::replace, fleet_origin(site_name)};
    auto outcome = store.put(topic, file, options);
    if (outcome && outcome->kind == PutOutcome::Kind::kept_local && !file.empty())
        outcome = store.put_live_part(topic, file, options, *outcome);
    if (!outcome || outcome->kind != PutOutcome::Kind::kept_local) return outcome;
    return fail(Errc::in_use,
                fmt::format("it waits until the local publisher has ended: {}",
                            fmt::join(outcome->publishers, ", ")));
}

std::string cited_purge(const std::string& topic) {
    return cited(ctl_command("purge", shown_name(topic)));
}

}  // namespace

void Receiver::watch_store() {
    std::vector<std::string> published;
    for (const FeedTopic& local : context_.store.topics()) {
        if (!local.has_local_writer || !context_.policy.receives(local.topic)) continue;
        // On one network the daemon also hears the site's publisher, whose state the site then
        // sends.
        const auto received = context_.ledger.received.find(local.topic);
        if (received != context_.ledger.received.end() &&
            received->second.revision == local.revision)
            continue;
        published.push_back(local.topic);
        context_.problems.raise("LocalPublisher",
                                local.topic,
                                "readers here get a publisher's value that the site has not sent; "
                                "unless it is the site's publisher, stop it and run " +
                                    cited_purge(local.topic) +
                                    ", or take the topic out of 'receive'");
    }
    context_.problems.keep_only("LocalPublisher", published);
}

// A state is put once, so that it never displaces what a local publisher wrote later. Only a topic
// that has lost all its samples gets it again.
bool Receiver::is_wanted(const Entry& entry) const {
    if (!context_.policy.receives(entry.topic)) return false;
    const auto known = context_.ledger.received.find(entry.topic);
    if (known == context_.ledger.received.end() || known->second.sha256 != entry.sha256)
        return true;
    return known->second.revision.samples > 0 && context_.store.revision(entry.topic).samples == 0;
}

Due Receiver::step(MonoTime now) {
    const Head* head = site_.head();
    if (head == nullptr) return never;
    if (auto saved = follow_lineage(*head); !saved) return tl::unexpected(saved.error());
    if (auto saved = check_local_changes(*head); !saved) return tl::unexpected(saved.error());
    if (auto saved = merge_heard_state(*head); !saved) return tl::unexpected(saved.error());
    if (Download* download = downloads_.current()) {
        const Entry* entry = find_entry(head->topics, download->entry().topic);
        if (entry != nullptr && *entry == download->entry()) return advance(*download, *head, now);
        downloads_.end();
    }
    const Due deletes = delete_absent(*head, now);
    if (!deletes) return tl::unexpected(deletes.error());
    return std::min(*deletes, choose(*head, now));
}

Status Receiver::follow_lineage(const Head& head) {
    bool has_changed = false;
    for (auto& [topic, received] : context_.ledger.received) {
        if (received.lineage == head.lineage || find_entry(head.topics, topic) == nullptr) continue;
        received.lineage = head.lineage;
        has_changed = true;
    }
    return has_changed ? context_.save() : Status{};
}

// An import or a rollback on this computer has no local publisher, and may have the site's values.
Status Receiver::check_local_changes(const Head& head) {
    std::vector<std::string> changed;
    for (auto& [topic, received] : context_.ledger.received) {
        const Revision revision = context_.store.revision(topic);
        if (revision == received.revision || revision.samples == 0 ||
            context_.store.find(topic)->has_local_writer)
            continue;
        const Entry* entry = find_entry(head.topics, topic);
        if (entry == nullptr || entry->sha256 != received.sha256 ||
            !context_.policy.receives(topic))
            continue;
        if (differing_[topic] != revision) {
            const auto state = context_.store.get(topic);
            if (!state) continue;
            if (state->provenance.has_content_of(entry->provenance)) {
                received.revision = state->revision;
                return context_.save();
            }
            differing_[topic] = revision;
        }
        changed.push_back(topic);
        context_.problems.raise("LocalChange",
                                topic,
                                "it was changed on this computer; " + cited_purge(topic) +
                                    " brings the site's state back");
    }
    context_.problems.keep_only("LocalChange", changed);
    return {};
}

// The daemon may discover the site's publisher only after the delivery of its state. A put of what
// it has heard leaves one copy, for all readers. One comparison for each delivery bounds the cost.
Status Receiver::merge_heard_state(const Head& head) {
    for (auto& [topic, received] : context_.ledger.received) {
        const Revision revision = context_.store.revision(topic);
        if (revision == received.revision || revision.samples != received.revision.samples ||
            compared_after_[topic] == received.revision)
            continue;
        const FeedTopic* local = context_.store.find(topic);
        const Entry* entry = find_entry(head.topics, topic);
        if (local == nullptr || !local->has_local_writer || entry == nullptr ||
            entry->sha256 != received.sha256 || !context_.policy.receives(topic))
            continue;
        const auto state = context_.store.get(topic);
        if (!state) continue;
        compared_after_[topic] = received.revision;
        if (!state->provenance.has_content_of(entry->provenance)) continue;
        const auto outcome = put_from_site(context_.store, topic, state->file);
        if (!outcome) continue;
        received.revision = outcome->revision;
        context_.problems.clear("LocalPublisher", topic);
        return context_.save();
    }
    return {};
}

Due Receiver::delete_absent(const Head& head, MonoTime now) {
    MonoTime due = never;
    for (const auto& [name, received] : context_.ledger.received) {
        if (received.lineage != head.lineage || find_entry(head.topics, name) != nullptr ||
            !context_.policy.receives(name))
            continue;
        due = std::min(due, backoff_.due(name));
        if (now < backoff_.due(name)) continue;
        const std::string topic = name;  // outlives the ledger's row
        if (const auto outcome = put_from_site(context_.store, topic, {}); !outcome) {
            note_failure(topic, outcome.error(), now);
            return now;
        }
        context_.ledger.received.erase(topic);
        context_.problems.clear("ReceiveFailed", topic);
        if (auto saved = context_.save(); !saved) return tl::unexpected(saved.error());
        context_.host.report({"TopicDeleted", Severity::notice, {{"topic", shown_name(topic)}}});
        return now;
    }
    return due;
}

MonoTime Receiver::choose(const Head& head, MonoTime now) {
    const Entry* smallest = nullptr;
    MonoTime due = never;
    std::vector<std::string> wanted;
    for (const Entry& entry : head.topics) {
        if (!is_wanted(entry)) continue;
        wanted.push_back(entry.topic);
        due = std::min(due, backoff_.due(entry.topic));
        if (backoff_.due(entry.topic) <= now &&
            (smallest == nullptr || entry.size < smallest->size))
            smallest = &entry;
    }
    for (const auto& [topic, received] : context_.ledger.received)
        wanted.push_back(topic);
    context_.problems.keep_only("ReceiveFailed", wanted);
    if (smallest == nullptr) return due;
    downloads_.begin(site_name, *smallest);
    const auto delay = context_.host.random() % (smallest->size * spread_nanoseconds_per_byte);
    start_ = now + Duration(static_cast<Duration::rep>(delay));
    return start_;
}

Due Receiver::advance(Download& download, const Head& head, MonoTime now) {
    const MonoTime ready = std::max(start_, context_.down.ready());
    if (now < ready) return ready;
    const Entry entry = download.entry();
    context_.down.charge(download.next_size(), now);
    if (const Status status = download.step(context_.stream, context_.host, now); !status) {
        if (status.error().code != Errc::corrupt) return tl::unexpected(status.error());
        // Most often the site has replaced the state meanwhile, or a replica lags.
        site_.read_again();
        if (backoff_.fail(entry.topic, now) > 1)
            context_.problems.raise("ReceiveFailed", entry.topic, status.error().text());
        downloads_.set_aside();
        return now;
    }
    if (!download.is_whole()) return now;
    const auto outcome = put_from_site(context_.store, entry.topic, download.file());
    if (!outcome) {
        downloads_.set_aside();
        note_failure(entry.topic, outcome.error(), now);
        return now;
    }
    downloads_.end();
    backoff_.reset(entry.topic);
    context_.problems.clear("ReceiveFailed", entry.topic);
    context_.note_withheld(entry.topic, *outcome);
    context_.ledger.received[entry.topic] = {head.lineage, entry.sha256, outcome->revision};
    if (auto saved = context_.save(); !saved) return tl::unexpected(saved.error());
    context_.host.report(
        {"TopicReceived",
         Severity::info,
         {{"topic", shown_name(entry.topic)}, {"bytes", std::to_string(entry.size)}}});
    return now;
}

void Receiver::note_failure(const std::string& topic, const Error& error, MonoTime now) {
    context_.problems.raise("ReceiveFailed", topic, error.text());
    backoff_.fail(topic, now);
}

}  // namespace durability::fleet
