#include "store/read/sample_reader.hpp"

#include "base/large_buffer.hpp"
#include "store/tables/hidden_values.hpp"

namespace durability::store {

// A frame to be read, and the place of its sample in the answer.
struct Wanted {
    SampleIndex::Entry entry;
    std::size_t result;
    const SampleIndex* index;
    [[nodiscard]] std::uint64_t begin() const { return entry.offset(); }
    [[nodiscard]] std::uint64_t end() const {
        return begin() + sample_frame_size(entry.flags, entry.payload_size);
    }
};

namespace {

// Samples without a key whose payloads are read at once when the type becomes known; of more than
// that the keys are found at the next start.
constexpr std::size_t most_found_at_once = 100'000;
constexpr std::size_t read_octets = 4U << 20U;

// Bytes between two wanted frames that are read along rather than skipped by another call.
constexpr std::uint64_t max_hole = 4U << 10U;
constexpr std::uint64_t max_read = 1U << 20U;
// Twenty nodes that start together and want the same map.
constexpr std::uint64_t large_sample = 1U << 20U;
// As much as one answer with smaller samples has.
constexpr std::uint64_t sliced_sample = 4U << 20U;

// An operation that came without its key.
bool lacks_key(const SampleMeta& meta) {
    return meta.lifecycle != Lifecycle::data && meta.payload_kind == PayloadKind::none;
}

// A dispose outlasts its LIFESPAN while a value that it has ended is still served.
bool ends_lasting_value(const SegmentTable& segments,
                        const Group& group,
                        const SampleIndex& index,
                        const SampleIndex::Entry& entry,
                        WallTime now) {
    if (!disposes(entry.flags) || entry.instance == SampleIndex::none) return false;
    const auto samples = samples_of_instance(group, index.instance(entry.instance).key);
    return std::ranges::any_of(samples, [&](const SampleIndex::Entry& other) {
        return other.arrival < entry.arrival && holds_value(other.flags) &&
               !is_expired(segments, group, other, now);
    });
}

// See SamplesListed::overwritten.
std::map<Guid, ReplacedInstances> replaced_instances(const Group& group) {
    std::map<Guid, ReplacedInstances> instances;
    for (const SourceWriter& writer : group.writers) {
        if (writer.in_use && !writer.replaced.empty())
            instances.emplace(writer.guid, writer.replaced);
    }
    for (const auto& [guid, writer] : group.live_writers) {
        if (!writer.replaced.empty()) instances[guid].add(writer.replaced);
    }
    return instances;
}

// The length of the run that begins with the entry at `first`, whose description is `listed`.
std::uint32_t run_from(const StoreContext& store,
                       const Group& group,
                       const SampleIndex& index,
                       SampleIndex::Position first,
                       const ListedSample& listed,
                       const ListSamples& command) {
    if (listed.lifecycle != Lifecycle::data) return 1;
    const LogId log = index.at(first).log;
    std::uint32_t run = 1;
    for (; run < command.max_run && first + run != index.end_position(); ++run) {
        const SampleIndex::Entry& entry = index.at(first + run);
        if (entry.dead || entry.log != log || entry.arrival != listed.arrival + run ||
            entry.number.value != listed.id.number.value + run || entry.arrival > command.to ||
            (entry.flags & sample_flag::lifecycle_mask) != 0 ||
            is_over(store, group, index, entry, command.now) != listed.is_expired)
            break;
    }
    return run;
}

// How many of the arrivals asked for are answered; `wanted` are those that are retained.
std::size_t fitting(const std::vector<Wanted>& wanted, const ReadSamples& command) {
    std::size_t all = 0;
    for (const Wanted& one : wanted)
        all += one.entry.payload_size;
    if (all <= command.max_octets) return command.arrivals.size();
    std::vector<std::size_t> sizes(command.arrivals.size(), 0);
    for (const Wanted& one : wanted)
        sizes[one.result] = one.entry.payload_size;
    std::size_t octets = 0;
    std::size_t count = 0;
    while (count < sizes.size() && (count == 0 || octets + sizes[count] <= command.max_octets))
        octets += sizes[count++];
    return count;
}

// An instance in one history of a group.
struct FoundInstance {
    const Group* group{nullptr};
    const SampleIndex* index{nullptr};
    SampleIndex::InstanceId id{SampleIndex::none};
};

// The first instance with that key, in any group of the topic, for which `is_wanted` holds.
std::optional<FoundInstance> find_in_topic(const GroupTable& groups,
                                           const std::string& topic,
                                           const InstanceKey& key,
                                           const auto& is_wanted) {
    for (const Group* group : groups.of_topic(topic)) {
        if (!group->meta.key.keyed) continue;
        for (const auto& history : group->histories) {
            const FoundInstance found{group, &history->index, history->index.find_instance(key)};
            if (found.id != SampleIndex::none && is_wanted(found)) return found;
        }
    }
    return std::nullopt;
}

// A sample may name its instance by the hash alone. Only the key gives the alias, which the
// instance's number depends on, and that key may be in another group of the topic.
InstanceKey aliased_key(const GroupTable& groups,
                        const Group& own,
                        const SampleIndex& own_index,
                        SampleIndex::InstanceId instance) {
    const InstanceKey& key = own_index.instance(instance).key;
    const bool is_encrypted = own.meta.key.protection.payload == ProtectionKind::encrypt;
    if (key.alias != 0 || (own_index.values_of(instance) != 0 && (key.tag != 0 || !is_encrypted)))
        return key;
    const auto found = find_in_topic(groups, own.meta.key.topic, key, [](const FoundInstance& one) {
        return one.index->instance(one.id).key.alias != 0;
    });
    return found ? found->index->instance(found->id).key : key;
}

std::optional<Guid> disposer_of(const SegmentTable& segments,
                                const Group& group,
                                const Wanted& value) {
    const SampleIndex& index = *value.index;
    const SampleIndex::InstanceId id = value.entry.instance;
    if (id == SampleIndex::none || !holds_value(value.entry.flags) || index.values_of(id) != 1)
        return std::nullopt;
    const SampleIndex::Entry* const dispose = index.dispose_of(id);
    if (dispose == nullptr || dispose->arrival <= value.entry.arrival) return std::nullopt;
    return group.writers[segments[dispose->log].writer].guid;
}

std::vector<Wanted> find_wanted(const Group& group, const ReadSamples& command) {
    std::vector<Wanted> wanted;
    wanted.reserve(command.arrivals.size());
    // Both lists ascend, and either may be long while the other has little of it: what is not in
    // the other one is leapt over.
    const std::vector<Arrival>& arrivals = command.arrivals;
    for (const auto& history : group.histories) {
        const SampleIndex& index = history->index;
        for (std::size_t i = 0; i < arrivals.size();) {
            auto at = index.lower_bound(arrivals[i]);
            if (at == index.end_position()) break;
            const auto next = std::lower_bound(arrivals.begin() + static_cast<std::ptrdiff_t>(i),
                                               arrivals.end(),
                                               index.at(at).arrival);
            i = static_cast<std::size_t>(next - arrivals.begin());
            // Neighbours are mostly asked for together.
            for (; i < arrivals.size() && at != index.end_position() &&
                   index.at(at).arrival == arrivals[i];
                 ++at, ++i) {
                if (!index.at(at).dead) wanted.push_back({index.at(at), i, &index});
            }
        }
    }
    return wanted;
}

}  // namespace

bool is_over(const StoreContext& store,
             const Group& group,
             const SampleIndex& index,
             const SampleIndex::Entry& entry,
             WallTime now) {
    const SegmentTable& segments = store.segments_;
    const SourceWriter& writer = group.writers[segments[entry.log].writer];
    if (entry.arrival < group.histories[writer.history]->overdue_before) return true;
    // A dispose keeps the values of other writers from returning.
    if (writer.is_overdue && !disposes(entry.flags)) return true;
    return is_expired(segments, group, entry, now) &&
           !ends_lasting_value(segments, group, index, entry, now) &&
           !hides_value(store, group, index, entry);
}

SamplesListed SampleReader::list(const ListSamples& command) {
    SamplesListed answer{command.ticket, command.group, {}, false, arrivals_.next() - 1};
    if (!groups_.contains(command.group)) return answer;
    Group& group = *groups_[command.group];
    answer.overwritten = replaced_instances(group);
    for (const SourceWriter& writer : group.writers) {
        if (command.lists_numbers && writer.in_use && !writer.known.ranges().empty())
            answer.numbers.ranges.emplace(writer.guid, writer.known.ranges());
    }
    std::unordered_map<std::uint64_t, Holders> holders;  // of instances with operations
    for (const auto& history : group.histories) {
        const SampleIndex& index = history->index;
        std::size_t taken = 0;
        auto at = index.lower_bound(command.from);
        if (at != index.end_position()) {
            answer.samples.reserve(answer.samples.size() +
                                   std::min(command.max_entries, index.size()));
        }
        for (; at != index.end_position(); ++at) {
            const SampleIndex::Entry& entry = index.at(at);
            if (entry.arrival > command.to) break;
            if (entry.dead) continue;
            if (taken++ >= command.max_entries) {
                answer.more = true;
                break;
            }
            add_listed(group, index, entry, command.now, holders, answer);
            ListedSample& listed = answer.samples.back();
            listed.run = run_from(*this, group, index, at, listed, command);
            at += listed.run - 1;
        }
    }
    if (group.histories.size() > 1) {
        std::ranges::sort(answer.samples, {}, &ListedSample::arrival);
        if (answer.samples.size() > command.max_entries) {
            answer.samples.resize(command.max_entries);
            answer.more = true;
        }
    }
    return answer;
}

std::optional<FrameStream> SampleReader::open_large(const ReadSamples& command) {
    if (!command.in_slices || command.arrivals.empty() || !groups_.contains(command.group))
        return std::nullopt;
    const Arrival arrival = command.arrivals.front();
    const bool is_cached = last_large_.arrival == arrival && !last_large_bytes_.expired();
    const auto wanted = find_wanted(*groups_[command.group], {0, command.group, {arrival}});
    if (is_cached || wanted.empty() || wanted.front().entry.payload_size < sliced_sample)
        return std::nullopt;
    const Wanted& large = wanted.front();
    Segment& segment = segments_[large.entry.log];
    if (segment.file.failed() || !segments_.open(segment)) return std::nullopt;
    return FrameStream(segment.file.file, segment.file.salt(), large.begin(), large.end());
}

SamplesRead SampleReader::read(const ReadSamples& command, Out& out, LargeFrame first) {
    SamplesRead answer{command.ticket, command.group, {}, nullptr};
    auto buffers = std::make_shared<std::vector<Buffer>>();
    answer.samples.resize(command.arrivals.size());
    for (std::size_t i = 0; i < command.arrivals.size(); ++i) {
        answer.samples[i].arrival = command.arrivals[i];
    }
    answer.bytes = buffers;
    if (!groups_.contains(command.group)) return answer;
    Group& group = *groups_[command.group];

    std::vector<Wanted> wanted = find_wanted(group, command);
    std::erase_if(wanted, [&](const Wanted& one) {
        return command.now && is_over(*this, group, *one.index, one.entry, *command.now);
    });
    if (const std::size_t answered = fitting(wanted, command); answered < answer.samples.size()) {
        answer.samples.resize(answered);
        std::erase_if(wanted, [&](const Wanted& one) { return one.result >= answered; });
    }
    const bool is_large = answer.samples.size() == 1 && wanted.size() == 1 &&
                          wanted.front().entry.payload_size >= large_sample;
    const auto shared = last_large_bytes_.lock();
    if (is_large && shared != nullptr && last_large_.arrival == command.arrivals.front()) {
        answer.samples.front() = last_large_;
        answer.bytes = shared;
    } else {
        if (SampleFrame frame; is_large && decode_sample(first.header.flags, first.body, frame) &&
                               frame.arrival == command.arrivals.front()) {
            fill_sample(group, wanted.front(), frame, answer.samples.front());
            buffers->push_back(std::move(first.body));
        } else {
            read_frames(group, wanted, answer.samples, *buffers, out);
        }
        read_siblings(group, wanted, answer.samples, *buffers, out);
        if (is_large && answer.samples.front().retained) {
            last_large_ = answer.samples.front();
            last_large_bytes_ = answer.bytes;
        }
    }
    if (group.meta.key.keyed && group.meta.contract.history == ContractHistory::keep_last) {
        for (const Wanted& one : wanted)
            answer.samples[one.result].disposed_by = disposer_of(segments_, group, one);
    }
    if (group.meta.key.ownership == OwnershipKind::exclusive) {
        for (const Wanted& one : wanted)
            answer.samples[one.result].strength =
                group.writers[segments_[one.entry.log].writer].known_strength();
    }
    return answer;
}

InstancesListed SampleReader::list_instances(const ListInstances& command, Out& out) {
    InstancesListed answer{command.ticket, command.group, std::vector<ListedInstance>{}, 0};
    if (!groups_.contains(command.group)) return answer;
    const Group& group = *groups_[command.group];
    if (!group.meta.key.keyed) return answer;
    std::set<InstanceKey> seen;
    for (const auto& history : group.histories) {
        const SampleIndex& index = history->index;
        for (auto at = index.begin_position(); at != index.end_position(); ++at) {
            const SampleIndex::Entry& entry = index.at(at);
            if (entry.dead || entry.instance == SampleIndex::none) continue;
            const SampleIndex::Instance& instance = index.instance(entry.instance);
            if (instance.newest != at || !seen.insert(instance.key).second) continue;
            if (answer.instances->size() >= command.max_instances) continue;
            answer.instances->push_back(
                read_instance(group, instance.key, command.max_payload, out));
        }
    }
    answer.total = seen.size();
    return answer;
}

FoundKeys SampleReader::read_missing_keys(const Group& group, Out& out) {
    FoundKeys found;
    ReadSamples next{0, group.handle, {}, read_octets};
    // A key hash may follow another rule than the type's, so only a tag shows that the key is
    // known.
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& index) {
        if (entry.instance == SampleIndex::none || index.instance(entry.instance).key.tag == 0)
            next.arrivals.push_back(entry.arrival);
    });
    if (next.arrivals.size() > most_found_at_once) return found;
    std::sort(next.arrivals.begin(), next.arrivals.end());
    while (!next.arrivals.empty()) {
        const SamplesRead read_now = read(next, out);
        if (read_now.samples.empty()) break;
        for (const ReadSample& sample : read_now.samples) {
            if (!sample.retained) continue;
            const auto key = key_of(group, sample.meta, sample.payload);
            if (key && (key != sample.meta.key || key->alias != sample.meta.key->alias))
                found.emplace(sample.arrival, FoundKey{*key, sample.received});
        }
        next.arrivals.erase(next.arrivals.begin(),
                            next.arrivals.begin() + std::ssize(read_now.samples));
    }
    return found;
}

