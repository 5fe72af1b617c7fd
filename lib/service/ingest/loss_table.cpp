#include "service/ingest/loss_table.hpp"

#include "base/byte_writer.hpp"
#include "base/md5.hpp"
#include "discovery/matching.hpp"
#include "model/group_codec.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>
#include <bit>

namespace durability::service {
namespace {

// Beyond so many losses, those of removed groups are forgotten.
constexpr std::size_t most_orphaned_losses = 200;
// Of one group. Further losses are merged.
constexpr std::size_t most_separate_losses = 16;
// Of one group, so that they fit into a record. Beyond that they count as unknown.
constexpr std::size_t most_lost_instances = 50'000;

Buffer loss_key(const GroupKey& key) {
    Buffer encoded;
    encode_group_key(key, encoded);
    Buffer record{letter_of(store::RecordType::loss)};
    ByteWriter(record).bytes(md5(encoded));
    return record;
}

// So many values of an instance replace all its earlier ones. 0: no number does.
std::uint64_t replacing_values(const Contract& contract) {
    if (contract.history == ContractHistory::keep_all) return 0;
    return std::min(contract.depth, contract.max_samples_per_instance);
}

void note_counted(const Loss& loss, std::vector<SampleId>& samples) {
    constexpr std::size_t most_writers = 256;
    if (loss.cause != Loss::Cause::before_match) return;
    std::erase_if(samples, [&](const SampleId& one) { return one.writer == loss.writer; });
    if (samples.size() >= most_writers) samples.erase(samples.begin());
    samples.push_back({loss.writer, loss.last});
}

// Afterwards `loss` ends only when both would have.
void merge_losses(Loss& loss, Loss earlier) {
    loss.samples += earlier.samples;
    loss.lifetime = std::max(loss.lifetime, earlier.lifetime);
    loss.written_before = std::max(loss.written_before, earlier.written_before);
    loss.last = std::max(loss.last, earlier.last);
    loss.first = std::min(loss.first, earlier.first);
    loss.may_return = false;
    if (loss.writer != earlier.writer) loss.writer = {};
    if (loss.node != earlier.node) loss.node.clear();
    if (loss.limit == Loss::beside_unread_file && earlier.limit != loss.limit) loss.limit.clear();
    if (loss.instances.empty() || earlier.instances.empty()) return loss.instances.clear();
    for (const auto& [number, instance] : loss.instances)
        earlier.instances[number] = instance;
    loss.instances = std::move(earlier.instances);
}

}  // namespace

void LossTable::restore(const store::Record& record) {
    if (!has_type(record, store::RecordType::loss)) return;
    if (const auto decoded = decode_losses(record.value))
        groups_.emplace(decoded->key, Entry{*decoded, true});
}

void LossTable::on_reboot(const std::vector<store::OpenedGroup>& stored) {
    for (auto at = groups_.begin(); at != groups_.end();) {
        const LossRecord& record = (at++)->second.record;
        const auto is_it = [&](const auto& group) { return group.meta.key == record.key; };
        if (record.storage == StorageKind::memory && std::ranges::none_of(stored, is_it))
            clear(record.key);
    }
}

std::vector<SampleId> LossTable::unconfirmed(const GroupKey& key) const {
    std::vector<SampleId> samples;
    const auto found = groups_.find(key);
    if (found == groups_.end()) return samples;
    for (const Loss& loss : found->second.record.losses) {
        if (loss.limit == Loss::beside_unread_file) samples.push_back({loss.writer, loss.last});
    }
    return samples;
}

// The run that has stored a sample has stored or reported all that its writer had written before.
void LossTable::on_found(const store::OpenedGroup& stored) {
    end_if(stored.meta.key, [&](Loss& loss) {
        const auto found = stored.found.find({loss.writer, loss.last});
        if (loss.limit != Loss::beside_unread_file || found == stored.found.end() ||
            found->second == SequenceNumber{})
            return false;
        const auto behind = static_cast<std::uint64_t>(loss.last.value - found->second.value);
        loss.samples = std::min(loss.samples, behind);
        return loss.samples == 0;
    });
}

void LossTable::restore_missed(ServedGroup& group,
                               const store::OpenedGroup& stored,
                               Now now) const {
    const GroupKey& own = group.meta.key;
    const auto is_replaced = [&](const Loss& loss) {
        const auto writer =
            std::ranges::find(stored.writers, loss.writer, &store::KnownWriter::source_writer);
        return loss.is_gap() && loss.cause != Loss::Cause::before_match &&
               (writer == stored.writers.end() || loss.last < writer->last_safe);
    };
    GroupKey first;
    first.topic = own.topic;
    for (auto at = groups_.lower_bound(first); at != groups_.end() && at->first.topic == own.topic;
         ++at) {
        const auto& [key, entry] = *at;
        // Two equal patterns do not match each other, but they have the same readers.
        const bool competes =
            key.type == own.type && (key.partitions == own.partitions ||
                                     discovery::partitions_match(key.partitions, own.partitions));
        // A group without samples is not stored, so its competitors take over its evidence.
        const bool is_orphan = competes && group.origin == ServedGroup::Origin::store &&
                               context_.groups.find(key) == nullptr;
        for (const Loss& loss : entry.record.losses) {
            if (is_orphan || (key == own && !is_replaced(loss))) add_missed(group, loss, now);
        }
    }
}

void LossTable::add_missed(ServedGroup& group, const Loss& loss, Now now) const {
    const Publisher& publisher = sources_.of(loss.writer);
    // The merged losses of several writers name none, but have the time of the latest.
    const bool is_merged_miss = loss.writer == Guid{} && (loss.cause == Loss::Cause::before_match ||
                                                          loss.cause == Loss::Cause::writer_ended);
    const Duration age = now.wall - loss.written_before;
    // The clock of an earlier boot does not tell which values are older than the loss.
    const bool is_of_earlier_boot =
        publisher.is_of_earlier_boot || age < Duration{} || age > now.mono.time_since_epoch();
    if (!(is_merged_miss || loss.is_gap()) || is_of_earlier_boot) return;
    group.gaps.add(
        {{loss.writer, loss.last}, {now.mono - age, now.wall - age}, publisher.location});
}

void LossTable::save(Entry& entry, bool with_keys) {
    entry.has_saved_keys = with_keys;
    context_.save(store::RecordKind::identity,
                  loss_key(entry.record.key),
                  encode_losses(entry.record, with_keys));
}

void LossTable::save_details() {
    for (auto& [key, entry] : groups_) {
        if (const ServedGroup* const group = context_.groups.find(key))
            entry.record.storage = group->meta.storage;
        save(entry, true);
    }
}

void LossTable::add(
    const ServedGroup& group, const SourceWriter& writer, Loss loss, std::uint64_t later, Now now) {
    if (group.is_outranked(writer) && loss.cause != Loss::Cause::rejected) return;
    if (loss.cause == Loss::Cause::before_match) {
        const std::int64_t uncounted =
            loss.last.value - last_before_match(group.meta.key, writer.source).value;
        if (uncounted <= 0) return;
        loss.samples = std::min(loss.samples, static_cast<std::uint64_t>(uncounted));
    }
    const std::uint64_t values = replacing_values(group.meta.contract);
    if (!group.meta.key.keyed && values > 0) {
        if (later >= values) return;
        loss.instances[store::unkeyed_instance] = {values};
    }
    loss.writer = writer.source;
    if (group.has_unread_files && loss.is_gap()) loss.limit = Loss::beside_unread_file;
    if (loss.cause != Loss::Cause::incomplete_set &&
        std::cmp_less_equal(loss.samples, loss.last.value))
        loss.first = {loss.last.value - static_cast<std::int64_t>(loss.samples) + 1};
    loss.node = sources_.of(writer.source).node;
    loss.lifetime = std::min(loss.lifetime, to_duration(writer.data.qos.lifespan));
    insert(group, std::move(loss), now);
}

SequenceNumber LossTable::last_before_match(const GroupKey& key, const Guid& source) const {
    const auto found = groups_.find(key);
    if (found == groups_.end()) return {};
    const std::vector<SampleId>& samples = found->second.record.counted;
    const auto last = std::ranges::find(samples, source, &SampleId::writer);
    return last == samples.end() ? SequenceNumber{} : last->number;
}

void LossTable::add(const ServedGroup& group, const store::SamplesDropped& dropped, Now now) {
    Loss loss{dropped.is_rejected ? Loss::Cause::rejected : Loss::Cause::evicted,
              dropped.samples,
              std::string(dropped.limit)};
    const std::uint64_t values = replacing_values(group.meta.contract);
    if (values > 0 && dropped.instances.size() == dropped.samples) {
        for (const auto& [number, from] : dropped.instances)
            loss.instances[number] = {values, from};
    }
    if (group.authors.size() == 1) {
        loss.writer = *group.authors.begin();
        loss.node = sources_.of(loss.writer).node;
    }
    insert(group, std::move(loss), now);
}

void LossTable::add_inherited(const ServedGroup& group, Loss loss, Now now) {
    const std::uint64_t values = replacing_values(group.meta.contract);
    if (!group.meta.key.keyed && values > 0) loss.instances[store::unkeyed_instance] = {values};
    insert(group, std::move(loss), now);
}

void LossTable::insert(const ServedGroup& group, Loss loss, Now now) {
    if (group.policy.is_cover() || is_observed(group) || is_dismissed(loss)) return;
    const GroupKey& key = group.meta.key;
    loss.topic = key.topic;
    loss.noticed = now.mono;
    loss.lifetime = std::clamp(loss.lifetime, Duration::zero(), group.meta.contract.max_age);
    if (loss.written_before == WallTime{}) loss.written_before = now.wall;
    Entry& entry = groups_[key];
    entry.record.key = key;
    entry.record.storage = group.meta.storage;
    note_counted(loss, entry.record.counted);
    std::vector<Loss>& losses = entry.record.losses;
    // Only a loss of a single writer can be filled.
    PeerSync& peers = *context_.peer_sync;
    const bool is_fetched =
        loss.is_gap() && (peers.has_peers() || peers.is_fetching(key.topic, now.mono));
    if (loss.is_gap()) peers.fetch(key.topic, now.mono);
    const bool is_apart = is_fetched || has_parts(group) || loss.limit == Loss::beside_unread_file;
    auto earlier = std::ranges::find_if(losses, [&](const Loss& one) {
        return one.cause == loss.cause && one.limit == loss.limit && !one.may_return &&
               !loss.may_return && (one.writer == loss.writer || !is_apart);
    });
    if (earlier == losses.end() && losses.size() >= most_separate_losses) earlier = losses.begin();
    // A steady loss must not wear the disk, so the stored count may be as little as half.
    const bool is_steady =
        earlier != losses.end() && loss.cause != Loss::Cause::before_match &&
        !earlier->may_return && earlier->lifetime >= loss.lifetime &&
        std::bit_width(earlier->samples + loss.samples) == std::bit_width(earlier->samples);
    if (earlier != losses.end()) {
        merge_losses(loss, std::move(*earlier));
        losses.erase(earlier);
    }
    std::size_t instances = loss.instances.size();
    for (const Loss& other : losses)
        instances += other.instances.size();
    if (instances > most_lost_instances) loss.instances.clear();
    expiry_due_ = std::min(expiry_due_, after(now.mono, loss.lifetime));
    // A mere guess does not hide a certain loss.
    const auto place = loss.cause == Loss::Cause::never_matched ? losses.begin() : losses.end();
    const Loss& added = *losses.insert(place, std::move(loss));
    if (!is_steady || entry.has_saved_keys) save(entry);
    if (!is_fetched) return report(added, now);
    unreported_.emplace(key, Unreported{now.mono});
}

void LossTable::report_lost(const ServedGroup& group,
                            const SourceWriter& writer,
                            SequenceRange lost,
                            Now now) {
    const LostSamples samples{writer.data.guid, lost, lost.last.value - lost.first.value + 1};
    const auto waiting = unreported_.find(group.meta.key);
    if (waiting == unreported_.end())
        return context_.report(samples.event(group.meta.key.topic), to_string(writer.source), now);
    const auto [known, is_new] = waiting->second.lost_samples.try_emplace(writer.source, samples);
    if (is_new) return;
    // A restarted program may have lost lower numbers than its earlier run.
    SequenceRange& span = known->second.span;
    span = {std::min(span.first, lost.first), std::max(span.last, lost.last)};
    known->second.count += samples.count;
}

Event LossTable::LostSamples::event(const std::string& topic) const {
    return make_event(EventKind::SampleLost,
                      {{"topic", topic},
                       {"writer", to_string(writer)},
                       {"first", std::to_string(span.first.value)},
                       {"last", std::to_string(span.last.value)},
                       {"count", std::to_string(count)}});
}

void LossTable::report_unfilled(Now now) {
    std::erase_if(unreported_, [&](const auto& entry) {
        const auto& [key, waiting] = entry;
        const Loss* const loss = find(key);
        if (loss == nullptr) return true;
        if (context_.peer_sync->is_fetching(
                key.topic, std::min(now.mono, after(waiting.since, Timing::peer_silence))))
            return false;
        for (const auto& [source, samples] : waiting.lost_samples) {
            if (concerns(key, source))
                context_.report(samples.event(key.topic), to_string(source), now);
        }
        report(*loss, now);
        // Another daemon may lack the samples that have waited here during its own fetch.
        const ServedGroup* const group = context_.groups.find(key);
        if (group != nullptr && group->policy.is_shared_with_daemons)
            context_.peer_sync->announce_change(key.topic);
        return true;
    });
}

void LossTable::report(const Loss& loss, Now now) {
    ServeReason reason = explain(loss);
    context_.report(context_.domain_event(EventKind::TopicIncomplete,
                                          {{"topic", loss.topic},
                                           {"reason", std::move(reason.text)},
                                           {"cure", std::move(reason.cure)}}),
                    loss.topic,
                    now);
}

void LossTable::end_if(const GroupKey& key, const std::function<bool(Loss&)>& has_ended) {
    const auto found = groups_.find(key);
    if (found == groups_.end()) return;
    std::vector<Loss>& losses = found->second.record.losses;
    const std::size_t before = losses.size();
    for (auto at = losses.begin(); at != losses.end();)
        at = has_ended(*at) ? losses.erase(at) : std::next(at);
    if (losses.empty()) return clear(key);
    if (losses.size() < before) save(found->second);
}

bool LossTable::follow_writer(const ServedGroup& group, const SampleId& id) {
    end_if(group.meta.key, [&](const Loss& loss) {
        return loss.may_return && loss.writer == id.writer && id.number >= loss.last;
    });
    return groups_.contains(group.meta.key);
}

void LossTable::on_abandoned(const ServedGroup& group, const Guid& source, SequenceNumber from) {
    const auto found = groups_.find(group.meta.key);
    if (found == groups_.end()) return;
    for (Loss& loss : found->second.record.losses) {
        if (loss.writer != source || from > loss.last) continue;
        // The writer numbers its samples anew.
        if (from == SequenceNumber{}) loss.last = {};
        if (std::exchange(loss.may_return, false)) save(found->second);
    }
}

bool LossTable::count(const ServedGroup& group,
                      const store::SamplesStored::Sample& sample,
                      Loss& loss) const {
    const auto found = loss.instances.find(sample.instance);
    if (found == loss.instances.end() || sample.arrival < found->second.from) return false;
    if (sample.id.writer == loss.writer) {
        if (sample.id.number < loss.last) return false;
    } else {
        if (sample.published && *sample.published < loss.written_before) return false;
        const bool is_successor = restart_replaces(group) && !loss.node.empty() &&
                                  sources_.of(sample.id.writer).node == loss.node;
        if (!is_successor && (has_parts(group) || has_frames(group))) return false;
    }
    // Only a history owes a reader the values before the newest.
    const bool is_last =
        !is_history(group) && (sample.is_dispose || sample.id.writer != loss.writer);
    if (sample.is_dispose && !is_last) return false;
    if (is_last || --found->second.values == 0) loss.instances.erase(found);
    return loss.instances.empty();
}

void LossTable::on_stored(const store::SamplesStored& stored) {
    for (const store::SamplesStored::Sample& sample : stored.samples) {
        if (groups_.empty()) return;
        if (const ServedGroup* const group = context_.groups.find(sample.group))
            end_if(group->meta.key, [&](Loss& loss) { return count(*group, sample, loss); });
    }
}

// Only the time of this run counts, which has certainly passed.
void LossTable::expire(MonoTime now) {
    if (now < expiry_due_) return;
    expiry_due_ = MonoTime::max();
    for (auto at = groups_.begin(); at != groups_.end();) {
        end_if((at++)->first, [&](Loss& loss) {
            const MonoTime end =
                after(loss.noticed.emplace(loss.noticed.value_or(now)), loss.lifetime);
            if (now < end) expiry_due_ = std::min(expiry_due_, end);
            return now >= end;
        });
    }
}

void LossTable::clear(const GroupKey& key) {
    if (const auto entry = groups_.extract(key))
        context_.erase(store::RecordKind::identity, loss_key(entry.key()));
}

std::uint64_t LossTable::dismiss(const std::string& topic) {
    const std::size_t before = groups_.size();
    for (auto at = groups_.begin(); at != groups_.end();) {
        const GroupKey& key = (at++)->first;
        if (key.topic == topic) clear(key);
    }
    return before - groups_.size();
}

void LossTable::dismiss_earlier(const std::string& topic,
                                WallTime time,
                                const store::LastSamples& sources) {
    constexpr std::size_t most_dismissed = 4'096;
    if (dismissed_.size() > most_dismissed) dismissed_.clear();
    for (const auto& [source, last] : sources)
        dismissed_[source] = last.number;
    for (auto at = groups_.begin(); at != groups_.end();) {
        const GroupKey& key = (at++)->first;
        if (key.topic == topic)
            end_if(key, [&](const Loss& loss) {
                return loss.written_before <= time || is_dismissed(loss);
            });
    }
}

bool LossTable::is_dismissed(const Loss& loss) const {
    const auto last = dismissed_.find(loss.writer);
    return loss.is_gap() && last != dismissed_.end() && loss.last <= last->second;
}

void LossTable::on_group_removed(const GroupKey& key) {
    recorded_by_peer_.erase(key);
    if (groups_.size() > most_orphaned_losses) clear(key);
}

void LossTable::on_recorded_by_peer(const ServedGroup& group,
                                    std::map<Guid, SequenceNumber> sources) {
    std::map<Guid, SequenceNumber>& known = recorded_by_peer_[group.meta.key];
    std::erase_if(known, [&](const auto& entry) { return !group.writers.contains(entry.first); });
    sources.merge(known);
    known = std::move(sources);
}

bool LossTable::is_recorded_by_peer(const GroupKey& key, const SampleId& id) const {
    const auto sources = recorded_by_peer_.find(key);
    if (sources == recorded_by_peer_.end()) return false;
    const auto last = sources->second.find(id.writer);
    return last != sources->second.end() && id.number <= last->second;
}

const Loss* LossTable::find(const GroupKey& key, const SampleId& last) const {
    const auto found = groups_.find(key);
    if (found == groups_.end()) return nullptr;
    for (const Loss& loss : found->second.record.losses) {
        if (loss.writer == last.writer && loss.last == last.number) return &loss;
        // The merged losses of several writers name none.
        if (loss.writer == Guid{} && loss.cause == Loss::Cause::before_match &&
            last.number <= last_before_match(key, last.writer))
            return &loss;
    }
    return nullptr;
}

bool LossTable::concerns(const GroupKey& key, const Guid& source) const {
    const auto found = groups_.find(key);
    return found != groups_.end() &&
           std::ranges::any_of(found->second.record.losses, [&](const Loss& loss) {
               return loss.writer == source || loss.writer == Guid{};
           });
}

std::vector<const Loss*> LossTable::of_topic(const std::string& topic) const {
    std::vector<const Loss*> found;
    for (const auto& [key, entry] : groups_) {
        for (const Loss& loss : entry.record.losses) {
            if (key.topic == topic) found.push_back(&loss);
        }
    }
    return found;
}

const Loss* LossTable::find(const GroupKey& key) const {
    const auto found = groups_.find(key);
    return found == groups_.end() ? nullptr : &found->second.record.losses.back();
}

std::vector<std::pair<const GroupKey&, const Loss&>> LossTable::all() const {
    std::vector<std::pair<const GroupKey&, const Loss&>> latest;
    latest.reserve(groups_.size());
    for (const auto& [key, entry] : groups_)
        latest.emplace_back(key, entry.record.losses.back());
    return latest;
}

}  // namespace durability::service
