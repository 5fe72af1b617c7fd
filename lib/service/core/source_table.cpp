#include "service/core/source_table.hpp"

#include "base/invariant.hpp"
#include "discovery/endpoint_location.hpp"
#include "discovery/peer_facts.hpp"
#include "model/ros_names.hpp"
#include "service/core/publisher_records.hpp"

#include <algorithm>

namespace durability::service {
namespace {

constexpr std::size_t most_synchronized_sources = 1'024;

// For a returning source, whose end the daemon may have missed.
void note_downtime(PublisherLife& life, const GroupKey& key) {
    const Publisher& publisher = life.publisher;
    // A time in which the rules have left out the topic counts as a downtime too.
    if (publisher.is_live()) life.ended = MonoTime::min();
    // An exit that the store lacks has waited behind samples, and these may be lost with it.
    const bool has_unstored_exit = publisher.end == Publisher::End::exit &&
                                   key.ownership == OwnershipKind::exclusive &&
                                   !publisher.is_of_earlier_boot;
    if (publisher.is_live() || has_unstored_exit) life.was_live_before_start = true;
}

// See PublisherLife::restarted_at.
void restore_restart_time(PublisherLife& life, const store::KnownWriter& writer) {
    const Arrival restarted_after = life.publisher.restarted_after;
    if (restarted_after != 0 && restarted_after < writer.last_arrival && !life.restarted_at.valid())
        life.restarted_at = writer.last_written;
}

}  // namespace

// --- rows

PublisherLife& SourceTable::row(const Guid& source) {
    const auto [entry, is_new] = lives_.try_emplace(source);
    // A source that returns during its purge begins anew.
    if (is_new && replaced_.contains(source)) on_forgotten_(source);
    return entry->second;
}

void SourceTable::update(const Guid& source, const Change& change) {
    const bool is_new = !contains(source);
    Publisher& publisher = row(source).publisher;
    const Publisher before = publisher;
    change(publisher);
    if (!is_new && publisher == before) return;
    changes_.sources.insert(source);
    save_publisher(context_, source, before, publisher);
}

std::optional<PublisherLife> SourceTable::take_row(const Guid& source) {
    auto life = lives_.extract(source);
    if (life.empty()) return std::nullopt;
    changes_.topics.insert(life.mapped().topic);
    const Publisher& gone = life.mapped().publisher;
    const bool may_return = gone.end != Publisher::End::exit || gone.endpoint != Guid{};
    if (gone.seen_clock == WriterClock::synchronized && may_return && !gone.location.is_local) {
        if (synchronized_.size() == most_synchronized_sources) synchronized_.pop_front();
        synchronized_.push_back(source);
    }
    return std::move(life.mapped());
}

void SourceTable::erase_records(const Guid& source, const Publisher& removed) {
    const bool has_returned = contains(source);
    erase_publisher(context_, source, removed, has_returned ? &of(source) : nullptr);
    if (!has_returned) on_forgotten_(source);
}

// --- the start

void SourceTable::restore(const store::Record& record) {
    if (record.kind != store::RecordKind::identity) return;
    restore_extension(record, lives_);
    has_lost_records_ = has_lost_records_ || has_type(record, store::RecordType::records_lost);
    if (const auto source = source_of_key(store::RecordType::publisher, record.key)) {
        const auto stored = decode_publisher(record.value);
        if (!stored) return;
        lives_[*source].publisher = with_extensions(*stored, of(*source));
        restore(*source, *stored, is_first_of_boot_);
    } else if (const auto author = source_of_key(store::RecordType::author, record.key)) {
        const auto stored = decode_author(record.value);
        if (!stored) return;
        restore(*author, *stored, is_first_of_boot_);
        context_.erase(record.kind, record.key);
    } else if (const auto repaired = source_of_key(store::RecordType::repaired, record.key)) {
        // This record sorts behind the publisher's present one, and its age is unknown.
        const auto stored = decode_publisher(record.value);
        if (stored && (of(*repaired).origin == Publisher::Origin::old_store ||
                       of(*repaired).origin == Publisher::Origin::lost))
            restore(*repaired, *stored, true);
        context_.erase(record.kind, record.key);
    }
}

void SourceTable::restore(const Guid& source, Publisher stored, bool is_of_earlier_boot) {
    stored = with_extensions(std::move(stored), of(source));
    update(source, [&](Publisher& publisher) {
        publisher = stored;
        if (!is_of_earlier_boot) return;
        publisher.is_of_earlier_boot = true;
        publisher.ended_at = MonoTime::min();
        publisher.held_since = MonoTime::max();
        if (publisher.is_live()) publisher.end = Publisher::End::unknown;
    });
    lives_.at(source).was_live_before_start =
        stored.is_live() && (!is_of_earlier_boot || !stored.location.is_local);
    if (of(source).is_live()) lives_.at(source).absent_endpoint = stored.endpoint;
    for (const auto& [frame, order] : stored.frames)
        last_received_ = std::max(last_received_, order.received);
}

void SourceTable::on_group_opened(ServedGroup& group, const store::OpenedGroup& stored) {
    for (const store::KnownWriter& writer : stored.writers) {
        group.authors.insert(writer.source_writer);
        if (!writer.retired && !group.has_writer_of(writer.source_writer))
            group.returning.insert(writer.source_writer);
        // The last run may have ended before it had recorded the restart of a persistence GUID.
        const Publisher& known = of(writer.source_writer);
        if (known.endpoint != Guid{} && known.restarted_after < writer.restarted_after)
            on_restarted(writer.source_writer, writer.restarted_after);
        if (contains(writer.source_writer))
            restore_restart_time(lives_.at(writer.source_writer), writer);
    }
    for (const Guid& source : group.authors) {
        const bool is_new = !contains(source);
        const bool may_live = group.returning.contains(source) || group.has_writer_of(source);
        update(source, [&](Publisher& publisher) {
            if (is_new) publisher.is_of_earlier_boot = is_first_of_boot_;
            if (has_lost_records_ && publisher.origin == Publisher::Origin::old_store)
                publisher.origin = Publisher::Origin::lost;
            if (publisher.is_live() && !may_live) publisher.end = Publisher::End::unknown;
        });
        PublisherLife& life = lives_.at(source);
        life.topic = group.meta.key.topic;
        if (group.returning.contains(source)) note_downtime(life, group.meta.key);
    }
    note_emptied(stored);
    changes_.topics.insert(group.meta.key.topic);
}

// --- live, returning, silent and ended

SourceWriter& SourceTable::add_writer(ServedGroup& group,
                                      const discovery::EndpointData& writer,
                                      const Location& location,
                                      MonoTime now) {
    SourceWriter& added = group.writers[writer.guid];
    added.data = writer;
    added.source = writer.persistence_guid.value_or(writer.guid);
    added.location = location;
    if (life_of(added.source).absent_endpoint == writer.guid) on_stayed(added.source);
    // Another endpoint is a new run of the program, which has not matched the readers before.
    const bool is_same_run = life_of(added.source).absent_endpoint == Guid{} &&
                             (added.source == writer.guid || of(added.source).is_live());
    // A writer on another host that answers late may have been out of the readers' reach too.
    const bool has_stayed = stop_awaiting(group, added.source) && is_same_run &&
                            (location.is_local || now <= after(group.opened, Timing::host_answer));
    added.appeared = has_stayed ? MonoTime::min() : now;
    context_.groups.index_writer(writer.guid, group);
    return added;
}

void SourceTable::on_stayed(const Guid& source) {
    if (contains(source)) lives_.at(source).absent_endpoint = {};
}

void SourceTable::remove_writer(ServedGroup& group, const Guid& writer, MonoTime now) {
    if (const auto life = lives_.find(group.writers.at(writer).source); life != lives_.end())
        life->second.removed = now;
    release_writer(group, writer);
    if (group.policy.is_cover()) changes_.topics.insert(group.meta.key.topic);
    if (group.writers.empty()) group.unpublished_since = now;
}

void SourceTable::release_writer(ServedGroup& group, const Guid& writer) {
    invariant(group.writers.contains(writer), "a writer leaves the group that records it");
    context_.groups.forget_writer(writer);
    group.writers.erase(writer);
}

void SourceTable::release_writers(ServedGroup& group) {
    for (const auto& [guid, writer] : std::exchange(group.writers, {})) {
        context_.groups.forget_writer(guid);
        closed_.erase(writer.source);
    }
}

bool SourceTable::stop_awaiting(ServedGroup& group, const Guid& source) {
    return group.returning.erase(source);
}

void SourceTable::on_alive(const ServedGroup& group,
                           const SourceWriter& writer,
                           const Publisher& seen) {
    changes_.topics.insert(group.meta.key.topic);
    const auto life = lives_.find(writer.source);
    if (life == lives_.end()) return;
    life->second.topic = group.meta.key.topic;
    life->second.is_discovered = true;
    life->second.is_emptied = false;
    update(writer.source, [&](Publisher& publisher) {
        if (!publisher.is_live()) publisher.cover_end = Publisher::CoverEnd::none;
        publisher.process_end = {};
        publisher.ended_at = MonoTime::min();
        publisher.origin = Publisher::Origin::discovered;
        publisher.is_displaced = false;
        publisher.end = Publisher::End::none;
        publisher.location = seen.location;
        publisher.program = seen.program;
        publisher.vendor = seen.vendor;
        if (!seen.node.empty()) publisher.node = seen.node;
        publisher.is_of_earlier_boot = false;
        publisher.held_since = MonoTime::max();
    });
}

void SourceTable::probe(const Guid& source) {
    changes_.probes.push_back(source);
    if (life_of(source).probe_order == 0) lives_.at(source).probe_order = ++last_order_;
}

void SourceTable::on_probed(const Guid& source, MonoTime now) {
    if (contains(source)) lives_.at(source).probed = std::min(life_of(source).probed, now);
}

void SourceTable::on_heard(const Guid& source, MonoTime now) {
    if (!contains(source)) return;
    PublisherLife& life = lives_.at(source);
    if (now > after(std::exchange(life.probed, MonoTime::max()), Timing::unreachable) &&
        !life.publisher.location.is_on_this_machine())
        life.returned = now;
}

void SourceTable::on_answered(const ServedGroup& group, const Guid& source) {
    if (!invariant(of(source).is_live(), "a source that answers is live")) return;
    lives_.at(source).answer_order = ++last_order_;
    lives_.at(source).probe_order = 0;
    changes_.topics.insert(group.meta.key.topic);
}

bool SourceTable::on_end(ServedGroup& group,
                         const Guid& source,
                         Publisher::End end,
                         MonoTime last_heard) {
    invariant(end != Publisher::End::none, "an end has a kind");
    // A goodbye can be read after the closed port was noticed.
    if (!contains(source) || (!of(source).is_live() && end != Publisher::End::exit)) return false;
    changes_.topics.insert(group.meta.key.topic);
    PublisherLife& life = lives_.at(source);
    last_heard = life.ended = std::max(life.ended, last_heard);
    life.end_order = ++last_order_;
    if (end == Publisher::End::exit) life.probe_order = 0;
    group.restarts.note_run(ending_of(source).name, life.appeared, last_heard);
    const bool may_have_exited = end == Publisher::End::crash && last_heard < deaf_until_ &&
                                 of(source).location.is_on_this_machine();
    update(source, [&](Publisher& publisher) {
        publisher.end = may_have_exited ? Publisher::End::unknown : end;
        publisher.ended_at = last_heard;
    });
    return true;
}

void SourceTable::on_run_ended(const Guid& source, MonoTime last_heard) {
    if (contains(source)) lives_.at(source).ended = std::max(lives_.at(source).ended, last_heard);
}

void SourceTable::on_port_closed(const ServedGroup& group, const Guid& source) {
    invariant(!of(source).is_live(), "a source with a closed port has ended");
    if (closed_.try_emplace(source, ending_of(source)).second && group.policy.is_cover())
        changes_.topics.insert(group.meta.key.topic);
}

SourceTable::Ending SourceTable::ending_of(const Guid& source) const {
    const Publisher& publisher = of(source);
    const std::string_view how = name_of_end(publisher);
    if (how.empty() && has_crashed(source)) return closed_.at(source);
    return {publisher.node.empty() ? publisher.program : publisher.node, how, publisher.ended_at};
}

SourceTable::Ending SourceTable::take_ending(const Guid& source) {
    Ending ending = ending_of(source);
    ending.has_closed_port = closed_.erase(source) != 0;
    return ending;
}

// --- authors

void SourceTable::on_first_write(ServedGroup& group,
                                 const SourceWriter& writer,
                                 const Publisher& seen,
                                 MonoTime now) {
    group.authors.insert(writer.source);
    if (!contains(writer.source)) row(writer.source).appeared = writer.appeared;
    lives_.at(writer.source).first_write = now;
    changes_.sources.insert(writer.source);
    on_alive(group, writer, seen);
    if (std::erase(synchronized_, writer.source) != 0)
        on_clock(writer.source, WriterClock::synchronized);
    if (writer.source != writer.data.guid)
        update(writer.source, [&](Publisher& publisher) { publisher.endpoint = writer.data.guid; });
}

void SourceTable::on_copy(
    ServedGroup& group, const Guid& source, const Location& sender, bool is_daemon, MonoTime now) {
    group.authors.insert(source);
    purging_.erase(source);
    if (!is_daemon && of(source).origin == Publisher::Origin::copied)
        update(source, [](Publisher& publisher) { publisher.program = a_router; });
    if (contains(source)) return;
    update(source, [&](Publisher& publisher) {
        publisher.origin = Publisher::Origin::copied;
        publisher.location = sender;
        publisher.program = is_daemon ? another_daemon : a_router;
    });
    lives_.at(source).first_write = now;
    lives_.at(source).end_order = ++last_order_;
}

void SourceTable::on_put(const Guid& source, const Publisher& publisher, MonoTime written) {
    lives_[source] = {.publisher = publisher, .first_write = written, .end_order = ++last_order_};
}

void SourceTable::on_clone(ServedGroup& group, const Guid& clone, const Publisher& publisher) {
    invariant(!publisher.is_live(), "a clone has no writer");
    update(clone, [&](Publisher& added) { added = publisher; });
    group.authors.insert(clone);
}

void SourceTable::on_move(ServedGroup& from, ServedGroup& to, const Guid& source) {
    invariant(from.authors.contains(source), "only an author has samples to move");
    if (stop_awaiting(from, source) && !to.has_writer_of(source)) to.returning.insert(source);
    to.authors.insert(source);
}

bool SourceTable::add_author(ServedGroup& group, const Guid& source) {
    return group.authors.insert(source);
}

void SourceTable::remove_author(ServedGroup& group, const Guid& source) {
    group.authors.erase(source);
}

void SourceTable::purge(const ServedGroup& group, const Guid& source) {
    if (purging_.insert(source).second)
        context_.commands.emplace_back(store::PurgeSamples{0, group.handle, source, {}});
}

void SourceTable::purge_replaced(ServedGroup& group, const Guid& source) {
    invariant(!of(source).is_live(), "a live source has no successor");
    context_.commands.emplace_back(store::PurgeSamples{0, group.handle, source, {}});
    group.authors.erase(source);
    if (auto life = take_row(source)) replaced_.insert_or_assign(source, *std::move(life));
}

void SourceTable::on_purged(const store::SamplesPurged& answer) {
    if (!answer.source_writer) return;
    const Guid& source = *answer.source_writer;
    ServedGroup* const group = context_.groups.find(answer.group);
    if (purging_.erase(source) != 0 && answer.samples && !of(source).is_live()) {
        if (group != nullptr) group->authors.erase(source);
        forget(source);
    }
    auto life = replaced_.extract(source);
    if (life.empty()) return;
    if (answer.samples || contains(source)) return erase_records(source, life.mapped().publisher);
    lives_.insert(std::move(life));
    if (group != nullptr) group->authors.insert(source);
}

bool SourceTable::on_forgotten(const store::WriterForgotten& forgotten) {
    const Guid& source = forgotten.source_writer;
    if (ServedGroup* const group = context_.groups.find(forgotten.group)) {
        if (group->has_writer_of(source) || group->is_relayed(source)) return false;
        group->authors.erase(source);
        // A writer that changed its partitions has samples in two groups.
        for (const ServedGroup* other : context_.groups.of_topic(group->meta.key.topic)) {
            if (other->authors.contains(source)) return false;
        }
    }
    forget(source);
    return true;
}

void SourceTable::forget(const Guid& source) {
    if (const auto life = take_row(source)) erase_records(source, life->publisher);
}

void SourceTable::forget_all_but(const std::set<Guid>& sources) {
    for (auto at = lives_.begin(); at != lives_.end();) {
        const Guid source = at++->first;
        if (!sources.contains(source)) forget(source);
    }
}

// --- other facts of a row

void SourceTable::amend(const Guid& source, const Change& change) {
    const Publisher::End end = of(source).end;
    update(source, change);
    invariant(of(source).end == end, "only the table of sources ends or revives a source");
}

void SourceTable::inherit_frame(const Guid& source, const std::string& frame) {
    lives_.at(source).publisher.inherited_frames.insert(frame);
}

bool SourceTable::on_imported(const Guid& source, Arrival through) {
    const Publisher& known = of(source);
    const bool is_remote = known.origin == Publisher::Origin::copied || !known.location.is_local;
    if (!is_remote || known.is_imported) return false;
    lives_.at(source).publisher.is_imported = true;
    lives_.at(source).imported_through = through;
    save_import(context_, source, through);
    return true;
}

void SourceTable::note_emptied(const store::OpenedGroup& stored) {
    for (const store::KnownWriter& writer : stored.writers) {
        if (writer.retained == 0) on_emptied(writer.source_writer);
    }
}

void SourceTable::on_emptied(const Guid& source) {
    if (contains(source) && !of(source).is_live()) lives_.at(source).is_emptied = true;
}

void SourceTable::on_clock(const Guid& source, WriterClock clock) {
    if (contains(source) && of(source).seen_clock != WriterClock::synchronized)
        update(source, [&](Publisher& publisher) { publisher.seen_clock = clock; });
}

void SourceTable::on_autodisposed(const Guid& source, SequenceNumber last) {
    if (contains(source))
        update(source, [&](Publisher& publisher) { publisher.autodisposed_at = last; });
}

void SourceTable::on_restarted(const Guid& source, Arrival last) {
    if (contains(source))
        update(source, [&](Publisher& publisher) {
            publisher.restarted_after = last;
            publisher.copied_through = {};
        });
}

void SourceTable::on_restarting(const SourceWriter& writer) {
    if (contains(writer.source)) lives_.at(writer.source).restarted_at = writer.data.created;
}

void SourceTable::on_delayed(const SampleMeta& sample) {
    if (const auto life = lives_.find(sample.id.writer); life != lives_.end())
        life->second.delayed_write = sample.source_timestamp;
}

void SourceTable::on_copied(const SampleId& last) {
    if (contains(last.writer) && of(last.writer).copied_through < last.number)
        update(last.writer, [&](Publisher& publisher) { publisher.copied_through = last.number; });
}

void SourceTable::on_overtaken(const Guid& source, Overtaken samples) {
    if (!contains(source)) return;
    const Overtaken known = of(source).overtaken;
    if (known.contains(samples.from)) samples = {known.from, std::max(known.until, samples.until)};
    if (samples != known)
        update(source, [&](Publisher& publisher) { publisher.overtaken = samples; });
}

WriteOrder SourceTable::on_write(const Guid& source, Timestamp written, bool is_copy) {
    const WriteOrder order{of(source).is_live() && !is_copy ? ++last_received_ : 0, written};
    if (const auto life = lives_.find(source); life != lives_.end())
        life->second.last_write = order;
    return order;
}

std::uint64_t SourceTable::reserve_write_order(std::uint64_t count) {
    return std::exchange(last_received_, last_received_ + count);
}

// --- queries

const PublisherLife& SourceTable::life_of(const Guid& source) const {
    static const PublisherLife unknown;
    const auto life = lives_.find(source);
    return life == lives_.end() ? unknown : life->second;
}

std::vector<const PublisherLife*> SourceTable::lives_on(const GroupKey& key) const {
    std::vector<const PublisherLife*> lives;
    for (const ServedGroup* group : context_.groups.of_topic(key.topic)) {
        const GroupKey& other = group->meta.key;
        if (other.type != key.type || other.partitions != key.partitions) continue;
        for (const Guid& source : group->authors) {
            if (const auto life = lives_.find(source);
                life != lives_.end() && !life->second.publisher.is_stranger)
                lives.push_back(&life->second);
        }
    }
    return lives;
}

std::vector<Guid> SourceTable::sources_of(const GuidPrefix& participant) const {
    std::vector<Guid> sources;
    for (auto at = lives_.lower_bound({participant, {}});
         at != lives_.end() && at->first.prefix == participant;
         ++at)
        sources.push_back(at->first);
    return sources;
}

bool SourceTable::is_fastdds(const Guid& source) const {
    return discovery::is_fastdds(source.prefix) || of(source).vendor == vendor::eprosima;
}

bool SourceTable::has_synchronized_writer(const std::string& topic, const Location& host) const {
    const auto is_synchronized = [&](const auto& entry) {
        return discovery::have_same_host(entry.second.location, host) &&
               of(entry.second.source).clock() == WriterClock::synchronized;
    };
    return !host.host.empty() &&
           std::ranges::any_of(context_.groups.of_topic(topic), [&](const ServedGroup* group) {
               return std::ranges::any_of(group->writers, is_synchronized);
           });
}

bool SourceTable::has_samples_of(const GuidPrefix& participant) const {
    return !sources_of(participant).empty();
}

std::set<Guid> SourceTable::live_sources(const std::string& topic) const {
    std::set<Guid> live;
    for (const ServedGroup* group : context_.groups.of_topic(topic)) {
        for (const Guid& source : group->returning) {
            if (of(source).is_live()) live.insert(source);
        }
        for (const auto& [guid, writer] : group->writers) {
            if (is_silent(*group, writer)) continue;
            live.insert(writer.source);
            live.insert(writer.relayed.origins().begin(), writer.relayed.origins().end());
        }
    }
    return live;
}

bool SourceTable::is_silent(const ServedGroup& group, const SourceWriter& writer) const {
    return group.authors.contains(writer.source) && !of(writer.source).is_live();
}

bool SourceTable::has_crashed(const Guid& source) const {
    return closed_.contains(source) && !of(source).is_live();
}

// Another run of a persistence GUID may have had other settings, so its copies prove nothing.
Location SourceTable::corrected(Location seen, const std::string& topic, const Guid& source) const {
    const auto is_shared = [&](const ServedGroup* group) {
        return !group->meta.key.stays_on_host && group->authors.contains(source);
    };
    if (seen.is_confined && seen.is_local && seen.is_unicast_peer && !seen.has_only_loopback &&
        of(source).copied_through.value > 0 && of(source).endpoint == Guid{} &&
        std::ranges::any_of(context_.groups.of_topic(topic), is_shared))
        seen.is_confined = seen.is_unicast_peer = false;
    return seen;
}

Location SourceTable::location_of(const discovery::EndpointData& writer,
                                  const discovery::Spdp& spdp) const {
    return corrected(discovery::location_of(spdp, writer), parent_topic(writer.topic), writer.guid);
}

bool SourceTable::unconfine(const std::string& topic, const Guid& source) {
    const Location location = corrected(of(source).location, topic, source);
    if (location == of(source).location) return false;
    update(source, [&](Publisher& publisher) { publisher.location = location; });
    return true;
}

bool SourceTable::is_listed_after_crash(const discovery::EndpointData& writer,
                                        const discovery::Spdp& spdp) const {
    const discovery::RemoteParticipant* const owner = spdp.find(writer.guid.prefix);
    const Publisher& known = of(writer.persistence_guid.value_or(writer.guid));
    return owner != nullptr && owner->is_client() && known.end == Publisher::End::crash &&
           (!writer.persistence_guid || known.endpoint == writer.guid);
}

}  // namespace durability::service
