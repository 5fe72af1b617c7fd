#include "fleet/protocol/sender.hpp"

#include "fleet/protocol/versions.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {
namespace {

std::size_t next_size(const std::optional<Upload>& upload) {
    return upload ? upload->next_size() : 0;
}

const Entry* entry_of(const std::optional<Upload>& upload) {
    return upload ? &upload->entry() : nullptr;
}

}  // namespace

Due Sender::step(MonoTime now) {
    if (ownership_.is_displaced()) batch_.clear();
    if (!ownership_.is_owner()) return never;
    // A head that was read anew may lack a claim, or have the commit already.
    std::erase_if(batch_, [&spent = ownership_.head().spent](const Outgoing& state) {
        return std::ranges::none_of(spent, [&](const Entry& place) {
            return state.upload && place.has_place_of(state.upload->entry());
        });
    });

    Status status;
    const auto unfinished = std::ranges::find_if(
        batch_, [](const Outgoing& state) { return state.upload && !state.upload->is_whole(); });
    if (unfinished != batch_.end()) {
        if (next_size(unfinished->upload) > 0 && now < up_.ready()) return up_.ready();
        status = advance(unfinished, now);
    } else if (!batch_.empty()) {
        status = commit(now);
    } else if (round_.empty()) {
        return plan_round(now);
    } else {
        status = begin_batch(now);
    }
    if (!status) return tl::unexpected(status.error());
    return now;
}

bool Sender::is_uploading(const Entry& place) const {
    return std::ranges::any_of(batch_, [&](const Outgoing& state) {
        return state.upload && state.upload->entry().has_place_of(place);
    });
}

