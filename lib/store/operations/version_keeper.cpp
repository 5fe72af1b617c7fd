#include "store/operations/version_keeper.hpp"

#include <algorithm>
#include <tuple>

namespace durability::store {
namespace {

// Pinning a state again must not use up another place.
const StoredVersion& pin_or_first(const std::vector<const StoredVersion*>& versions) {
    const auto pin = std::ranges::find_if(versions, &StoredVersion::is_readable_pin);
    return *(pin == versions.end() ? versions.front() : *pin);
}

}  // namespace

bool VersionKeeper::must_wait(const std::string& topic) const {
    if (mover_.is_moving(topic)) return true;
    return std::ranges::any_of(groups_of_topic(groups_, topic), [this](const Group* group) {
        return !group->is_loaded() || saver_.holds(*group);
    });
}

void VersionKeeper::ask(AskVersions command, Out& out) {
    waiting_.push_back(std::move(command));
    resume_waiting(out);
}

void VersionKeeper::resume_waiting(Out& out) {
    for (AskVersions& command : std::exchange(waiting_, {})) {
        const auto refusals = saver_.refusals();
        if (const auto refusal = refusals.find(command.topic); refusal != refusals.end()) {
            const bool only_reads = command.action == AskVersions::Action::list || command.dry_run;
            if (only_reads) execute(command, out);
            if (!only_reads) answer(command, tl::unexpected(refusal->second), out);
        } else if (must_wait(command.topic)) {
            waiting_.push_back(std::move(command));
        } else {
            execute(command, out);
        }
    }
}

void VersionKeeper::on_slow_disk(Out& out) {
    std::erase_if(waiting_, [&](const AskVersions& command) {
        if (command.action == AskVersions::Action::list) answer(command, {}, out);
        return command.action == AskVersions::Action::list;
    });
}

void VersionKeeper::execute(const AskVersions& command, Out& out) {
    using Action = AskVersions::Action;
    if (command.action == Action::list) return answer(command, {}, out);
    if (lock_.is_lost())
        return answer(command, fail(Errc::unavailable, "the store has lost its folder"), out);
    if (command.action == Action::purge) return conclude(command, purge(command, out), out);
    if (command.number != 0) return conclude(command, change_named(command, out), out);
    if (command.action == Action::unpin) return conclude(command, unpin_all(command, out), out);
    pin_current(command, out);
}

void VersionKeeper::pin_current(const AskVersions& command, Out& out) {
    std::vector<const StoredVersion*> equal =
        list_versions(*this, versions_, command.topic).current;
    std::erase_if(equal, [this](const StoredVersion* one) { return !versions_.verify(*one); });
    if (!equal.empty())
        return conclude(command, set_pinned(command, pin_or_first(equal).name.number, out), out);
    const auto on_saved = [this, command](const Result<std::uint64_t>& number, Out& to) {
        answer(command,
               number ? set_pinned(command, *number, to) : tl::unexpected(number.error()),
               to);
    };
    saver_.save_pinned(command.topic, on_saved, out);
}

VersionKeeper::Changed VersionKeeper::change_named(const AskVersions& command, Out& out) {
    const StoredVersion* const version = versions_.find(command.topic, command.number);
    if (version == nullptr) return no_such_version(command.number);
    if (command.action == AskVersions::Action::pin) {
        if (auto intact = versions_.verify(*version); !intact)
            return tl::unexpected(intact.error());
    } else if (version->is_corrupt) {
        const std::vector gone{shown_version(*version)};
        return versions_.remove(*version).map([&gone] { return Changed::value_type(gone); });
    }
    return set_pinned(command, command.number, out);
}

VersionKeeper::Changed VersionKeeper::set_pinned(const AskVersions& command,
                                                 std::uint64_t number,
                                                 Out& out) {
    const StoredVersion* const version = versions_.find(command.topic, number);
    if (version == nullptr) return no_such_version(number);
    const bool is_pinned = command.action == AskVersions::Action::pin;
    const bool was_pinned = version->name.is_pinned;
    if (auto done = versions_.set_pinned(*version, is_pinned); !done)
        return tl::unexpected(done.error());
    if (is_pinned || was_pinned) unpins_.note_change(*version, out);
    review(command.topic);
    return std::vector{shown_version(*version)};
}

VersionKeeper::Changed VersionKeeper::unpin_all(const AskVersions& command, Out& out) {
    std::vector<TopicVersion> changed;
    for (const StoredVersion& version : versions_.of(command.topic)) {
        if (!version.is_saved || !version.name.is_pinned) continue;
        auto one = set_pinned(command, version.name.number, out);
        if (!one) return one;
        changed.push_back(one->front());
    }
    return changed;
}

VersionKeeper::Changed VersionKeeper::purge(const AskVersions& command, Out& out) {
    const VersionList list = list_versions(*this, versions_, command.topic);
    std::vector<TopicVersion> changed;
    for (const StoredVersion* const version : list.kept) {
        if (!is_purged(*version, command)) continue;
        changed.push_back(shown_version(*version));
        if (command.dry_run) continue;
        const StoredVersion gone = *version;
        if (auto done = versions_.remove(*version); !done) return tl::unexpected(done.error());
        if (gone.name.is_pinned) unpins_.note_change(gone, out);
    }
    // The purge must not free a place for a version that was no longer listed.
    for (const StoredVersion* const version : list.surplus) {
        if (auto done = command.dry_run ? Status{} : versions_.remove(*version); !done)
            return tl::unexpected(done.error());
    }
    return changed;
}

// A version that cannot be read may have such a sample.
bool VersionKeeper::is_purged(const StoredVersion& version, const AskVersions& command) const {
    if (version.name.is_pinned && !command.purges_pins) return false;
    if (version.is_damaged) return true;
    if (version.summary.written >= command.written_before) return false;
    if (command.writer && !version.writers.contains(*command.writer)) return false;
    if (!command.instance) return true;
    SnapshotContent content(VersionReader::open(files_, versions_.path_of(version)));
    for (;;) {
        const auto sample = content.next();
        if (!sample || *sample == nullptr) return !sample;
        const SampleMeta& meta = (*sample)->meta;
        const TopicDescription& topic = content.description();
        const bool is_keyed = topic.groups[topic.writers[(*sample)->writer].group].key.keyed;
        if (is_keyed && (!meta.key || meta.key->hash == *command.instance) &&
            command.writer.value_or(meta.id.writer) == meta.id.writer)
            return true;
    }
}

void VersionKeeper::conclude(const AskVersions& command, Changed changed, Out& out) {
    if (!changed || std::ranges::all_of(*changed, &TopicVersion::is_in_memory) || command.dry_run)
        return answer(command, std::move(changed), out);
    unsynced_.push_back({command, std::move(changed)});
}

void VersionKeeper::answer(const AskVersions& command, Changed changed, Out& out) const {
    if (!changed)
        return out.push_back(VersionsAnswered{command.ticket, tl::unexpected(changed.error())});
    TopicHistory history = history_of_topic(*this, records_.table(), versions_, command.topic);
    history.changed = *std::move(changed);
    out.push_back(VersionsAnswered{command.ticket, std::move(history)});
}

void VersionKeeper::add_work(SyncWork& job) {
    if (unsynced_.empty()) return;
    Chore& chore = job.chores.emplace_back();
    chore.sync_directory(versions_.folder());
    chore.done = [this, all = std::exchange(unsynced_, {})](const Status& outcome, Out& out) {
        for (const auto& [command, changed] : all)
            answer(command, outcome ? changed : tl::unexpected(outcome.error()), out);
    };
}

void VersionKeeper::rotate() {
    to_review_.merge(saver_.take_changed());
    to_review_.merge(mover_.take_moved());
    if (lock_.is_lost()) return;
    const auto is_unsettled = [this](const Group* group) {
        return group->is_degraded() || groups_.has_work(*group);
    };
    std::erase_if(to_review_, [&](const std::string& topic) {
        if (versions_.of(topic).empty()) return true;
        if (must_wait(topic) || std::ranges::any_of(groups_of_topic(groups_, topic), is_unsettled))
            return false;
        return remove_surplus(topic);
    });
}

bool VersionKeeper::remove_surplus(const std::string& topic) {
    const VersionList list = list_versions(*this, versions_, topic);
    // A version goes in favour of a newer one with its values only if that one is intact.
    for (const StoredVersion* const kept : list.kept) {
        const auto is_twin = [kept](const StoredVersion* surplus) {
            return surplus->summary.digest == kept->summary.digest;
        };
        if (!kept->is_damaged && std::ranges::any_of(list.surplus, is_twin) &&
            !versions_.verify(*kept))
            return false;
    }
    // A file that stays is no longer listed, and the next review tries again.
    for (const StoredVersion* const version : list.surplus)
        std::ignore = versions_.remove(*version);
    return true;
}

void VersionKeeper::expire() {
    if (lock_.is_lost()) return;
    const auto has_passed = [this](Duration period, const Date& since) {
        return period != infinite_duration && clock_.age_of(since).certain >= period;
    };
    std::vector<const StoredVersion*> expired;
    for (const auto& [topic, versions] : versions_.all()) {
        for (const StoredVersion& version : versions) {
            const VersionSummary& summary = version.summary;
            if (version.is_saved && !version.name.is_pinned &&
                (has_passed(version.max_age, {version.revision.newest, summary.written}) ||
                 has_passed(version.cleanup_delay, {summary.saved_in, summary.saved})))
                expired.push_back(&version);
        }
    }
    for (const StoredVersion* const version : expired)
        std::ignore = versions_.remove(*version);
}

}  // namespace durability::store
