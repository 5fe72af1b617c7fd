#include "service/topics/put_handler.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "model/fleet_names.hpp"
#include "model/map_topics.hpp"
#include "model/put_writer.hpp"
#include "service/core/endpoint_names.hpp"
#include "service/replay/replay.hpp"
#include "service/ros/publishers.hpp"
#include "service/ros/succession_rules.hpp"
#include "service/rules/contract_resolver.hpp"
#include "service/topics/put_plan.hpp"
#include "service/topics/topic_manager.hpp"

#include <fmt/format.h>

namespace durability::service {
namespace {

// Says which samples the readers of a put's groups lack, until their progress records do
// (store/LOG-FORMAT.md, section 10).
store::Record undelivered_record(const PendingPut& put) {
    store::Record record{
        store::RecordKind::readers, {letter_of(store::RecordType::undelivered)}, {}};
    ByteWriter(record.key).u64(put.id);
    ArrivalSet bounded(put.arrivals);
    bounded.fill_last_holes(Progress::most_missing);
    ByteWriter out(record.value);
    out.u32(static_cast<std::uint32_t>(bounded.ranges().size()));
    for (const ArrivalRange& range : bounded.ranges()) {
        out.u64(range.first);
        out.u64(range.last);
    }
    for (const GroupMeta& group : put.description.groups)
        write_sized_text(out, writer_name(group.key));
    return record;
}

// Whether the put's topic has a part for each node.
bool has_node_parts(const PendingPut& put, const Config& config) {
    return !put.has_frames() && std::ranges::any_of(put.description.groups, [&](const auto& group) {
        const TopicRule* const rule = find_rule(config.topics, group.key);
        return rule != nullptr && rule->each_node;
    });
}

// The put's writers whose parts the live publisher replaces. A part without a node's name may be
// anybody's.
std::set<Guid> parts_replaced_by(const Publisher& live, const PendingPut& put) {
    std::set<Guid> writers;
    for (std::size_t i = 0; i < put.publishers.size(); ++i) {
        if (put.publishers[i].node.empty() || has_same_identity(put.publishers[i], live))
            writers.insert(put.description.writers[i].guid);
    }
    return writers;
}

}  // namespace

Result<store::BeginPut> PutHandler::plan(const TopicDescription& content,
                                         const PutOptions& options,
                                         std::uint64_t id) const {
    auto put = plan_put(context_, content, options, id);
    // The server keeps the site's earlier states, and a robot must not stay on an outdated one.
    if (put && is_fleet_origin(options.origin) && publishers_.imports().is_delivered(content.topic))
        put->needs_version = false;
    // A restore reaches the readers that the state had. An operator and the site vouch for theirs.
    if (!put ||
        (is_fleet_origin(options.origin) && !publishers_.imports().is_delivered(content.topic)))
        return put;
    for (ContentWriter& writer : put->description.writers)
        writer.is_remote = false;
    return put;
}

store::CommitPut PutHandler::commit_command(PendingPut& put, MonoTime now) {
    store::CommitPut command{.id = put.id, .live = sources_.live_sources(put.description.topic)};
    put.commit_began = now;
    // A first sample that still waits, as for a fetch, is stored after the put and succeeds it.
    for (const ServedGroup* const group : context_.groups.of_topic(put.description.topic)) {
        for (const auto& [guid, writer] : group->writers) {
            const std::optional<MonoTime>& received = sources_.life_of(writer.source).first_write;
            if (received && !writer.has_written && writer.first_delayed != max_sequence_number)
                put.commit_began = std::min(put.commit_began, *received - Duration{1});
        }
    }
    put.samples_taken = context_.groups.samples_taken(put.description.topic);
    const std::uint64_t before = sources_.reserve_write_order(put.inspected);
    for (std::size_t i = 0; i < put.publishers.size(); ++i) {
        for (auto& [frame, order] : put.publishers[i].frames)
            order.received += before;
        command.records.push_back(
            {store::RecordKind::identity,
             source_key(store::RecordType::publisher, put.description.writers[i].guid),
             encode(put.publishers[i])});
    }
    command.has_live_frames = std::ranges::any_of(
        command.live, [&](const Guid& source) { return put.shares_frame(sources_.of(source)); });
    command.has_parts = put.has_frames();
    if (has_node_parts(put, context_.config)) {
        command.has_parts = true;
        for (const Guid& source : command.live)
            command.outdated.merge(parts_replaced_by(sources_.of(source), put));
    }
    command.records.push_back(undelivered_record(put));
    return command;
}

PutOutcome PutHandler::on_answer(const PendingPut& put, const store::PutResult& result, Now now) {
    PutOutcome outcome{result.kind, result.revision};
    if (result.has_changed && phase_ != Phase::ended) on_stored(put, result, now);
    if (phase_ != Phase::ended) on_equal(put, result);
    if (phase_ != Phase::ended && (result.has_changed || !result.equal_writers.empty())) {
        for (const ServedGroup* const group : context_.groups.of_topic(put.description.topic)) {
            if (is_map(group->meta.key)) publishers_.holds().end(*group);
        }
    }
    for (const Guid& source : sources_.live_sources(put.description.topic)) {
        const std::string& node = sources_.of(source).node;
        // Of the broadcasters on tf_static, an exact put concerns only those with its frames.
        if (put.is_exact && put.has_frames() && !put.shares_frame(sources_.of(source))) continue;
        if (has_node_parts(put, context_.config) &&
            parts_replaced_by(sources_.of(source), put).empty())
            continue;
        outcome.publishers.push_back(node.empty() ? to_string(source) : node);
    }
    for (const GroupMeta& group : put.description.groups) {
        if (const auto withheld = context_.access.withholding(group.key))
            outcome.withheld = fmt::format("{}; {}", withheld->reason, withheld->cure);
    }
    return outcome;
}

void PutHandler::on_stored(const PendingPut& put, const store::PutResult& result, Now now) {
    std::set<Guid> stored;
    for (const store::OpenedGroup& group : result.groups) {
        for (const store::KnownWriter& writer : group.writers)
            stored.insert(writer.source_writer);
    }
    const std::string& topic = put.description.topic;
    const bool is_overtaken = context_.groups.samples_taken(topic) != put.samples_taken;
    for (std::size_t i = 0; i < put.publishers.size(); ++i) {
        const Guid& source = put.description.writers[i].guid;
        sources_.on_put(source, put.publishers[i], put.commit_began);
        if (is_overtaken) publishers_.succession().look_for_successor(topic, source);
        if (!stored.contains(source)) sources_.forget(source);
    }
    if (phase_ != Phase::offline) restore(undelivered_record(put));
    context_.events.report_always(
        context_.domain_event(EventKind::TopicReplaced,
                              {{"topic", topic},
                               {"origin", put.origin},
                               {"samples", std::to_string(result.revision.samples)},
                               {"revision", to_string(result.revision)}}),
        now);
    for (const store::OpenedGroup& group : result.groups)
        serve_group(group, now);
}

// Samples from other hosts that a put would bring again are served like that put, and stored once.
void PutHandler::on_equal(const PendingPut& put, const store::PutResult& result) {
    const std::string& topic = put.description.topic;
    if (result.equal_writers.empty() || context_.groups.samples_taken(topic) != put.samples_taken ||
        std::ranges::any_of(put.description.writers, &ContentWriter::is_remote))
        return;
    for (const Guid& source : result.equal_writers) {
        if (!sources_.on_imported(source, result.revision.newest)) continue;
        for (const ServedGroup* const group : context_.groups.of_topic(topic)) {
            if (group->authors.contains(source)) replay_.on_put(*group, {&source, 1}, false);
        }
    }
    // The comparison has left out what the put replaces. A copy may have arrived since.
    const std::set<Guid> live = sources_.live_sources(topic);
    for (const ServedGroup* const group : context_.groups.of_topic(topic)) {
        for (const Guid& source : group->authors) {
            const bool is_displaced = sources_.of(source).is_displaced;
            const bool is_replaced = !live.contains(source) &&
                                     !result.equal_writers.contains(source) &&
                                     sources_.life_of(source).first_write <= put.commit_began;
            if (is_replaced && !is_displaced)
                context_.commands.emplace_back(
                    store::SaveVersion{group->handle, source, result.equal_writers, false});
            if (is_replaced || is_displaced) sources_.purge(*group, source);
        }
    }
}

// A group that is being opened learns of the new writers from the store's answer.
void PutHandler::serve_group(const store::OpenedGroup& stored, Now now) {
    ServedGroup* const group = context_.groups.find(stored.meta.key);
    if (group == nullptr) return topics_.on_group_kept({stored.meta}, now);
    if (group->state != ServedGroup::State::open) return;
    topics_.on_emptied(group->handle);
    std::vector<Guid> sources;
    for (const store::KnownWriter& writer : stored.writers) {
        if (is_put_writer(writer.source_writer) &&
            sources_.add_author(*group, writer.source_writer))
            sources.push_back(writer.source_writer);
    }
    if (!stored.meta.type_objects.empty()) {
        types_.describe(*group, stored.meta.qos.type_information, stored.meta.type_objects);
        topics_.announce_settled(now);
    }
    publishers_.frames().classify(group->meta.key);
    replay_.on_put(*group, sources, true);
}

void PutHandler::restore(const store::Record& record) {
    if (!has_type(record, store::RecordType::undelivered)) return;
    ByteReader in(record.value);
    std::vector<ArrivalRange> arrivals;
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left)
        arrivals.push_back({in.u64(), in.u64()});
    const auto& writers = context_.entities.all(Side::replay);
    while (in.ok() && in.remaining() > 0) {
        if (const auto id = writers.find(read_sized_text(in)); id != writers.end())
            replay_.progress().add_missing_for_all(id->second, arrivals);
    }
    context_.erase(record.kind, record.key);
}

}  // namespace durability::service
