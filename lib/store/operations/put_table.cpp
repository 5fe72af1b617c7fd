#include "store/operations/put_table.hpp"

#include "store/read/describe.hpp"
#include "store/read/topics.hpp"

#include <fmt/format.h>

#include <tuple>

namespace durability::store {
namespace {

tl::unexpected<Error> unknown_put() {
    return fail(Errc::unavailable, "the put has ended");
}

}  // namespace

void PutTable::begin(BeginPut command) {
    reporter_.advance_to(command.now);
    const std::uint64_t id = command.id;
    puts_.try_emplace(
        id, std::make_unique<Put>(StagedPutParts{*this, counter_, quota_}, std::move(command)));
}

void PutTable::add(const PutSamples& command, Out& out) {
    const auto found = puts_.find(command.id);
    if (found == puts_.end()) return out.push_back(PutAnswered{command.ticket, unknown_put()});
    Put& put = *found->second;
    Status done = put.staged.add(command.piece);
    if (done) done = TopicReplacement(*this, put.staged, {}).check_limits();
    if (!done) {
        put.request.ticket = command.ticket;
        return finish(put, tl::unexpected(done.error()), out);
    }
    out.push_back(PutAnswered{command.ticket, PutResult{.arrivals = put.staged.arrivals()}});
}

void PutTable::commit(CommitPut command, Out& out) {
    const auto found = puts_.find(command.id);
    if (found == puts_.end()) return out.push_back(PutAnswered{command.ticket, unknown_put()});
    Put& put = *found->second;
    put.request = std::move(command);
    if (auto done = put.staged.close(); !done)
        return finish(put, tl::unexpected(done.error()), out);
    proceed(put, out);
}

void PutTable::proceed(Put& put, Out& out) {
    if (!begin_comparing(put)) prepare(put, out);
}

void PutTable::abort(std::uint64_t id) {
    const auto found = puts_.find(id);
    if (found == puts_.end() || found->second->stage != Stage::staging) return;
    found->second->staged.discard();
    puts_.erase(found);
}

void PutTable::abort_all() {
    for (const auto& [id, put] : std::exchange(puts_, {}))
        put->staged.discard();
}

// --- equal content

Result<std::shared_ptr<Snapshot>> PutTable::snapshot_of(StagedPut& staged) const {
    std::vector<const SampleIndex*> indexes;
    for (const Group& group : staged.groups()) {
        for (const auto& history : group.histories)
            indexes.push_back(&history->index);
    }
    const auto origin_of = [&](LogId id) {
        const StagedSegment& segment = staged.segments()[id];
        const auto open = [&] { return files_.open(segment.path, OpenMode::read_only); };
        return Snapshot::Origin{open, segment.path, segment.salt, segment.writer};
    };
    return Snapshot::make(staged.request().description,
                          std::span<const SampleIndex* const>(indexes),
                          origin_of,
                          options_.limits.open_files / 4);
}

std::set<Guid> PutTable::writers_to_leave_out(const Put& put) const {
    const BeginPut& request = put.staged.request();
    const std::string& topic = request.description.topic;
    std::set<Guid> displaced = displaced_writers(*this, records_.table(), topic);
    const Revision all = state_without(*this, topic, displaced).revision;
    if (request.mode != PutMode::replace || all.samples <= put.staged.samples()) return displaced;
    std::set<Guid> ended = displaced;
    for (const Group* const group : groups_of_topic(groups_, topic)) {
        for (const SourceWriter& writer : group->writers) {
            if (!put.request.live.contains(writer.guid)) ended.insert(writer.guid);
        }
    }
    // An ended writer's later sample may be newer than the put.
    return state_without(*this, topic, ended).revision.newest == all.newest ? ended : displaced;
}

Revision PutTable::revision_after(const Put& put) const {
    const std::string& topic = put.staged.request().description.topic;
    std::set<Guid> left_out = displaced_writers(*this, records_.table(), topic);
    if (put.comparison) left_out.insert(put.left_out.begin(), put.left_out.end());
    return state_without(*this, topic, left_out).revision;
}

bool PutTable::begin_comparing(Put& put) {
    StagedPut& staged = put.staged;
    const std::string& topic = staged.request().description.topic;
    put.left_out = writers_to_leave_out(put);
    // Equal samples that only wait in memory are not stored.
    if (std::ranges::any_of(groups_of_topic(groups_, topic), &Group::is_degraded)) return false;
    const FeedTopic state = state_without(*this, topic, put.left_out);
    if (state.revision.samples == 0 && !put.left_out.empty()) return false;
    std::uint64_t payload_bytes = 0;
    for (const Group& group : staged.groups()) {
        for (const auto& history : group.histories)
            payload_bytes += history->index.payload_bytes();
        // Equal samples with a new definition are stored again, so that the definition is.
        const Group* const known = groups_.find(group.meta.key);
        if (known != nullptr && known->meta.definition != group.meta.definition) return false;
    }
    if (state.is_damaged || state.revision.samples != staged.samples() ||
        state.payload_bytes != payload_bytes)
        return false;
    auto stored = snapshot_without(*this, records_.table(), topic, put.left_out);
    auto given = snapshot_of(staged);
    if (!stored || !given) return false;
    put.comparison = std::make_unique<SnapshotComparison>(*std::move(stored), *std::move(given));
    put.stage = Stage::comparing;
    return true;
}

bool PutTable::work_due() const {
    return std::ranges::any_of(
        puts_, [](const auto& one) { return one.second->stage == Stage::comparing; });
}

void PutTable::do_slice(Out& out) {
    const auto found = std::ranges::find(
        puts_, Stage::comparing, [](const auto& one) { return one.second->stage; });
    if (found == puts_.end()) return;
    Put& put = *found->second;
    const std::optional<bool> is_equal = put.comparison->step();
    if (!is_equal) return;
    if (*is_equal && put.comparison->first().revision == revision_after(put))
        return finish(put, PutOutcome::Kind::same, out);
    put.comparison.reset();
    prepare(put, out);
}

// --- the commit

std::optional<Result<PutOutcome::Kind>> PutTable::judge(Put& put, TopicReplacement& change) {
    const BeginPut& request = put.staged.request();
    if (request.mode == PutMode::restore &&
        own_state_of_topic(*this, records_.table(), request.description.topic).has_local_writer)
        return PutOutcome::Kind::kept_local;
    const std::uint64_t given = put.staged.samples();
    if (!put.request.has_parts) change.yield_to_staying();
    put.staged.drop_writers(put.request.outdated);
    const std::uint64_t left = put.staged.samples();
    if (left == 0 && given > 0) return PutOutcome::Kind::kept_local;
    if (request.mode == PutMode::exact && (left < given || put.request.has_live_frames))
        return PutOutcome::Kind::kept_local;
    if (auto fits = change.check_limits(); !fits) return tl::unexpected(fits.error());
    if (request.dry_run) return PutOutcome::Kind::stored;
    return std::nullopt;
}

bool PutTable::must_defer(const Put& put) const {
    const std::string& topic = put.staged.request().description.topic;
    return std::ranges::any_of(groups_, [&](const auto& group) {
        return group->meta.key.topic == topic && lifecycle_.is_in_transition(*group);
    });
}

void PutTable::prepare(Put& put, Out& out) {
    if (must_defer(put)) {
        put.stage = Stage::deferred;
        return;
    }
    TopicReplacement change(*this, put.staged, put.request.live);
    if (const auto verdict = judge(put, change)) return finish(put, *verdict, out);
    put.stage = Stage::waiting;
    if (auto opened = open_groups(put, out); !opened)
        finish(put, tl::unexpected(opened.error()), out);
}

Status PutTable::open_groups(Put& put, Out& out) {
    for (const Group& staged : put.staged.groups()) {
        if (is_abandoned(staged)) continue;
        Out answers;
        const Group* const known = groups_.find(staged.meta.key);
        lifecycle_.open_group(
            {0, staged.meta, known == nullptr ? Duration{} : known->flush.interval}, answers);
        for (Completion& answer : answers) {
            const auto* const opened = std::get_if<GroupOpened>(&answer);
            if (opened != nullptr && !opened->result) return tl::unexpected(opened->result.error());
            if (opened == nullptr) out.push_back(std::move(answer));
        }
        Group* const group = groups_.find(staged.meta.key);
        if (group == nullptr || group->is_leaving()) continue;  // is_quiet() refuses the put
        ++group->puts;
        put.pinned.push_back(group->handle);
        lifecycle_.set_group_type({group->handle,
                                   staged.meta.qos.type_information,
                                   staged.meta.type_objects,
                                   staged.meta.definition},
                                  out);
    }
    return {};
}

Result<bool> PutTable::is_quiet(Put& put) const {
    for (const Group& staged : put.staged.groups()) {
        const Group* const group = groups_.find(staged.meta.key);
        const bool is_usable =
            group != nullptr && !group->is_leaving() && group->place() == staged.place();
        if (!is_abandoned(staged) && !is_usable)
            return fail(Errc::unavailable, "the topic was moved or removed meanwhile; try again");
    }
    const std::string& topic = put.staged.request().description.topic;
    const bool is_refused = saver_.refusals().contains(topic) || refusals().contains(topic);
    bool has_work = leftovers_.contains(topic);
    for (const Group* group : groups_of_topic(groups_, topic)) {
        if (!group->is_loaded() || group->is_degraded() || is_refused) {
            return fail(Errc::unavailable,
                        fmt::format("{} is not writable at the moment; try again", group->folder));
        }
        has_work = has_work || groups_.has_work(*group) || saver_.holds(*group);
    }
    return !has_work;
}

void PutTable::resume_deferred(Out& out) {
    for (auto at = puts_.begin(); at != puts_.end();) {
        Put& put = *(at++)->second;
        if (put.stage == Stage::deferred && !must_defer(put)) proceed(put, out);
    }
}

void PutTable::add_work(SyncWork& job, Out& out) {
    for (auto at = puts_.begin(); at != puts_.end();) {
        const std::uint64_t id = at->first;
        Put& put = *(at++)->second;
        if (put.stage == Stage::waiting && job.chores.empty()) {
            add_commit(put, job, out);
        } else if (put.stage == Stage::staging && !put.staged.unsynced().empty()) {
            // One segment at a time, so that acknowledgements never wait for a whole put.
            Chore& chore = job.chores.emplace_back();
            chore.steps.emplace_back([path = put.staged.unsynced().front()](FileSystem& files) {
                return sync_file(files, path);
            });
            put.staged.unsynced().pop_front();
            chore.done = [this, id](const Status& outcome, Out& /*out*/) {
                const auto found = puts_.find(id);
                if (!outcome && found != puts_.end()) found->second->outcome = outcome;
            };
        }
    }
    add_leftovers(job);
}

void PutTable::add_leftovers(SyncWork& job) {
    for (const auto& [name, leftover] : leftovers_) {
        if (leftover.refusal) continue;
        Chore& chore = job.chores.emplace_back();
        chore.steps.emplace_back(leftover.remove);
        chore.done = [this, topic = name](const Status& outcome, Out& /*out*/) {
            if (!outcome) {
                leftovers_.at(topic).refusal = outcome.error();
                return;
            }
            leftovers_.erase(topic);
            set_being_replaced(topic, false);
        };
    }
}

std::map<std::string, Error> PutTable::refusals() const {
    std::map<std::string, Error> errors;
    for (const auto& [topic, leftover] : leftovers_) {
        if (leftover.refusal) errors.emplace(topic, *leftover.refusal);
    }
    return errors;
}

void PutTable::retry() {
    for (auto& [topic, leftover] : leftovers_)
        leftover.refusal.reset();
}

void PutTable::set_being_replaced(const std::string& topic, bool is_being_replaced) {
    for (Group* const group : groups_of_topic(groups_, topic))
        group->is_being_replaced = is_being_replaced;
}

bool PutTable::is_replacing() const {
    return std::ranges::any_of(puts_, [](const auto& one) { return one.second->has_saved; });
}

bool PutTable::save_replaced(Put& put, const TopicReplacement& change, Out& out) {
    if (std::exchange(put.has_saved, true)) return true;
    const BeginPut& request = put.staged.request();
    const VersionSaver::Unsaved refuse = [this, id = request.id](const Error& error) {
        const auto found = puts_.find(id);
        if (found == puts_.end()) return;
        found->second->outcome =
            fail(error.code,
                 fmt::format("nothing was changed, because the current state cannot be saved as a "
                             "version: {}; make space, or export and purge the topic first",
                             error.text()));
    };
    saver_.save_before_put(request.description.topic,
                           change.staying(),
                           snapshot_of(put.staged),
                           request.needs_version ? refuse : nullptr,
                           out);
    return put.outcome && is_quiet(put).value_or(false);
}

Status PutTable::commit_folders(const PutFolders& folders, FileSystem& files, Reached& reached) {
    if (auto prepared = folders.prepare(files); !prepared) return prepared;
    reached = Reached::unknown;
    if (auto committed = folders.commit(files); !committed) {
        if (folders.withdraw(files)) reached = Reached::withdrawn;
        return committed;
    }
    if (auto moved = folders.move_files(files); !moved) return moved;
    reached = Reached::moved;
    return folders.finish(files);
}

void PutTable::add_commit(Put& put, SyncWork& job, Out& out) {
    auto quiet = put.outcome ? is_quiet(put) : tl::unexpected(put.outcome.error());
    if (quiet.value_or(false)) {
        // The put's checkpoints list the samples that stay, so these must be on disk.
        for (Group* const group : groups_of_topic(groups_, put.staged.request().description.topic))
            buffer_.drain(*group, out);
        quiet = is_quiet(put);
    }
    if (!quiet) return finish(put, tl::unexpected(quiet.error()), out);
    if (!*quiet) return;
    TopicReplacement& change = put.replacement.emplace(
        static_cast<const TopicReplacementParts&>(*this), put.staged, put.request.live);
    if (const auto verdict = judge(put, change)) return finish(put, *verdict, out);
    if (!save_replaced(put, change, out)) {
        if (!put.outcome) finish(put, tl::unexpected(put.outcome.error()), out);
        return;
    }
    Chore chore;
    Status staged = put.staged.drop_empty_writers();
    if (staged) staged = change.stage_group_files(chore);
    if (!staged) return finish(put, tl::unexpected(staged.error()), out);
    if (chore.steps.empty()) return finish(put, PutOutcome::Kind::same, out);

    for (const std::string& path : put.staged.unsynced())
        chore.steps.emplace_back([path](FileSystem& files) { return sync_file(files, path); });
    for (Group* const group : groups_of_topic(groups_, put.staged.request().description.topic)) {
        // A checkpoint must not list a sample that a power cut could still take.
        committer_.add_files_of(job, *group, out);
        chore.further_groups.push_back(group->handle);
    }
    set_being_replaced(put.staged.request().description.topic, true);
    for (const Record& record : put.request.records)
        committer_.save_record({0, record.kind, record.key, record.value, true}, out);
    const auto reached = std::make_shared<Reached>(Reached::nothing);
    chore.steps.emplace_back([folders = put.staged.folders(), reached](FileSystem& files) {
        return commit_folders(folders, files, *reached);
    });
    chore.done = [this, &put, reached](const Status& outcome, Out& to) {
        end_commit(put, outcome, *reached, to);
    };
    job.chores.push_back(std::move(chore));
    put.stage = Stage::committing;
}

void PutTable::end_commit(Put& put, const Status& outcome, Reached reached, Out& out) {
    const std::string& topic = put.staged.request().description.topic;
    if (!outcome && (reached == Reached::moved || reached == Reached::withdrawn)) {
        leftovers_[topic].remove = [folders = put.staged.folders(), reached](FileSystem& files) {
            return reached == Reached::moved ? folders.finish(files) : folders.abandon(files);
        };
    } else {
        set_being_replaced(topic, false);
    }
    if (reached == Reached::moved && put.replacement) {
        put.replacement->apply();
        // Another put of the topic now replaces this one's samples.
        for (const auto& [id, other] : puts_) {
            if (other->staged.request().description.topic == topic) other->has_saved = false;
        }
        quota_.offer_space(out);
        return finish(put, PutOutcome::Kind::stored, out);
    }
    if (reached == Reached::unknown) {
        // The tables cannot follow files in an unknown state. The next start completes the put.
        health_.lose(options_.disk_directory, outcome.error().text(), out);
    } else {
        for (const Record& record : put.request.records)
            std::ignore = records_.erase(record.kind, record.key);
        // In this stage finish() discards the staged files.
        if (reached == Reached::nothing) put.stage = Stage::waiting;
    }
    finish(put, tl::unexpected(outcome.error()), out);
}

void PutTable::finish(Put& put, const Result<PutOutcome::Kind>& kind, Out& out) {
    if (put.stage != Stage::committing) put.staged.discard();
    for (Group* const group : groups_of_topic(groups_, put.staged.request().description.topic)) {
        if (!buffer_.drained(*group).empty()) groups_.schedule_work(*group);
    }
    for (const GroupHandle handle : put.pinned) {
        --groups_[handle]->puts;
        groups_.note_possibly_empty(handle);
    }
    const BeginPut& request = put.staged.request();
    if (kind) {
        PutResult result{*kind, revision_after(put)};
        if (put.comparison && *kind == PutOutcome::Kind::same && !request.dry_run) {
            for (const ContentWriter& writer : put.comparison->first().writers)
                result.equal_writers.insert(writer.guid);
        }
        if (put.stage == Stage::committing) {
            result.has_changed = true;
            for (const GroupHandle handle : put.pinned)
                result.groups.push_back(describe(*this, *groups_[handle]));
        }
        out.push_back(PutAnswered{put.request.ticket, std::move(result)});
    } else {
        out.push_back(PutAnswered{put.request.ticket, tl::unexpected(kind.error())});
    }
    puts_.erase(std::uint64_t{request.id});
}

}  // namespace durability::store