void SampleReader::add_listed(const Group& group,
                              const SampleIndex& index,
                              const SampleIndex::Entry& entry,
                              WallTime now,
                              std::unordered_map<std::uint64_t, Holders>& holders,
                              SamplesListed& answer) const {
    ListedSample& sample = answer.samples.emplace_back();
    sample.arrival = entry.arrival;
    sample.id = {group.writers[segments_[entry.log].writer].guid, entry.number};
    sample.source_timestamp = entry.source_timestamp;
    sample.payload_size = entry.payload_size;
    sample.lifecycle = static_cast<Lifecycle>(entry.flags & sample_flag::lifecycle_mask);
    sample.is_expired = is_over(*this, group, index, entry, now);
    if (entry.instance == SampleIndex::none) return;
    const InstanceKey& key = index.instance(entry.instance).key;
    sample.instance = group.meta.key.keyed
                          ? number_of(aliased_key(groups_, group, index, entry.instance))
                          : unkeyed_instance;
    const bool may_be_left =
        group.meta.key.keyed && index.count_of(entry.instance) > index.values_of(entry.instance);
    if (!may_be_left) return;
    const auto [known, is_new] = holders.try_emplace(sample.instance);
    if (is_new) known->second = holders_of(segments_, group, samples_of_instance(group, key));
    sample.is_left = entry.arrival <= known->second.left_at[segments_[entry.log].writer];
    sample.is_held = sample.lifecycle == Lifecycle::unregister && known->second.is_held;
}

