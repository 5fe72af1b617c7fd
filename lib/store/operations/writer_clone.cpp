#include "store/operations/writer_clone.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// The clone must leave space for the samples that replace the original.
bool can_clone(const WriterCloneParts& store, const Group& group, const SourceWriter& writer) {
    Cost cost{2 * writer.retained, 0, 0};
    for (const LogId id : writer.logs)
        cost.octets += 2 * store.segments_[id].live_bytes;
    cost.written = cost.octets = std::max(cost.octets, 2 * writer.payload_bytes);
    return writer.retained > 0 && group.meta.contract.scope != ContractScope::topic &&
           !group.is_being_replaced && store.quota_.exceeded_limit(group, cost).empty();
}

}  // namespace

void clone_writer(const WriterCloneParts& store, const CloneWriter& command, Out& out) {
    if (!store.groups_.contains(command.group)) return;
    Group& group = *store.groups_[command.group];
    const SourceWriter* const source = find_writer(group, command.source);
    if (source == nullptr || !can_clone(store, group, *source)) {
        out.emplace_back(WriterForgotten{group.handle, command.clone});
        return;
    }
    constexpr std::size_t bytes_at_once = 4U << 20U;
    ReadSamples rest{0, group.handle, {}, bytes_at_once};
    history_of(group, *source).index.for_each([&](const SampleIndex::Entry& entry) {
        rest.arrivals.push_back(entry.arrival);
    });
    Out unanswered;
    store.writers_.resume({0, group.handle, command.clone, source->policies.qos()}, 0, unanswered);
    while (!rest.arrivals.empty()) {
        SamplesRead read = store.reader_.read(rest, out);
        if (read.samples.empty()) break;
        AppendBatch batch;
        for (ReadSample& sample : read.samples) {
            if (!sample.retained) continue;
            sample.meta.id.writer = command.clone;
            batch.add(group.handle,
                      command.clone,
                      sample.meta.id.number,
                      sample.meta,
                      sample.received,
                      Payload::borrowed(sample.payload),
                      true);
        }
        store.writers_.append(batch, out);
        rest.arrivals.erase(rest.arrivals.begin(),
                            rest.arrivals.begin() + std::ssize(read.samples));
    }
    store.writers_.gone({group.handle, command.clone, store.reporter_.now()}, out);
}

}  // namespace durability::store
