#include "store/maintenance/version_saver.hpp"

#include "model/map_topics.hpp"
#include "model/put_writer.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>

namespace durability::store {
namespace {

// Each save that waits for its turn holds files open.
constexpr std::size_t most_waiting_saves = 16;
// A linked segment may have this much of other samples: an unregister or a dispose.
constexpr std::uint64_t most_unused_bytes = 256;

}  // namespace

VersionSaver::Entries VersionSaver::entries_of(const std::string& topic,
                                               const Wanted& is_wanted) const {
    Entries entries;
    for (const Group* const group : groups_of_topic(groups_, topic)) {
        if ((!group->on_disk() && !is_map(group->meta.key)) || !group->is_loaded()) continue;
        visit_retained(*group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
            if (is_wanted(group->writers[segments_[entry.log].writer], entry))
                entries.push_back(entry);
        });
    }
    return entries;
}

Result<std::shared_ptr<Snapshot>> VersionSaver::snapshot_of(const std::string& topic,
                                                            Entries entries) const {
    std::ranges::sort(entries, {}, &SampleIndex::Entry::arrival);
    return take_snapshot(*this, records_.table(), topic, entries);
}

bool VersionSaver::needs_version(const Group& group,
                                 const SourceWriter& writer,
                                 bool tries_again) const {
    const std::string& topic = group.meta.key.topic;
    if (writer.retained == 0 || !versions_.is_versioned(group, writer)) return false;
    const SampleIndex& index = group.histories[writer.history]->index;
    for (auto at = index.end_position(); at != index.begin_position();) {
        const SampleIndex::Entry& entry = index.at(--at);
        if (!entry.dead && &group.writers[segments_[entry.log].writer] == &writer)
            return (tries_again || !versions_.has_given_up(topic, entry.arrival)) &&
                   !versions_.covers(topic, writer.guid, entry.arrival);
    }
    return false;
}

void VersionSaver::save_takeovers(Out& out) {
    std::set<GroupHandle> handles;
    for (const Takeover& takeover : takeovers_.pending())
        handles.insert(takeover.group);
    for (const GroupHandle handle : handles) {
        Group& group = *groups_[handle];
        const std::string& topic = group.meta.key.topic;
        if (!std::ranges::all_of(groups_of_topic(groups_, topic), &Group::is_loaded)) continue;
        for (const Takeover& takeover : takeovers_.take(handle)) {
            Entries state = entries_of(topic, [&](const auto& /*writer*/, const auto& entry) {
                return segments_[entry.log].group != handle && entry.arrival < takeover.arrival;
            });
            state.insert(state.end(), takeover.state.begin(), takeover.state.end());
            enqueue(topic,
                    std::move(state),
                    std::make_shared<Save>(Save{.since = takeover.since}),
                    out);
        }
        // Behind this checkpoint, recovery does not see the takeover again.
        buffer_.flush(group, out);
        groups_.schedule_work(group).checkpoint = true;
    }
}

void VersionSaver::save_succeeded(const SaveVersion& command, Out& out) {
    if (!groups_.contains(command.group)) return;
    Group& group = *groups_[command.group];
    const SourceWriter* const source = find_writer(group, command.source);
    if (source == nullptr || !needs_version(group, *source)) return;
    const std::string& topic = group.meta.key.topic;
    const bool has_end = command.has_one_value && source->retired && source->ended_in != 0;
    const auto is_successor = [&](const SourceWriter& writer, const SampleIndex::Entry& entry) {
        // The writers of one put have ended before their samples arrived.
        return command.successors.contains(writer.guid) ||
               (has_end && entry.arrival >= source->ended_in &&
                writer.guid.prefix != source->guid.prefix);
    };
    const auto save = std::make_shared<Save>();
    save->since = source->state_since;
    if (const auto successors = snapshot_of(topic, entries_of(topic, is_successor))) {
        save->successor.emplace(options_, **successors);
        save->replaced = {command.source};
        save->heirs = command.successors;
    }
    enqueue(topic, entries_of(topic, std::not_fn(is_successor)), save, out);
}

void VersionSaver::save_before_put(const std::string& topic,
                                   const std::set<Guid>& staying,
                                   const Result<std::shared_ptr<Snapshot>>& put,
                                   Unsaved on_unsaved,
                                   Out& out) {
    const auto save = std::make_shared<Save>(Save{.on_unsaved = std::move(on_unsaved)});
    bool is_needed = false;
    for (const Group* const group : groups_of_topic(groups_, topic)) {
        for (const SourceWriter& writer : group->writers) {
            if (writer.retained == 0 || staying.contains(writer.guid)) continue;
            save->replaced.insert(writer.guid);
            is_needed = is_needed || needs_version(*group, writer, save->on_unsaved != nullptr);
        }
    }
    if (!is_needed) return;
    if (put && !(*put)->description().writers.empty()) {
        save->successor.emplace(options_, **put);
        save->summary.put = (*put)->description().writers.front().guid.prefix;
    }
    enqueue(topic, entries_of(topic, [](const auto&, const auto&) { return true; }), save, out);
}

