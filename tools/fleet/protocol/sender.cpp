#include "fleet/protocol/sender.hpp"

#include "fleet/protocol/versions.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {

Due Sender::step(MonoTime now) {
    if (ownership_.is_displaced()) upload_.reset();
    if (!ownership_.is_owner()) return never;
    // A head that was read anew may lack the claim, or have the commit already.
    const std::vector<Entry>& spent = ownership_.head().spent;
    const auto is_claim = [this](const Entry& place) { return place.has_place_of(*upload()); };
    if (upload_ && std::ranges::none_of(spent, is_claim)) upload_.reset();

    Status status;
    if (upload_) {
        if (upload_->next_size() > 0 && now < up_.ready()) return up_.ready();
        status = advance(*upload_, now);
    } else if (round_.empty()) {
        return plan_round(now);
    } else {
        const std::string topic = std::move(round_.back());
        round_.pop_back();
        if (is_unsent(topic)) status = begin(topic, now);
    }
    if (!status) return tl::unexpected(status.error());
    return now;
}

std::uint64_t Sender::unsent_seconds(MonoTime now, std::string_view except) const {
    MonoTime oldest = now;
    for (const auto& [topic, change] : unsent_) {
        if (topic != except) oldest = std::min(oldest, change.noticed);
    }
    return static_cast<std::uint64_t>(
        std::chrono::floor<std::chrono::seconds>(now - oldest).count());
}

bool Sender::is_unsent(const std::string& topic) const {
    if (!context_.policy.sends(topic) || !context_.store.is_reliable(topic) ||
        context_.ledger.leftovers.topics.contains(topic) || unrestored_.holds_back(topic))
        return false;
    const Revision revision = context_.store.revision(topic);
    const Entry* entry = find_entry(ownership_.head().topics, topic);
    if (entry == nullptr) return revision.samples > 0;
    // A topic that has only other daemons' samples left was not purged, so its backup stays.
    if (revision.samples == 0 && context_.store.find(topic) != nullptr) return false;
    if (awaits_restore(*entry, context_.ledger)) return false;
    const auto own = context_.ledger.own.find(topic);
    return own == context_.ledger.own.end() || upkeep_.has_lost_part(*entry) ||
           own->second.phase != OwnTopic::Phase::synced || own->second.revision != revision ||
           own->second.sha256 != entry->sha256;
}

MonoTime Sender::plan_round(MonoTime now) {
    std::map<std::string, std::uint64_t> sizes;
    for (const Entry& entry : ownership_.head().topics) {
        if (is_unsent(entry.topic)) sizes[entry.topic] = 0;
    }
    for (const FeedTopic& local : context_.store.topics()) {
        if (is_unsent(local.topic)) sizes[local.topic] = local.payload_bytes;
    }
    std::erase_if(unsent_, [&](const auto& known) { return !sizes.contains(known.first); });
    std::erase_if(not_before_, [now](const auto& known) { return known.second <= now; });

    MonoTime due = never;
    std::vector<std::string> unsent;
    for (const auto& [topic, size] : sizes) {
        unsent.push_back(topic);
        unsent_.try_emplace(topic, Change{now, last_round_});
        const auto limit = not_before_.find(topic);
        const MonoTime ready =
            std::max(backoff_.due(topic), limit == not_before_.end() ? now : limit->second);
        if (ready <= now) round_.push_back(topic);
        due = std::min(due, ready);
    }
    last_round_ = now;
    context_.problems.keep_only("SendFailed", unsent);
    context_.problems.keep_only("TopicNotSent", unsent);
    std::ranges::stable_sort(
        round_, std::greater{}, [&sizes](const std::string& topic) { return sizes[topic]; });
    return due;
}

std::string Sender::objection(const std::string& topic, const Daemon::State& state) const {
    const std::vector<Entry>& topics = ownership_.head().topics;
    if (!is_topic_name(topic))
        return fmt::format("its name is not UTF-8 of at most {} bytes", longest_topic_name);
    if (state.file.size() > largest_state)
        return fmt::format("it is larger than {}", format_size(largest_state));
    if (topics.size() >= most_topics && find_entry(topics, topic) == nullptr)
        return fmt::format("{} topics are sent already; narrow 'send'", most_topics);
    return context_.policy.objection(topic, state.is_protected, state.is_confined);
}

