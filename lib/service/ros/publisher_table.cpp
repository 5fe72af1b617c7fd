#include "service/ros/publisher_table.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "discovery/peer_facts.hpp"
#include "model/map_topics.hpp"
#include "model/put_writer.hpp"
#include "service/core/identity.hpp"
#include "service/ros/map_succession.hpp"
#include "service/rules/contract_resolver.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/static_transforms.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// Adds the members of `known` that have records of their own.
Publisher with_other_records(Publisher decoded, const Publisher& known) {
    decoded.location.scope = known.location.scope;
    apply_ipv6(decoded.location, encode_ipv6(known.location));
    decoded.is_imported = known.is_imported;
    decoded.is_displaced = known.is_displaced;
    return decoded;
}

}  // namespace

template <class Change>
void PublisherTable::update(const Guid& source, const Change& change) {
    const auto [entry, is_new] = lives_.try_emplace(source);
    Publisher& publisher = entry->second.publisher;
    const Publisher before = publisher;
    change(publisher);
    if (!is_new && publisher == before) return;
    changed_sources_.insert(source);
    // First, so that a crash leaves no publisher with a wider scope than it had.
    if (publisher.location.scope != before.location.scope) {
        context_.save(store::RecordKind::identity,
                      source_key(SourceRecord::scope, source),
                      encode(publisher.location.scope));
    }
    if (Buffer ipv6 = encode_ipv6(publisher.location); ipv6 != encode_ipv6(before.location)) {
        const Buffer key = source_key(SourceRecord::ipv6, source);
        if (ipv6.empty()) {
            context_.erase(store::RecordKind::identity, key);
        } else {
            context_.save(store::RecordKind::identity, key, std::move(ipv6));
        }
    }
    if (publisher.is_displaced && !before.is_displaced)
        context_.save(
            store::RecordKind::identity, source_key(SourceRecord::displaced, source), {1});
    if (!publisher.is_displaced && before.is_displaced)
        context_.erase(store::RecordKind::identity, source_key(SourceRecord::displaced, source));
    context_.save(store::RecordKind::identity,
                  source_key(SourceRecord::publisher, source),
                  encode(publisher));
}

void PublisherTable::restore(const store::Record& record) {
    if (record.kind != store::RecordKind::identity) return;
    if (const auto source = source_of_key(SourceRecord::scope, record.key)) {
        // A scope that cannot be read overlaps no other.
        lives_[*source].publisher.location.scope =
            decode_scope(record.value).value_or(discovery::Scope{.has_udp = false});
        return;
    }
    if (const auto source = source_of_key(SourceRecord::ipv6, record.key))
        return apply_ipv6(lives_[*source].publisher.location, record.value);
    if (const auto source = source_of_key(SourceRecord::imported, record.key)) {
        lives_[*source].publisher.is_imported = true;
        lives_[*source].imported_through = ByteReader(record.value).u64();
    }
    if (const auto source = source_of_key(SourceRecord::displaced, record.key))
        lives_[*source].publisher.is_displaced = true;
    has_lost_records_ = has_lost_records_ || record.key == Buffer{store::records_lost_key};
    if (const auto source = source_of_key(SourceRecord::publisher, record.key)) {
        const auto stored = decode_publisher(record.value);
        if (!stored) return;
        lives_[*source].publisher = with_other_records(*stored, of(*source));
        restore(*source, *stored, is_first_of_boot_);
    } else if (const auto author = source_of_key(SourceRecord::author, record.key)) {
        const auto stored = decode_author(record.value);
        if (!stored) return;
        restore(*author, *stored, is_first_of_boot_);
        context_.erase(record.kind, record.key);
    } else if (const auto repaired = source_of_key(SourceRecord::repaired, record.key)) {
        // Its key sorts behind that of the publisher's present record. Its age is unknown.
        const auto stored = decode_publisher(record.value);
        if (stored && (of(*repaired).origin == Publisher::Origin::old_store ||
                       of(*repaired).origin == Publisher::Origin::lost))
            restore(*repaired, *stored, true);
        context_.erase(record.kind, record.key);
    }
}