void VersionSaver::save_before_merge(const Group& group, const Contract& next, Out& out) {
    if (group.meta.contract.scope != ContractScope::node || next.scope != ContractScope::topic ||
        next.history != ContractHistory::keep_last || group.by_guid.size() < 2)
        return;
    const auto is_unsaved = [&](const SourceWriter& one) { return needs_version(group, one); };
    const std::string& topic = group.meta.key.topic;
    Entries state = entries_of(topic, [](const auto&, const auto&) { return true; });
    if (state.size() > next.depth && std::ranges::any_of(group.writers, is_unsaved))
        enqueue(topic, std::move(state), std::make_shared<Save>(), out);
}

void VersionSaver::save_pinned(const std::string& topic, Done done, Out& out) {
    Entries state = entries_of(topic, [](const auto&, const auto&) { return true; });
    if (storage_of(state) != StorageKind::disk)
        return done(fail(Errc::not_found, "nothing of it is kept on disk"), out);
    const auto save = std::make_shared<Save>();
    save->is_pinned = true;
    save->done = std::move(done);
    enqueue(topic, std::move(state), save, out);
}

StorageKind VersionSaver::storage_of(const Entries& state) const {
    const auto is_on_disk = [this](const SampleIndex::Entry& entry) {
        return groups_[segments_[entry.log].group]->on_disk();
    };
    return std::ranges::any_of(state, is_on_disk) ? StorageKind::disk : StorageKind::memory;
}

bool VersionSaver::is_of_crash(const SampleIndex::Entry& entry) const {
    const Segment& segment = segments_[entry.log];
    const auto publisher =
        find_publisher(records_.table(), groups_[segment.group]->writers[segment.writer].guid);
    return publisher && name_of_end(*publisher) == "crash" && !publisher->is_of_earlier_boot;
}

void VersionSaver::enqueue(const std::string& topic,
                           Entries state,
                           std::shared_ptr<Save> save,
                           Out& out) {
    if (state.empty()) return;
    const SampleIndex::Entry newest = std::ranges::max(state, {}, &SampleIndex::Entry::arrival);
    const StorageKind storage = storage_of(state);
    save->summary.is_of_crash = is_of_crash(newest);
    save->first = std::ranges::min(state, {}, &SampleIndex::Entry::arrival);
    save->first_serial = segments_[save->first.log].serial;
    auto snapshot = snapshot_of(topic, std::move(state));
    if (!snapshot) {
        if (save->done) return save->done(tl::unexpected(snapshot.error()), out);
        return give_up(*save, topic, newest.arrival, storage, snapshot.error());
    }
    save->state = *std::move(snapshot);
    save->values.emplace(options_, *save->state);
    save->version = &versions_.plan(save->state->description(), save->is_pinned, storage);
    const Date now = clock_.date_of(reporter_.now());
    save->summary.saved_in = now.arrival;
    save->summary.saved = now.wall;
    if (!save->since) {
        for (const SourceWriter* const writer : writers_of(topic, save->version->writers))
            save->since = std::max(save->since.value_or(WallTime{}), writer->state_since);
    }
    // A step of the clock in either direction makes the state count as old.
    save->summary.lifetime = std::chrono::abs(now.wall - save->since.value_or(WallTime{}));
    save->summary.sources = source_names(records_.table(), save->version->writers);
    copying_.push_back(std::move(save));
    while (copying_.size() > most_waiting_saves)
        do_slice(out);
}

// A put must give the same values. Successors may add their own.
bool VersionSaver::is_repeated(const Save& save) {
    if (!save.successor || !save.values) return false;
    if (save.summary.put == GuidPrefix{})
        return save.values->is_within(*save.successor, save.replaced);
    return save.values->digest(save.replaced) == save.successor->digest();
}

void VersionSaver::do_slice(Out& out) {
    const std::shared_ptr<Save> save = copying_.front();
    Status done;
    bool is_over = false;
    if (save->successor && !save->successor->is_complete()) {
        if (!save->successor->step()) save->successor.reset();
    } else if (save->values && !save->values->is_complete()) {
        done = save->values->step();
    } else if (is_repeated(*save)) {
        for (SourceWriter* const heir : writers_of(save->version->topic, save->heirs))
            heir->state_since = std::min(heir->state_since, save->since.value_or(WallTime::max()));
        copying_.pop_front();
        changed_.insert(save->version->topic);
        std::ignore = versions_.remove(*save->version);
        return;
    } else if (save->uncopied) {
        done = save->file.copy_piece(*save->uncopied);
        is_over = !save->file.is_open();
    } else {
        done = begin_file(*save);
    }
    if (done && !is_over) return;
    copying_.pop_front();
    save->uncopied.reset();
    if (done && save->version->storage == StorageKind::disk) return written_.push_back(save);
    if (done)
        done = files_.rename(temporary_path(*save->version), versions_.path_of(*save->version));
    finish(save, done, out);
}

