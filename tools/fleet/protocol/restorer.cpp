#include "fleet/protocol/restorer.hpp"

#include "fleet/protocol/unrestored_backups.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "model/fleet_names.hpp"

#include <algorithm>

namespace durability::fleet {

Status Restorer::watch_store() {
    std::vector<std::string> damaged;
    std::vector<std::string> in_memory;
    bool has_changed = false;
    for (const FeedTopic& local : context_.store.topics()) {
        const std::string& topic = local.topic;
        if (context_.store.is_reliable(topic) || !context_.policy.sends(topic)) continue;
        if (local.is_damaged) {
            damaged.push_back(topic);
            context_.problems.raise(
                "TopicDamaged", topic, format_advice("it is not sent; see '{ctl} verify'"));
        } else {
            in_memory.push_back(topic);
            context_.problems.raise(
                "NotOnDisk",
                topic,
                "it is not sent; run " + cited(ctl_command("keep", shown_name(topic))));
        }
        if (!context_.ledger.own.contains(topic)) continue;
        OwnTopic::Phase& phase = context_.ledger.own[topic].phase;
        has_changed = has_changed || phase != OwnTopic::Phase::unrestored;
        phase = OwnTopic::Phase::unrestored;
    }
    context_.problems.keep_only("TopicDamaged", damaged);
    context_.problems.keep_only("NotOnDisk", in_memory);
    std::erase_if(restored_while_damaged_, [&](const std::string& topic) {
        return std::ranges::find(damaged, topic) == damaged.end();
    });
    return has_changed ? context_.save() : Status{};
}

bool Restorer::is_wanted(const Entry& entry) const {
    if (!context_.policy.sends(entry.topic) || !awaits_restore(entry, context_.ledger) ||
        context_.ledger.leftovers.topics.contains(entry.topic) || awaits_domain(entry))
        return false;
    const FeedTopic* local = context_.store.find(entry.topic);
    if (local == nullptr) return true;
    return local->is_damaged ? !restored_while_damaged_.contains(entry.topic)
                             : local->storage == StorageKind::disk;
}

// Other robots may use domain 0. A local publisher shows that this robot's nodes do.
bool Restorer::awaits_domain(const Entry& entry) const {
    if (ownership_.head().domain.value_or(0) == 0 || context_.store.domain() != 0 ||
        context_.policy.has_domain)
        return false;
    const FeedTopic* local = context_.store.find(entry.topic);
    return context_.policy.sends(entry.topic) && awaits_restore(entry, context_.ledger) &&
           (local == nullptr || !local->has_local_writer);
}

void Restorer::check_domain() {
    const Head& head = ownership_.head();
    if (std::ranges::none_of(head.topics, [this](const Entry& one) { return awaits_domain(one); }))
        return context_.problems.clear("DomainDiffers", {});
    context_.problems.raise(
        "DomainDiffers",
        {},
        format_advice("the backup is of DDS domain {0}, so it is not restored into domain 0; run "
                      "'{env} ROS_DOMAIN_ID={0} {tools}durabilityctl setup', or name the nodes' "
                      "domain as 'domain' in fleet.yaml",
                      head.domain.value_or(0)));
}

Due Restorer::step(MonoTime now) {
    if (!ownership_.has_head()) return never;
    check_domain();
    Download* download = downloads_.current();
    if (download == nullptr) return choose(now);
    const Entry entry = download->entry();
    const Entry* listed = find_entry(ownership_.head().topics, entry.topic);
    if (listed == nullptr || *listed != entry || !is_wanted(entry)) {
        downloads_.end();
        return now;
    }
    if (now < context_.down.ready()) return context_.down.ready();
    context_.down.charge(download->next_size(), now);
    Status status = download->step(context_.stream, context_.host, now);
    if (!status && status.error().code == Errc::corrupt) {
        status = note_failure(entry, status.error(), now);
    } else if (status && download->is_whole()) {
        status = restore(entry, download->file(), now);
    }
    if (!status) return tl::unexpected(status.error());
    return now;
}

Due Restorer::choose(MonoTime now) {
    const Entry* smallest = nullptr;
    MonoTime due = never;
    for (const Entry& entry : ownership_.head().topics) {
        if (!is_wanted(entry)) continue;
        due = std::min(due, backoff_.due(entry.topic));
        if (backoff_.due(entry.topic) <= now &&
            (smallest == nullptr || entry.size < smallest->size))
            smallest = &entry;
    }
    if (smallest != nullptr) downloads_.begin(context_.policy.name, *smallest);
    return due;
}

// After `adopt`: whether the store has only what its publishers wrote before the other computer
// took the name. A new publisher with other values is newer than the stream.
Result<bool> Restorer::is_outdated(const std::string& topic) {
    const auto own = context_.ledger.own.find(topic);
    if (own == context_.ledger.own.end() || own->second.phase != OwnTopic::Phase::adopted)
        return false;
    if (context_.store.revision(topic) == own->second.revision) return true;
    return context_.store.get(topic).map([&own](const Daemon::State& state) {
        return !has_new_source(own->second.writers, state.writers);
    });
}

Status Restorer::restore(const Entry& entry, ByteView file, MonoTime now) {
    const auto outdated = is_outdated(entry.topic);
    if (!outdated) return note_failure(entry, outdated.error(), now);
    const auto outcome = context_.store.put(
        entry.topic,
        file,
        {*outdated ? PutMode::replace : PutMode::restore, fleet_origin(context_.policy.name)});
    if (!outcome) return note_failure(entry, outcome.error(), now);
    const bool is_kept = outcome->kind == PutOutcome::Kind::kept_local;
    if (auto pinned = is_kept ? pin_unrestored(context_, entry, file) : Status{}; !pinned)
        return note_failure(entry, pinned.error(), now);
    downloads_.end();
    context_.note_withheld(entry.topic, *outcome);
    Status noted = note(
        entry, is_kept ? OwnTopic::Phase::superseded : OwnTopic::Phase::synced, outcome->revision);
    context_.host.report(
        {is_kept ? "LocalStateKept" : "TopicRestored",
         Severity::notice,
         {{"topic", shown_name(entry.topic)}, {"bytes", std::to_string(entry.size)}}});
    return noted;
}

Status Restorer::note_failure(const Entry& entry, const Error& error, MonoTime now) {
    // A copy that cannot be read must not hold back a publisher's newer state for ever.
    constexpr unsigned most_attempts = 3;
    const FeedTopic* local = context_.store.find(entry.topic);
    downloads_.set_aside();
    context_.problems.raise("RestoreFailed", entry.topic, error.text());
    if (backoff_.fail(entry.topic, now) < most_attempts || error.code != Errc::corrupt ||
        local == nullptr || !local->has_local_writer)
        return {};
    return note(entry, OwnTopic::Phase::superseded, {});
}

// A publisher that had the stream's state already takes nothing over with its next update. Empty
// without a local publisher, and in doubt.
Writers Restorer::local_writers(const std::string& topic, Revision revision) {
    const FeedTopic* local = context_.store.find(topic);
    if (local == nullptr || !local->has_local_writer) return {};
    const auto state = context_.store.get(topic);
    return state && state->revision == revision ? state->writers : Writers{};
}

Status Restorer::note(const Entry& entry, OwnTopic::Phase phase, Revision revision) {
    backoff_.reset(entry.topic);
    context_.problems.clear("RestoreFailed", entry.topic);
    if (!context_.store.is_reliable(entry.topic)) {
        phase = OwnTopic::Phase::unrestored;
        restored_while_damaged_.insert(entry.topic);
    }
    context_.ledger.own[entry.topic] = {phase, revision, entry.sha256};
    if (phase == OwnTopic::Phase::synced)
        context_.ledger.own[entry.topic].writers = local_writers(entry.topic, revision);
    return context_.save();
}

}  // namespace durability::fleet