void SampleReader::fill_sample(const Group& group,
                               const Wanted& wanted,
                               const SampleFrame& frame,
                               ReadSample& sample) const {
    const SampleIndex::Entry& entry = wanted.entry;
    sample.retained = true;
    sample.meta = meta_of(frame, group.writers[segments_[entry.log].writer].guid);
    if (entry.instance != SampleIndex::none) {
        if (group.meta.key.keyed)
            sample.meta.key = aliased_key(groups_, group, *wanted.index, entry.instance);
        sample.is_newest = entry.next == SampleIndex::none;
    }
    sample.received = frame.received;
    sample.payload = frame.payload;
}

void SampleReader::read_frames(Group& group,
                               std::vector<Wanted>& wanted,
                               std::vector<ReadSample>& samples,
                               std::vector<Buffer>& buffers,
                               Out& out) {
    const auto place = [](const Wanted& one) {
        return std::pair(one.entry.log, one.entry.offset8);
    };
    if (!std::ranges::is_sorted(wanted, {}, place)) std::ranges::sort(wanted, {}, place);

    for (std::size_t begin = 0; begin < wanted.size();) {
        Segment& segment = segments_[wanted[begin].entry.log];
        std::size_t end = begin + 1;
        // A failed segment is partly in its file and partly in memory; frame by frame finds each.
        while (!segment.file.failed() && end < wanted.size() &&
               wanted[end].entry.log == wanted[begin].entry.log &&
               wanted[end].begin() <= wanted[end - 1].end() + max_hole &&
               wanted[end].end() - wanted[begin].begin() <= max_read) {
            ++end;
        }
        const std::uint64_t from = wanted[begin].begin();
        Buffer& buffer = buffers.emplace_back(zeroed_buffer(wanted[end - 1].end() - from));
        const Status opened = segment.file.exists() ? segments_.open(segment) : Status{};
        const auto got = opened ? segment.file.read(from, buffer) : tl::unexpected(opened.error());
        for (; begin < end; ++begin) {
            const Wanted& one = wanted[begin];
            ReadSample& result = samples[one.result];
            const std::uint64_t skip = one.begin() - from;
            const std::uint64_t size = one.end() - one.begin();
            SampleFrame frame;
            if (got && skip + size <= *got &&
                decode_sample_frame(
                    ByteView(buffer).subspan(skip, size), segment.file.salt(), frame) &&
                frame.arrival == one.entry.arrival) {
                fill_sample(group, one, frame, result);
                continue;
            }
            result.is_unreadable = true;
            if (got) segment.unreadable = true;
            const std::string reason = got ? "the frame is damaged" : got.error().text();
            reporter_.report(out,
                             EventKind::ReplayWriteFailed,
                             {{"topic", group.meta.key.topic},
                              {"file", segment.file.path()},
                              {"offset", std::to_string(one.begin())},
                              {"reason", reason}});
        }
    }
}