void PublisherTable::restore(const Guid& source, Publisher stored, bool is_of_earlier_boot) {
    stored = with_other_records(std::move(stored), of(source));
    update(source, [&](Publisher& publisher) {
        publisher = stored;
        if (!is_of_earlier_boot) return;
        publisher.is_of_earlier_boot = true;
        publisher.ended_at = MonoTime::min();
        publisher.held_since = MonoTime::max();
        if (publisher.is_live()) publisher.end = Publisher::End::unknown;
    });
    lives_.at(source).was_live_before_start = of(source).is_live();
    for (const auto& [frame, order] : stored.frames)
        last_received_ = std::max(last_received_, order.received);
}

void PublisherTable::check_imports(const store::OpenedGroup& stored) {
    for (const store::KnownWriter& writer : stored.writers) {
        if (writer.newest_value > life_of(writer.source_writer).imported_through)
            end_import(writer.source_writer);
    }
}

void PublisherTable::on_group_opened(const ServedGroup& group) {
    for (const Guid& source : group.authors) {
        const bool is_new = !lives_.contains(source);
        const bool may_live = group.returning.contains(source) || group.has_writer_of(source);
        update(source, [&](Publisher& publisher) {
            if (is_new) publisher.is_of_earlier_boot = is_first_of_boot_;
            if (has_lost_records_ && publisher.origin == Publisher::Origin::old_store)
                publisher.origin = Publisher::Origin::lost;
            if (publisher.is_live() && !may_live) publisher.end = Publisher::End::unknown;
        });
        lives_.at(source).topic = group.meta.key.topic;
    }
    check_frames(group.meta.key);
    changed_topics_.insert(group.meta.key.topic);
}