Status Sender::begin(const std::string& topic, MonoTime now) {
    not_before_[topic] = after(now, context_.policy.every);
    auto state = context_.store.get(topic);
    if (!state) {
        note_failure(topic, state.error(), now);
        return {};
    }
    if (!is_unsent(topic)) return {};
    revision_ = state->file.empty() ? Revision{} : state->revision;
    const auto own = context_.ledger.own.find(topic);
    succession_ = follow_writers(own == context_.ledger.own.end() ? Writers{} : own->second.writers,
                                 state->writers);
    if (state->file.empty()) return commit(topic, nullptr, now);
    if (const std::string reason = objection(topic, *state); !reason.empty()) {
        context_.problems.raise("TopicNotSent", topic, reason);
        backoff_.fail(topic, now);
        return {};
    }
    const std::string sha256 = sha256_hex(state->file);
    const Entry* current = find_entry(ownership_.head().topics, topic);
    if (current != nullptr && current->sha256 == sha256 && !upkeep_.has_lost_part(*current))
        return note_synced(topic, sha256);
    const auto slot = upkeep_.free_slot(topic, now);
    if (!slot) {
        note_failure(topic, {Errc::unavailable, 0, "too many uploads were interrupted"}, now);
        return {};
    }
    Entry entry{topic, context_.ledger.incarnation, *slot, state->file.size(), sha256};
    entry.provenance = state->provenance;
    entry.since = since_of(entry, now);
    const auto claimed = ownership_.claim(entry, needs_space_, now);
    if (!claimed) return tl::unexpected(claimed.error());
    if (*claimed) {
        needs_space_ = false;
        upload_.emplace(context_.policy.name, std::move(entry), std::move(state->file));
    } else {
        backoff_.fail(topic, now);
    }
    return {};
}

Status Sender::advance(Upload& upload, MonoTime now) {
    const Entry entry = upload.entry();
    if (upload.is_whole()) return commit(entry.topic, &entry, now);
    up_.charge(upload.next_size(), now);
    Status status = upload.step(context_.stream, context_.host, now);
    if (status) return {};
    const Errc code = status.error().code;
    if (code != Errc::resource_limit && code != Errc::corrupt) return status;
    // A robot's version may be the only copy of its map, so only those of the site make way.
    needs_space_ = code == Errc::resource_limit && context_.policy.name == site_name;
    note_failure(entry.topic, status.error(), now);
    upload_.reset();
    return {};
}

// Whether the stream's state of the topic becomes a version. `successor` is null for a delete.
bool Sender::keeps_version(const std::string& topic, const Entry* successor) const {
    const Entry* old = find_entry(ownership_.head().topics, topic);
    if (old == nullptr || upkeep_.has_lost_part(*old)) return false;
    if (successor != nullptr && successor->provenance.has_content_of(old->provenance)) return false;
    if (context_.policy.name == site_name) return true;
    if (successor != nullptr) return succession_.is_takeover;
    // A purge deletes only a state that this store has had.
    const auto own = context_.ledger.own.find(topic);
    return own != context_.ledger.own.end() && own->second.phase == OwnTopic::Phase::superseded;
}

std::uint64_t Sender::since_of(const Entry& next, MonoTime now) const {
    const Entry* old = find_entry(ownership_.head().topics, next.topic);
    if (old != nullptr && !keeps_version(next.topic, &next)) return old->since;
    const auto change = unsent_.find(next.topic);
    const auto after = change == unsent_.end() ? std::nullopt : change->second.after;
    return estimate_since(
        next.provenance.published, old, after ? std::optional(now - *after) : std::nullopt);
}

Status Sender::commit(const std::string& topic, const Entry* entry, MonoTime now) {
    const auto committed = ownership_.commit(
        topic, entry, keeps_version(topic, entry), unsent_seconds(now, topic), now);
    if (!committed) return tl::unexpected(committed.error());
    // After a conflict the head is read again, and the upload is committed if it is still claimed.
    if (!*committed && !ownership_.is_owner()) return {};
    upload_.reset();
    if (!*committed) {
        backoff_.fail(topic, now);
        return {};
    }
    Status noted = note_synced(topic, entry == nullptr ? "" : entry->sha256);
    LinkEvent event{"TopicDeleted", Severity::notice, {{"topic", shown_name(topic)}}};
    if (entry != nullptr) {
        event.name = "TopicSent";
        event.severity = Severity::info;
        event.fields.emplace_back("bytes", std::to_string(entry->size));
    }
    context_.host.report(event);
    return noted;
}

Status Sender::note_synced(const std::string& topic, const std::string& sha256) {
    backoff_.reset(topic);
    unsent_.erase(topic);
    context_.problems.clear("SendFailed", topic);
    context_.problems.clear("TopicNotSent", topic);
    auto& own = context_.ledger.own;
    // Deleted topics are remembered in case the stream returns to a backup, but not without bound.
    if (own.size() > 2 * most_topics)
        std::erase_if(own, [](const auto& known) { return known.second.sha256.empty(); });
    own[topic] = {
        OwnTopic::Phase::synced, revision_, sha256, sha256.empty() ? Writers{} : succession_.known};
    return context_.save();
}

void Sender::note_failure(const std::string& topic, const Error& error, MonoTime now) {
    context_.problems.raise("SendFailed", topic, error.text());
    backoff_.fail(topic, now);
}

}  // namespace durability::fleet