// For operations that came without their key: what else of the instance tells it.
void SampleReader::read_siblings(Group& group,
                                 const std::vector<Wanted>& read_already,
                                 std::vector<ReadSample>& samples,
                                 std::vector<Buffer>& buffers,
                                 Out& out) {
    if (!group.meta.key.keyed) return;
    const GroupKey& own = group.meta.key;
    const auto has_bearer = [&](const FoundInstance& found) {
        const GroupKey& other = found.group->meta.key;
        return other.type == own.type && other.representation == own.representation &&
               other.protection == own.protection && other.stays_on_host <= own.stays_on_host &&
               other.partitions == own.partitions && key_bearer(*found.index, found.id) != nullptr;
    };
    std::map<GroupHandle, std::vector<Wanted>> wanted;
    std::vector<std::size_t> of;
    for (const Wanted& one : read_already) {
        const ReadSample& sample = samples[one.result];
        if (!sample.retained || !lacks_key(sample.meta)) continue;
        if (one.entry.instance == SampleIndex::none) continue;
        std::optional<FoundInstance> found{{&group, one.index, one.entry.instance}};
        if (!has_bearer(*found))
            found = find_in_topic(
                groups_, own.topic, one.index->instance(one.entry.instance).key, has_bearer);
        if (!found) continue;
        wanted[found->group->handle].push_back(
            {*key_bearer(*found->index, found->id), of.size(), found->index});
        of.push_back(one.result);
    }
    std::vector<ReadSample> siblings(of.size());
    for (auto& [holder, frames] : wanted)
        read_frames(*groups_[holder], frames, siblings, buffers, out);
    for (std::size_t i = 0; i < of.size(); ++i) {
        samples[of[i]].sibling = siblings[i].payload;
        samples[of[i]].sibling_kind = siblings[i].meta.payload_kind;
    }
}