void PublisherTable::on_alive(const ServedGroup& group,
                              const SourceWriter& writer,
                              const Publisher& seen) {
    changed_topics_.insert(group.meta.key.topic);
    note_namesake(group, writer, seen);
    const auto life = lives_.find(writer.source);
    if (life == lives_.end()) return;
    life->second.topic = group.meta.key.topic;
    life->second.is_discovered = true;
    update(writer.source, [&](Publisher& publisher) {
        if (!publisher.is_live()) publisher.cover_end = Publisher::CoverEnd::none;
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

// A namesake that seems to live is probed: if it is never heard again, the writer is its return.
void PublisherTable::note_namesake(const ServedGroup& group,
                                   const SourceWriter& writer,
                                   const Publisher& seen) {
    for (const ServedGroup* other : context_.groups.of_topic(group.meta.key.topic)) {
        if (!other->policy.is_cover() || other->meta.key.partitions != group.meta.key.partitions)
            continue;
        for (const Guid& source : other->authors) {
            const auto found = lives_.find(source);
            if (found == lives_.end() || source == writer.source) continue;
            PublisherLife& old = found->second;
            if (writer.appeared <= std::max(old.appeared, old.namesake_appeared) ||
                !is_same_node(old.publisher, seen, keeps_one_value(*other)))
                continue;
            old.namesake_appeared = writer.appeared;
            if (old.publisher.is_live()) {
                probes_.push_back(source);
            } else if (writer.appeared > old.ended) {
                end_cover(source, Publisher::CoverEnd::node_returned);
            }
        }
    }
}

void PublisherTable::on_first_write(ServedGroup& group,
                                    const SourceWriter& writer,
                                    const Publisher& seen,
                                    MonoTime now) {
    group.authors.insert(writer.source);
    const auto [life, is_new] = lives_.try_emplace(writer.source);
    if (is_new) life->second.appeared = writer.appeared;
    life->second.first_write = now;
    changed_sources_.insert(writer.source);
    on_alive(group, writer, seen);
    if (std::erase(synchronized_, writer.source) != 0)
        on_clock(writer.source, WriterClock::synchronized);
    if (writer.source != writer.data.guid)
        update(writer.source, [&](Publisher& publisher) { publisher.endpoint = writer.data.guid; });
    // One node's transforms or part say nothing about those of the others.
    if (has_frames(group) || (has_parts(group) && restart_replaces(group))) return;
    end_holds(group);
}

void PublisherTable::release_imported_map(const ServedGroup& group,
                                          const store::OpenedGroup& stored) {
    const auto is_published = [this](const store::KnownWriter& writer) {
        return writer.newest_value != 0 && !is_put_writer(writer.source_writer) &&
               !of(writer.source_writer).is_imported;
    };
    if (is_map(group.meta.key) && std::ranges::none_of(stored.writers, is_published))
        end_holds(group);
}

void PublisherTable::end_holds(const ServedGroup& group) {
    changed_topics_.insert(group.meta.key.topic);
    for (const Guid& source : group.authors) {
        if (of(source).is_of_earlier_boot)
            update(source, [](Publisher& old) { old.held_since = MonoTime::min(); });
    }
}

void PublisherTable::on_copy(ServedGroup& group,
                             const Guid& source,
                             const discovery::Location& sender,
                             bool is_daemon,
                             MonoTime now) {
    group.authors.insert(source);
    purging_.erase(source);
    if (!is_daemon && of(source).origin == Publisher::Origin::copied)
        update(source, [](Publisher& publisher) { publisher.program = a_router; });
    if (lives_.contains(source)) return;
    update(source, [&](Publisher& publisher) {
        publisher.origin = Publisher::Origin::copied;
        publisher.location = sender;
        publisher.program = is_daemon ? another_daemon : a_router;
    });
    lives_.at(source).first_write = now;
    lives_.at(source).end_order = ++last_order_;
}

void PublisherTable::on_put(const Guid& source, const Publisher& publisher, MonoTime written) {
    lives_[source] = {.publisher = publisher, .first_write = written, .end_order = ++last_order_};
}

void PublisherTable::look_for_successor(const std::string& topic, const Guid& source) {
    changed_sources_.insert(source);
    changed_topics_.insert(topic);
}

bool PublisherTable::on_imported(const Guid& source, Arrival through) {
    const Publisher& known = of(source);
    const bool is_remote = known.origin == Publisher::Origin::copied || !known.location.is_local;
    if (!is_remote || known.is_imported) return false;
    lives_.at(source).publisher.is_imported = true;
    lives_.at(source).imported_through = through;
    Buffer value;
    ByteWriter(value).u64(through);
    context_.save(
        store::RecordKind::identity, source_key(SourceRecord::imported, source), std::move(value));
    return true;
}

// The import did not have a writer's further samples. A put has none.
void PublisherTable::end_import(const Guid& source) {
    if (!of(source).is_imported || is_put_writer(source)) return;
    update(source,
           [](Publisher& publisher) { publisher.is_imported = publisher.is_displaced = false; });
    context_.erase(store::RecordKind::identity, source_key(SourceRecord::imported, source));
}

// As a copy, the clone is ordered by its timestamps, and not by its late arrival.
void PublisherTable::clone_for_confined(ServedGroup& group, const Guid& source) {
    if (is_put_writer(source) || !is_delivered(group.meta.key.topic)) return;
    const PublisherLife& life = life_of(source);
    const Guid clone =
        put_writer_guid(std::hash<Guid>{}(source) ^ life.imported_through, 0, group.meta.key.keyed);
    update(clone, [&](Publisher& publisher) {
        publisher = {.origin = Publisher::Origin::copied,
                     .end = Publisher::End::exit,
                     .location = life.publisher.location,
                     .node = life.publisher.node,
                     .frames = life.publisher.frames,
                     .vendor = discovery::is_fastdds(source.prefix) ? vendor::eprosima
                                                                    : life.publisher.vendor,
                     .is_displaced = true};
    });
    on_imported(clone, store::max_arrival);
    group.authors.insert(clone);
    context_.commands.emplace_back(store::CloneWriter{group.handle, source, clone});
}

std::uint64_t PublisherTable::reserve_frame_order(std::uint64_t count) {
    return std::exchange(last_received_, last_received_ + count);
}

void PublisherTable::on_sample(ServedGroup& group, const SampleMeta& meta, ByteView payload) {
    const Guid& source = meta.id.writer;
    const Publisher& known = of(source);
    if (known.is_imported) {
        clone_for_confined(group, source);
        end_import(source);
    }
    if (known.outdated_for != Publisher::Readers::none)
        update(source,
               [](Publisher& publisher) { publisher.outdated_for = Publisher::Readers::none; });
    const std::string& topic = group.meta.key.topic;
    const bool may_have_frames = is_static_transforms(group.meta.key);
    if (!may_have_frames && !group.policy.is_cover()) return;
    const WriteOrder order{of(source).is_live() ? ++last_received_ : 0, meta.source_timestamp};
    if (const auto life = lives_.find(source); life != lives_.end())
        life->second.last_write = order;
    if (!may_have_frames) return;
    update(source, [&](Publisher& publisher) {
        for (const std::string& frame : placed_frames(payload)) {
            publisher.inherited_frames.erase(frame);
            if (publisher.frames.contains(frame)) {
                lives_.at(source).unrecorded_frames[frame] = publisher.with_clock(order);
            } else if (publisher.frames.size() < max_transforms) {
                publisher.frames[frame] = order;
                lives_.at(source).unrecorded_frames.erase(frame);
            }
        }
    });
    record_frames(group);
    check_frames(group.meta.key);
    changed_topics_.insert(topic);
}

// One transform suffices, so that a malformed message cannot outdate those of other broadcasters.
void PublisherTable::check_frames(const GroupKey& key) {
    if (!is_static_transforms(key)) return;
    const auto may_have_frames = [](const PublisherLife* life) {
        const Publisher& publisher = life->publisher;
        return !publisher.frames.empty() || publisher.origin == Publisher::Origin::old_store ||
               publisher.origin == Publisher::Origin::lost;
    };
    for (ServedGroup* group : context_.groups.of_topic(key.topic)) {
        const std::vector<const PublisherLife*> lives = lives_on(group->meta.key);
        group->lacks_frames = !lives.empty() && std::ranges::none_of(lives, may_have_frames);
    }
}

void PublisherTable::on_end(const ServedGroup& group,
                            const Guid& source,
                            Publisher::End end,
                            MonoTime last_heard) {
    const auto life = lives_.find(source);
    if (life == lives_.end()) return;
    // A goodbye can be read after the closed port was noticed.
    if (!life->second.publisher.is_live() && end != Publisher::End::exit) return;
    changed_topics_.insert(group.meta.key.topic);
    life->second.ended = last_heard;
    life->second.end_order = ++last_order_;
    if (ServedGroup* const own = context_.groups.find(group.meta.key)) {
        const Publisher& ended = life->second.publisher;
        own->restarts.note_run(
            ended.node.empty() ? ended.program : ended.node, life->second.appeared, last_heard);
    }
    const bool may_have_exited = end == Publisher::End::crash && last_heard < deaf_until_ &&
                                 of(source).location.is_on_this_machine();
    update(source, [&](Publisher& publisher) {
        publisher.end = may_have_exited ? Publisher::End::unknown : end;
        publisher.ended_at = last_heard;
    });
    if (!life->second.unrecorded_frames.empty()) record_frames(group);
    if (life->second.namesake_appeared > last_heard)
        end_cover(source, Publisher::CoverEnd::node_returned);
}

void PublisherTable::on_answered(const ServedGroup& group, const Guid& source) {
    if (is_kept_map(group) && must_prove_life(life_of(source), lives_on(group.meta.key))) {
        lives_.at(source).answer_order = ++last_order_;
        changed_topics_.insert(group.meta.key.topic);
    }
    // Late subscribers got a broadcaster's frames also after a tool had published others.
    if (!has_frames(group) || of(source).outdated_for == Publisher::Readers::none) return;
    update(source, [](Publisher& publisher) { publisher.outdated_for = Publisher::Readers::none; });
}

void PublisherTable::end_cover(const Guid& source, Publisher::CoverEnd reason) {
    if (!lives_.contains(source) || of(source).cover_end != Publisher::CoverEnd::none) return;
    update(source, [&](Publisher& publisher) { publisher.cover_end = reason; });
    changed_topics_.insert(life_of(source).topic);
}

void PublisherTable::on_launch_ended(const GuidPrefix& participant) {
    for (const Guid& source : sources_of(participant))
        end_cover(source, Publisher::CoverEnd::launch_ended);
}

void PublisherTable::on_launch_changed(const GuidPrefix& participant) {
    for (const Guid& source : sources_of(participant)) {
        if (!of(source).is_live()) changed_topics_.insert(life_of(source).topic);
    }
}

std::vector<Guid> PublisherTable::sources_of(const GuidPrefix& participant) const {
    std::vector<Guid> sources;
    for (auto at = lives_.lower_bound({participant, {}});
         at != lives_.end() && at->first.prefix == participant;
         ++at)
        sources.push_back(at->first);
    return sources;
}

bool PublisherTable::has_samples_of(const GuidPrefix& participant) const {
    return !sources_of(participant).empty();
}

void PublisherTable::on_clock(const Guid& source, WriterClock clock) {
    if (lives_.contains(source) && of(source).seen_clock != WriterClock::synchronized)
        update(source, [&](Publisher& publisher) { publisher.seen_clock = clock; });
}

void PublisherTable::on_autodisposed(const Guid& source, SequenceNumber last) {
    if (lives_.contains(source))
        update(source, [&](Publisher& publisher) { publisher.autodisposed_at = last; });
}

void PublisherTable::on_restarted(const Guid& source, Arrival last) {
    if (lives_.contains(source))
        update(source, [&](Publisher& publisher) { publisher.restarted_after = last; });
}

bool PublisherTable::has_successor(const ServedGroup& group,
                                   const Guid& source,
                                   MonoTime last_heard) const {
    if (!restart_replaces(group)) return false;
    const bool is_part = has_parts(group) || (has_frames(group) && of(source).frames.empty());
    if (!is_part && !has_one_series(group)) return false;
    PublisherLife life = life_of(source);
    life.ended = last_heard;
    return std::ranges::any_of(lives_on(group.meta.key), [&](const PublisherLife* other) {
        if (is_part)
            return other != &life_of(source) && other->appeared >= last_heard &&
                   replaces_part(life, *other);
        return other->appeared > last_heard && is_successor(life, *other, true);
    });
}

void PublisherTable::on_unrecorded_writer(const std::string& topic,
                                          const discovery::Location& location) {
    if (location.is_confined && !location.is_local) return;
    const auto readers =
        location.is_local ? Publisher::Readers::all : Publisher::Readers::unconfined;
    for (const ServedGroup* group : context_.groups.of_topic(topic)) {
        changed_topics_.insert(topic);
        for (const Guid& source : group->authors) {
            update(source, [&](Publisher& publisher) {
                publisher.outdated_for = std::max(publisher.outdated_for, readers);
            });
            if (has_frames(*group) && of(source).is_live()) probes_.push_back(source);
        }
    }
}

void PublisherTable::start_hold(const Guid& source, MonoTime now) {
    if (of(source).held_since == MonoTime::max())
        update(source, [&](Publisher& publisher) { publisher.held_since = now; });
}

void PublisherTable::give_up(ServedGroup& group, const Guid& source) {
    group.authors.erase(source);
    const PublisherLife& given_up = life_of(source);
    const auto may_be_older = [&](const PublisherLife& other) {
        if (!has_frames(group)) return !keeps_one_value(group) || !wrote_after(other, given_up);
        return std::ranges::any_of(given_up.publisher.frames, [&](const auto& frame) {
            return other.publisher.frames.contains(frame.first);
        });
    };
    for (const ServedGroup* other : context_.groups.of_topic(group.meta.key.topic)) {
        for (const Guid& author : other->authors) {
            if (!lives_.contains(author) || !may_be_older(life_of(author))) continue;
            update(author, [](Publisher& older) { older.outdated_for = Publisher::Readers::all; });
        }
    }
    forget(source);
}

void PublisherTable::purge(const ServedGroup& group, const Guid& source) {
    if (purging_.insert(source).second)
        context_.commands.emplace_back(store::PurgeSamples{0, group.handle, source, {}});
}

void PublisherTable::on_purged(const store::SamplesPurged& answer) {
    if (!answer.source_writer) return;
    const Guid& source = *answer.source_writer;
    ServedGroup* const group = context_.groups.find(answer.group);
    if (purging_.erase(source) != 0 && answer.samples && !of(source).is_live()) {
        if (group != nullptr) group->authors.erase(source);
        forget(source);
    }
    auto life = succeeded_.extract(source);
    if (life.empty()) return;
    if (answer.samples || lives_.contains(source))
        return erase_records(source, life.mapped().publisher);
    lives_.insert(std::move(life));
    if (group != nullptr) group->authors.insert(source);
}

void PublisherTable::forget(const Guid& source) {
    if (const auto life = remove(source)) erase_records(source, life->publisher);
}

std::optional<PublisherLife> PublisherTable::remove(const Guid& source) {
    auto life = lives_.extract(source);
    if (life.empty()) return std::nullopt;
    changed_topics_.insert(life.mapped().topic);
    if (const Publisher& gone = life.mapped().publisher;
        gone.seen_clock == WriterClock::synchronized && gone.end != Publisher::End::exit &&
        !gone.location.is_local) {
        if (synchronized_.size() == most_synchronized) synchronized_.pop_front();
        synchronized_.push_back(source);
    }
    return std::move(life.mapped());
}

// A source that has returned meanwhile keeps the records that it has written since.
void PublisherTable::erase_records(const Guid& source, const Publisher& removed) {
    const Publisher& present = of(source);
    const auto erase = [&](SourceRecord kind) {
        context_.erase(store::RecordKind::identity, source_key(kind, source));
    };
    if (!lives_.contains(source)) erase(SourceRecord::publisher);
    if (removed.is_imported && !present.is_imported) erase(SourceRecord::imported);
    if (removed.is_displaced && !present.is_displaced) erase(SourceRecord::displaced);
    if (removed.location.scope != Scope{} && present.location.scope == Scope{})
        erase(SourceRecord::scope);
    if (!encode_ipv6(removed.location).empty() && encode_ipv6(present.location).empty())
        erase(SourceRecord::ipv6);
}

void PublisherTable::forget_all_but(const std::set<Guid>& sources) {
    for (auto at = lives_.begin(); at != lives_.end();) {
        const Guid source = at++->first;
        if (!sources.contains(source)) forget(source);
    }
}

PublisherTable::Changes PublisherTable::settle() {
    Changes changes{std::exchange(changed_topics_, {}), std::exchange(probes_, {})};
    for (const std::string& topic : changes.topics) {
        for (ServedGroup* group : context_.groups.of_topic(topic)) {
            check_frames(group->meta.key);
            if (group->policy.is_cover() && keeps_one_value(*group)) {
                end_cover_of_replaced(*group);
                if (is_map(group->meta.key)) purge_uncovered_maps(*group);
            }
            if (restart_replaces(*group)) settle(*group, changes.probes);
        }
    }
    changed_topics_.clear();  // of the same topics
    changed_sources_.clear();
    return changes;
}

void PublisherTable::settle(ServedGroup& group, std::vector<Guid>& probes) {
    if (is_kept_map(group)) settle_map(group, probes);
    const GroupKey& key = group.meta.key;
    const std::vector<const PublisherLife*> lives = lives_on(key);
    const bool has_one_value = has_one_series(group);
    // Two publishers that have not changed were compared before.
    std::set<const PublisherLife*> changed;
    for (const Guid& source : changed_sources_)
        changed.insert(&life_of(source));
    std::vector<const PublisherLife*> news = lives;
    std::erase_if(news, [&](const PublisherLife* life) { return !changed.contains(life); });
    std::vector<Guid> succeeded;
    std::vector<Guid> outdated;  // also by another node, whose samples are kept beside theirs
    for (const Guid& source : group.authors) {
        const auto found = lives_.find(source);
        if (found == lives_.end()) continue;
        const PublisherLife& life = found->second;
        const auto& others =
            changed.contains(&life) || !life.publisher.frames.empty() ? lives : news;
        const auto may_succeed = [&](const PublisherLife* other) {
            return other->appeared > life.appeared &&
                   (is_kept_map(group) || has_same_identity(life.publisher, other->publisher));
        };
        if (life.publisher.is_live() && std::ranges::any_of(news, may_succeed))
            probes.push_back(source);
        if (group.is_relayed(source)) continue;
        const bool is_replaced = has_parts(group) ? is_part_replaced(life, lives)
                                                  : is_succeeded(life, others, has_one_value);
        if (is_replaced) succeeded.push_back(source);
        const auto is_newer = [&](const PublisherLife* other) { return follows(life, *other); };
        if (is_replaced || (has_one_value && std::ranges::any_of(others, is_newer)))
            outdated.push_back(source);
    }
    std::erase_if(outdated, [this](const Guid& source) { return of(source).is_displaced; });
    save_versions(group, outdated);
    for (const Guid& source : succeeded)
        purge_succeeded(group, source);
    if (!succeeded.empty()) record_frames(group);
}

void PublisherTable::settle_map(ServedGroup& group, std::vector<Guid>& probes) {
    const std::set<Guid> others = map_sources(group);
    const std::vector<const PublisherLife*> rivals = lives_of(others);
    std::vector<Guid> replaced;
    for (const Guid& source : group.authors) {
        if (!lives_.contains(source) || group.is_relayed(source)) continue;
        const PublisherLife& life = life_of(source);
        if (must_prove_life(life, rivals)) probes.push_back(source);
        if (is_map_replaced(life, rivals) || is_succeeded(life, rivals, true))
            replaced.push_back(source);
    }
    replace_maps(group, std::move(replaced), others);
}

void PublisherTable::replace_maps(ServedGroup& group,
                                  std::vector<Guid> replaced,
                                  std::set<Guid> others) {
    std::ranges::stable_sort(
        replaced, {}, [this](const Guid& one) { return life_of(one).first_write; });
    // One after the other, so that each version has one map.
    for (const Guid& source : replaced) {
        others.erase(source);
        if (!of(source).is_displaced)
            context_.commands.emplace_back(store::SaveVersion{group.handle, source, others, true});
        purge_succeeded(group, source);
    }
}

std::set<Guid> PublisherTable::map_sources(const ServedGroup& group) const {
    std::set<Guid> sources;
    const GroupKey& key = group.meta.key;
    for (const ServedGroup* other : context_.groups.of_topic(key.topic)) {
        if (other->meta.key.type == key.type && other->meta.key.partitions == key.partitions &&
            other->meta.storage == group.meta.storage && is_kept_map(*other) &&
            !is_observed(*other))
            sources.insert(other->authors.begin(), other->authors.end());
    }
    return sources;
}

std::vector<const PublisherLife*> PublisherTable::lives_of(const std::set<Guid>& sources) const {
    std::vector<const PublisherLife*> lives;
    for (const Guid& source : sources) {
        if (lives_.contains(source)) lives.push_back(&life_of(source));
    }
    return lives;
}

void PublisherTable::purge_succeeded(ServedGroup& group, const Guid& source) {
    if (stays_for_confined(group, life_of(source))) {
        if (!of(source).is_displaced) pass_frames_on(group, life_of(source));
        return update(source, [](Publisher& publisher) { publisher.is_displaced = true; });
    }
    context_.commands.emplace_back(store::PurgeSamples{0, group.handle, source, {}});
    group.authors.erase(source);
    pass_frames_on(group, life_of(source));
    if (auto life = remove(source)) succeeded_.insert_or_assign(source, *std::move(life));
}

bool PublisherTable::stays_for_confined(const ServedGroup& group, const PublisherLife& life) const {
    const bool is_put =
        life.publisher.origin == Publisher::Origin::put || life.publisher.is_imported;
    if (!is_put || !is_delivered(group.meta.key.topic)) return false;
    std::vector<const PublisherLife*> local = lives_on(group.meta.key);
    std::erase_if(local,
                  [](const PublisherLife* other) { return !other->publisher.location.is_local; });
    if (is_kept_map(group) && is_map_replaced(life, local)) return false;
    return !(has_parts(group) ? is_part_replaced(life, local)
                              : is_succeeded(life, local, has_one_series(group)));
}

void PublisherTable::save_versions(const ServedGroup& group, const std::vector<Guid>& outdated) {
    if (outdated.empty() || (group.meta.storage != StorageKind::disk && !is_map(group.meta.key)))
        return;
    const bool has_one_value = has_one_series(group);
    std::set<Guid> successors;
    for (const ServedGroup* const other : context_.groups.of_topic(group.meta.key.topic)) {
        for (const Guid& author : other->authors) {
            const auto is_outdated = [&](const Guid& source) {
                return has_parts(group) ? replaces_part(life_of(source), life_of(author))
                                        : outdates(life_of(source), life_of(author), has_one_value);
            };
            if (std::ranges::any_of(outdated, is_outdated)) successors.insert(author);
        }
    }
    // Oldest first, because a publisher may have succeeded one and been succeeded by another.
    std::vector<Guid> sources = outdated;
    std::ranges::stable_sort(
        sources, {}, [this](const Guid& one) { return life_of(one).first_write; });
    for (const Guid& source : sources) {
        successors.erase(source);
        context_.commands.emplace_back(
            store::SaveVersion{group.handle, source, successors, has_one_value});
    }
}

void PublisherTable::end_cover_of_replaced(const ServedGroup& group) {
    const PublisherLife* newest = nullptr;
    for (const Guid& source : group.authors) {
        const PublisherLife& life = life_of(source);
        if (life.last_write && (newest == nullptr || wrote_after(life, *newest))) newest = &life;
    }
    for (const Guid& source : group.authors) {
        const PublisherLife& life = life_of(source);
        if (newest != nullptr && !life.publisher.is_live() && wrote_after(*newest, life) &&
            reaches_readers_of(newest->publisher, life.publisher))
            end_cover(source, Publisher::CoverEnd::replaced);
    }
}

// Otherwise a node with a new name in each run would fill the memory, and its versions give way.
void PublisherTable::purge_uncovered_maps(ServedGroup& group) {
    std::vector<Guid> outdated;
    for (const Guid& source : group.authors) {
        const auto is_newer = [&](const Guid& other) {
            return follows(life_of(source), life_of(other)) &&
                   reaches_readers_of(of(other), of(source));
        };
        if (of(source).cover_end != Publisher::CoverEnd::none &&
            std::ranges::any_of(group.authors, is_newer))
            outdated.push_back(source);
    }
    if (outdated.empty()) return;
    std::set<Guid> others;
    for (const ServedGroup* const other : context_.groups.of_topic(group.meta.key.topic))
        others.insert(other->authors.begin(), other->authors.end());
    replace_maps(group, std::move(outdated), std::move(others));
}

// A purged transform still outdates the older ones of other publishers, which must not be served
// again. The successor takes its place.
void PublisherTable::pass_frames_on(const ServedGroup& group, const PublisherLife& purged) {
    auto frames = purged.unrecorded_frames;
    for (const auto& [frame, order] : purged.publisher.frames)
        frames.try_emplace(frame, purged.publisher.with_clock(order));
    for (const ServedGroup* other : context_.groups.of_topic(group.meta.key.topic)) {
        for (const Guid& source : other->authors) {
            if (!lives_.contains(source) || !has_same_identity(purged.publisher, of(source)))
                continue;
            PublisherLife& successor = lives_.at(source);
            for (const auto& frame : frames) {
                if (!successor.publisher.frames.contains(frame.first) &&
                    successor.unrecorded_frames.size() < 2 * max_transforms) {
                    successor.unrecorded_frames.insert(frame);
                    successor.publisher.inherited_frames.insert(frame.first);
                }
            }
        }
    }
}

// Another host's frame may come much later, even after a restart, so a kept topic records them all.
// Crash cover spares the disk: its publishers are on this host, and are heard at once.
void PublisherTable::record_frames(const ServedGroup& group) {
    const std::vector<const PublisherLife*> lives = lives_on(group.meta.key);
    for (const ServedGroup* other : context_.groups.of_topic(group.meta.key.topic)) {
        for (const Guid& source : other->authors) {
            const auto life = lives_.find(source);
            if (life == lives_.end() || life->second.unrecorded_frames.empty()) continue;
            const auto due =
                other->policy.is_cover() || awaits_flush(life->second, flush_of(other->rule))
                    ? take_contested_frames(life->second, lives)
                    : std::exchange(life->second.unrecorded_frames, {});
            if (due.empty()) continue;
            update(source, [&](Publisher& publisher) {
                for (const auto& [frame, order] : due) {
                    if (publisher.frames.size() < 2 * max_transforms ||
                        publisher.frames.contains(frame))
                        publisher.frames[frame] = {order.received, order.written};
                }
            });
        }
    }
}

std::vector<const PublisherLife*> PublisherTable::lives_on(const GroupKey& key) const {
    std::vector<const PublisherLife*> lives;
    for (const ServedGroup* group : context_.groups.of_topic(key.topic)) {
        const GroupKey& other = group->meta.key;
        if (other.type != key.type || other.partitions != key.partitions) continue;
        for (const Guid& source : group->authors) {
            if (const auto life = lives_.find(source); life != lives_.end())
                lives.push_back(&life->second);
        }
    }
    return lives;
}

const PublisherLife& PublisherTable::life_of(const Guid& source) const {
    static const PublisherLife unknown;
    const auto life = lives_.find(source);
    return life == lives_.end() ? unknown : life->second;
}

}  // namespace durability::service