std::uint64_t Sender::unsent_seconds(MonoTime now, std::span<const StateChange> committed) const {
    MonoTime oldest = now;
    for (const auto& [topic, change] : unsent_) {
        if (std::ranges::count(committed, topic, &StateChange::topic) == 0)
            oldest = std::min(oldest, change.noticed);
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

// A batch takes no longer than one part. A topic that has failed goes alone, so that it holds up no
// other, and so does one that may exceed the count of topics.
bool Sender::fits_batch(const std::string& topic) const {
    if (batch_.empty()) return true;
    const FeedTopic* const local = context_.store.find(topic);
    if (local == nullptr || local->revision.samples == 0 || !batch_.front().upload ||
        backoff_.has_failed(topic) || backoff_.has_failed(batch_.front().topic) ||
        ownership_.head().topics.size() + batch_.size() >= most_topics)
        return false;
    std::uint64_t size = local->payload_bytes;
    for (const Outgoing& state : batch_)
        size += state.upload ? state.upload->entry().size : 0;
    return size <= part_size;
}

Status Sender::begin_batch(MonoTime now) {
    while (!round_.empty() && fits_batch(round_.back())) {
        const std::string topic = std::move(round_.back());
        round_.pop_back();
        if (!is_unsent(topic)) continue;
        if (auto added = add_to_batch(topic, now); !added) return added;
    }
    if (batch_.empty()) return {};
    if (!batch_.front().upload) return commit(now);
    std::vector<Entry> places;
    for (const Outgoing& state : batch_) {
        if (state.upload) places.push_back(state.upload->entry());
    }
    const auto claimed = ownership_.claim(places, needs_space_, now);
    if (!claimed) {
        batch_.clear();
        return tl::unexpected(claimed.error());
    }
    if (*claimed) {
        needs_space_ = false;
    } else {
        give_up_batch(now);
    }
    return {};
}

Status Sender::add_to_batch(const std::string& topic, MonoTime now) {
    not_before_[topic] = after(now, context_.policy.every);
    auto state = context_.store.get(topic);
    if (!state) {
        note_failure(topic, state.error(), now);
        return {};
    }
    if (!is_unsent(topic)) return {};
    const auto own = context_.ledger.own.find(topic);
    Outgoing outgoing{
        topic,
        state->file.empty() ? Revision{} : state->revision,
        follow_writers(own == context_.ledger.own.end() ? Writers{} : own->second.writers,
                       state->writers)};
    if (state->file.empty()) {
        // A delete needs no claim, and goes alone, at the latest in the next round.
        if (batch_.empty()) batch_.push_back(std::move(outgoing));
        return {};
    }
    if (const std::string reason = objection(topic, *state); !reason.empty()) {
        context_.problems.raise("TopicNotSent", topic, reason);
        backoff_.fail(topic, now);
        return {};
    }
    const std::string sha256 = sha256_hex(state->file);
    const Entry* current = find_entry(ownership_.head().topics, topic);
    if (current != nullptr && current->sha256 == sha256 && !upkeep_.has_lost_part(*current)) {
        note_synced(outgoing, sha256);
        Status saved = context_.save();
        if (!saved) batch_.clear();
        return saved;
    }
    const auto slot = upkeep_.free_slot(topic, now);
    if (!slot) {
        note_failure(topic, {Errc::unavailable, 0, "too many uploads were interrupted"}, now);
        return {};
    }
    Entry entry{topic, context_.ledger.incarnation, *slot, state->file.size(), sha256};
    entry.provenance = state->provenance;
    entry.since = since_of(outgoing, entry, now);
    outgoing.upload.emplace(context_.policy.name, std::move(entry), std::move(state->file));
    batch_.push_back(std::move(outgoing));
    return {};
}

Status Sender::advance(std::vector<Outgoing>::iterator state, MonoTime now) {
    up_.charge(next_size(state->upload), now);
    Status status =
        state->upload ? state->upload->step(context_.stream, context_.host, now) : Status{};
    if (status) return {};
    const Errc code = status.error().code;
    if (code != Errc::resource_limit && code != Errc::corrupt) return status;
    // A robot's version may be the only copy of its map, so only those of the site make way.
    needs_space_ = code == Errc::resource_limit && context_.policy.name == site_name;
    note_failure(state->topic, status.error(), now);
    batch_.erase(state);
    return {};
}

// Whether the stream's state of the topic becomes a version. `successor` is null for a delete.
bool Sender::keeps_version(const Outgoing& state, const Entry* successor) const {
    const Entry* old = find_entry(ownership_.head().topics, state.topic);
    if (old == nullptr || upkeep_.has_lost_part(*old)) return false;
    if (successor != nullptr && successor->provenance.has_content_of(old->provenance)) return false;
    if (context_.policy.name == site_name) return true;
    if (successor != nullptr) return state.succession.is_takeover;
    // A purge deletes only a state that this store has had.
    const auto own = context_.ledger.own.find(state.topic);
    return own != context_.ledger.own.end() && own->second.phase == OwnTopic::Phase::superseded;
}

std::uint64_t Sender::since_of(const Outgoing& state, const Entry& next, MonoTime now) const {
    const Entry* old = find_entry(ownership_.head().topics, next.topic);
    if (old != nullptr && !keeps_version(state, &next)) return old->since;
    const auto change = unsent_.find(next.topic);
    const auto after = change == unsent_.end() ? std::nullopt : change->second.after;
    return estimate_since(
        next.provenance.published, old, after ? std::optional(now - *after) : std::nullopt);
}

Status Sender::commit(MonoTime now) {
    std::vector<StateChange> changes;
    changes.reserve(batch_.size());
    for (const Outgoing& state : batch_) {
        const Entry* const entry = entry_of(state.upload);
        changes.push_back({state.topic, entry, keeps_version(state, entry)});
    }
    const auto committed = ownership_.commit(changes, unsent_seconds(now, changes), now);
    if (!committed) return tl::unexpected(committed.error());
    if (!*committed) {
        // After a conflict the head is read again, and what is still claimed is committed.
        if (ownership_.is_owner()) give_up_batch(now);
        return {};
    }
    const std::vector<Outgoing> sent = std::exchange(batch_, {});
    for (const Outgoing& state : sent)
        note_synced(state, state.upload ? state.upload->entry().sha256 : "");
    Status saved = context_.save();
    for (const Outgoing& state : sent) {
        LinkEvent event{"TopicDeleted", Severity::notice, {{"topic", shown_name(state.topic)}}};
        if (state.upload) {
            event.name = "TopicSent";
            event.severity = Severity::info;
            event.fields.emplace_back("bytes", std::to_string(state.upload->entry().size));
        }
        context_.host.report(event);
    }
    return saved;
}

void Sender::give_up_batch(MonoTime now) {
    for (const Outgoing& state : std::exchange(batch_, {}))
        backoff_.fail(state.topic, now);
}

void Sender::note_synced(const Outgoing& state, const std::string& sha256) {
    backoff_.reset(state.topic);
    unsent_.erase(state.topic);
    context_.problems.clear("SendFailed", state.topic);
    context_.problems.clear("TopicNotSent", state.topic);
    auto& own = context_.ledger.own;
    // Deleted topics are remembered in case the stream returns to a backup, but not without bound.
    if (own.size() > 2 * most_topics)
        std::erase_if(own, [](const auto& known) { return known.second.sha256.empty(); });
    own[state.topic] = {OwnTopic::Phase::synced,
                        state.revision,
                        sha256,
                        sha256.empty() ? Writers{} : state.succession.known};
}

void Sender::note_failure(const std::string& topic, const Error& error, MonoTime now) {
    context_.problems.raise("SendFailed", topic, error.text());
    backoff_.fail(topic, now);
}

}  // namespace durability::fleet