Result<VersionWriter> VersionSaver::create_file(const StoredVersion& version,
                                                const VersionSummary& summary,
                                                const TopicDescription& description) {
    if (lock_.is_lost()) return fail(Errc::unavailable, "the store has lost its folder");
    const Buffer front = encode_version_front(summary, description);
    const std::uint64_t samples =
        version.payload_bytes + version.revision.samples * largest_sample_header;
    const std::uint64_t size =
        front.size() + samples + frame_size(16) * (2 + samples / smallest_version_piece);
    if (version.name.is_pinned) {
        if (auto fits = versions_.check_new_pin(version.name.topic, size); !fits)
            return tl::unexpected(fits.error());
    }
    if (const std::string_view limit = version.name.is_pinned
                                           ? quota_.reserve_version(version.storage, size)
                                           : quota_.reserve_replaced(version.storage, size);
        !limit.empty()) {
        const bool is_disk_full = !version.name.is_pinned && version.storage == StorageKind::disk &&
                                  !quota_.fits_in_reserve(size);
        return fail(is_disk_full ? Errc::io : Errc::resource_limit,
                    fmt::format("{} leaves no space for the version", limit));
    }
    versions_.begin(version, summary, size);
    if (auto made = files_.make_directory(versions_.folder(version.storage)); !made)
        return tl::unexpected(made.error());
    return VersionWriter::create(files_, temporary_path(version), front);
}

void VersionSaver::save_written(const StoredVersion& version,
                                VersionSummary summary,
                                VersionWriter file,
                                Done done) {
    written_.push_back(std::make_shared<Save>(Save{.summary = std::move(summary),
                                                   .done = std::move(done),
                                                   .version = &version,
                                                   .file = std::move(file)}));
}

std::vector<SourceWriter*> VersionSaver::writers_of(const std::string& topic,
                                                    const std::set<Guid>& guids) const {
    std::vector<SourceWriter*> writers;
    for (Group* const group : groups_of_topic(groups_, topic)) {
        for (const Guid& guid : guids) {
            if (SourceWriter* const writer = find_writer(*group, guid)) writers.push_back(writer);
        }
    }
    return writers;
}

void VersionSaver::inherit_summary(Save& save) const {
    const bool is_brought_back = std::ranges::all_of(save.version->writers, is_put_writer);
    for (const StoredVersion& older : versions_.of(save.version->topic)) {
        if (older.name.number == 0 || older.is_damaged ||
            older.summary.digest != save.summary.digest)
            continue;
        save.summary.lifetime = std::max(save.summary.lifetime, older.summary.lifetime);
        if (!is_brought_back) continue;
        save.summary.written = older.summary.written;
        save.summary.sources = older.summary.sources;
        save.summary.is_of_crash = older.summary.is_of_crash;
    }
}

void VersionSaver::count_wear(const Save& save) {
    const StoredVersion& version = *save.version;
    const std::vector<Group*> groups = groups_of_topic(groups_, version.topic);
    const auto group = std::ranges::find_if(groups, &Group::on_disk);
    if (group != groups.end())
        (*group)->wear.add(save.file.size() + 2 * WearMeter::bytes_per_sync, reporter_.mono());
}

// A pin is a second copy, and so shares no block with the current state.
const Segment* VersionSaver::linkable_segment(const Save& save) const {
    const SampleIndex::Entry& first = save.first;
    const Segment* const segment = segments_.find(first.log);
    if (save.is_pinned || first.payload_size < large_value || segment == nullptr ||
        segment->serial != save.first_serial || segments_.is_being_rewritten(first.log))
        return nullptr;
    const std::uint64_t size = sample_frame_size(first.flags, first.payload_size);
    const bool is_durable = segment->storage == StorageKind::disk && !segment->file.patch &&
                            !segment->file.failed() &&
                            segment->file.durable() >= first.offset() + size;
    return is_durable && segment->sample_bytes <= size + most_unused_bytes ? segment : nullptr;
}

Status VersionSaver::add_linked_payload(Save& save, Snapshot& uncopied, const Segment& segment) {
    const std::vector<LogId>& logs = groups_[segment.group]->writers[segment.writer].logs;
    if (segments_.active_of(logs) == save.first.log) segments_.seal(logs);
    save.linked_bytes = segment.file.size();
    // The front is copied, so that it has a checksum of its own for those who read no more.
    Buffer front;
    const auto payload = uncopied.skip_first_payload(front);
    if (!payload) return tl::unexpected(payload.error());
    Status done =
        save.file.replace_front(encode_version_front(save.summary, uncopied.description(), true));
    if (done) done = save.file.add(front);
    return done ? save.file.add(*payload) : done;
}