ListedInstance SampleReader::read_instance(const Group& group,
                                           const InstanceKey& key,
                                           std::size_t max_payload,
                                           Out& out) {
    const std::vector<SampleIndex::Entry> samples = samples_of_instance(group, key);
    ListedInstance listed;
    listed.key = key;
    if (is_disposed(samples)) {
        listed.state = InstanceState::disposed;
    } else if (!holders_of(segments_, group, samples).is_held) {
        listed.state = InstanceState::no_writers;
    }
    for (const SampleIndex::Entry& entry : samples) {
        ++(holds_value(entry.flags) ? listed.values : listed.operations);
        const Guid& writer = group.writers[segments_[entry.log].writer].guid;
        if (std::ranges::find(listed.writers, writer) == listed.writers.end())
            listed.writers.push_back(writer);
    }

    // What the payloads say: when the newest was received, and one that tells the key.
    ReadSamples wanted{0, group.handle, {samples.back().arrival}};
    const SampleIndex::Entry* bearer = nullptr;
    for (const SampleIndex::Entry& entry : samples) {
        if (entry.payload_size > 0 && (bearer == nullptr || holds_value(entry.flags)))
            bearer = &entry;
    }
    const bool with_payload = bearer != nullptr && bearer->payload_size <= max_payload;
    if (with_payload && bearer->arrival != samples.back().arrival)
        wanted.arrivals.insert(wanted.arrivals.begin(), bearer->arrival);
    const SamplesRead answer = read(wanted, out);
    listed.received = answer.samples.back().received;
    if (!with_payload) return listed;
    const ReadSample& sample = answer.samples.front();
    listed.payload_kind = sample.meta.payload_kind;
    listed.payload.assign(sample.payload.begin(), sample.payload.end());
    return listed;
}

}  // namespace durability::store