Status VersionSaver::begin_file(Save& save) {
    if (save.values) {
        save.summary.written = save.values->last_received();
        save.summary.digest = save.values->digest();
        inherit_summary(save);
    }
    if (save.successor) save.summary.put_digest = save.successor->digest();
    save.values.reset();
    save.successor.reset();
    auto file = create_file(*save.version, save.summary, save.state->description());
    if (!file) return tl::unexpected(file.error());
    save.file = *std::move(file);
    save.linked_bytes = 0;
    Snapshot& uncopied = save.uncopied.emplace(*save.state);
    const Segment* const segment = linkable_segment(save);
    // Not every file system has hard links.
    if (segment == nullptr ||
        !files_.link(segment->file.path(), payload_link_of(versions_.path_of(*save.version))))
        return {};
    return add_linked_payload(save, uncopied, *segment);
}

std::string VersionSaver::temporary_path(const StoredVersion& version) const {
    return versions_.path_of(version) + std::string(layout::temporary_suffix);
}

void VersionSaver::add_work(SyncWork& job) {
    for (const std::shared_ptr<Save>& save : std::exchange(written_, {})) {
        Chore& chore = job.chores.emplace_back();
        // The link must be durable before the version that needs it.
        if (save->linked_bytes > 0) chore.sync_directory(versions_.folder());
        chore.steps.emplace_back([from = temporary_path(*save->version),
                                  to = versions_.path_of(*save->version)](FileSystem& files) {
            const Status synced = sync_file(files, from);
            return synced ? files.rename(from, to) : synced;
        });
        chore.sync_directory(versions_.folder());
        chore.sync_directory(options_.disk_directory);
        chore.done = [this, save](const Status& outcome, Out& out) { finish(save, outcome, out); };
    }
}

std::map<std::string, Error> VersionSaver::refusals() const {
    std::map<std::string, Error> errors;
    for (const auto& [save, error] : refused_)
        errors.emplace(save->version->topic, error);
    return errors;
}

void VersionSaver::retry() {
    for (auto& [save, error] : std::exchange(refused_, {}))
        copying_.push_back(std::move(save));
}

void VersionSaver::cancel_refused(const std::string& topic) {
    std::erase_if(refused_, [&](const auto& one) {
        const StoredVersion& version = *one.first->version;
        return version.topic == topic && versions_.remove(version);
    });
}

// A state that is replaced already waits for as long as the disk refuses writes. For space it waits
// only while its replacement does, because current data comes first.
bool VersionSaver::may_wait(const Save& save, const Error& error) const {
    const StoredVersion& version = *save.version;
    const bool is_unreadable = save.values || error.code == Errc::corrupt;
    if (save.done || save.on_unsaved || is_unreadable || version.storage != StorageKind::disk ||
        refused_.size() >= most_waiting_saves)
        return false;
    return error.sys_errno != 0 ||
           std::ranges::any_of(groups_of_topic(groups_, version.topic), &Group::is_degraded);
}

// A damaged state must not stand in the way of a rollback.
void VersionSaver::give_up(const Save& save,
                           const std::string& topic,
                           Arrival newest,
                           StorageKind storage,
                           const Error& error) {
    if (save.on_unsaved && error.code != Errc::corrupt) return save.on_unsaved(error);
    versions_.note_lost(topic, newest, storage, error.text());
}

void VersionSaver::finish(const std::shared_ptr<Save>& shared, const Status& outcome, Out& out) {
    Save& save = *shared;
    const StoredVersion& version = *save.version;
    changed_.insert(version.topic);
    if (!outcome) {
        save.file = {};
        if (may_wait(save, outcome.error())) {
            versions_.undo(version);
            refused_.emplace_back(shared, outcome.error());
            return;
        }
        if (!save.done)
            give_up(save, version.topic, version.revision.newest, version.storage, outcome.error());
        std::ignore = versions_.remove(version);
        if (save.done) save.done(tl::unexpected(outcome.error()), out);
        return;
    }
    versions_.set_saved(version, save.summary, save.file.size() + save.linked_bytes);
    count_wear(save);
    reporter_.report(out,
                     EventKind::VersionSaved,
                     {{"topic", version.topic},
                      {"version", std::to_string(version.name.number)},
                      {"source", fmt::format("{}", fmt::join(version.summary.sources, ","))},
                      {"samples", std::to_string(version.revision.samples)}});
    if (save.done) save.done(version.name.number, out);
}

}  // namespace durability::store
