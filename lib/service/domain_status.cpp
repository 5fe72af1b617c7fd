// What durabilityctl shows of a domain.
#include "discovery/peer_facts.hpp"
#include "service/core/crash_cover.hpp"
#include "service/domain_service.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace durability::service {
namespace {

std::string_view state_of(const LateReader& reader) {
    if (reader.state == LateReader::State::sending) return "replaying";
    if (reader.state != LateReader::State::done) return "waiting";
    return reader.reason.empty() ? "complete" : "unserved";
}

std::string_view cure_of(Wait wait) {
    if (wait == Wait::announcement)
        return "should this last, see what keeps the daemon's datagrams from its process";
    if (wait == Wait::agreement)
        return "should this last, build writer and reader from the same type definition";
    return "";
}

}  // namespace

ReaderStatus reader_status(const LateReaderView& view) {
    const LateReader& late = *view.late;
    ReaderStatus reader;
    reader.topic = late.data.topic;
    reader.type = late.data.type;
    reader.guid = view.reader;
    reader.vendor = discovery::vendor_name(late.data.vendor);
    reader.durability = late.data.qos.durability;
    reader.reliable = late.data.qos.reliability == ReliabilityKind::reliable;
    reader.sent = view.sent;
    reader.acknowledged = view.acknowledged;
    for (std::size_t i = 0; i < verdict_count; ++i) {
        const auto verdict = static_cast<Verdict>(i);
        const std::uint64_t count = late.decision.counts[i];
        if (verdict == Verdict::owed) {
            reader.owed = count;
        } else if (count > 0) {
            reader.not_owed.push_back({std::string(name(verdict)), count});
        }
    }
    reader.resent = late.resent;
    if (late.resent > 0) reader.resend_reason = late.resend_reason;
    reader.state = state_of(late);
    reader.reason = late.reason.empty() ? std::string(name(view.wait)) : late.reason;
    reader.cure = view.wait == Wait::nothing ? late.cure : std::string(cure_of(view.wait));
    return reader;
}

namespace {

void put_state(TopicStatus& topic, TopicState state, std::string reason, std::string cure = {}) {
    topic.state = state;
    topic.reason = std::move(reason);
    topic.cure = std::move(cure);
}

std::string origin_of(const TopicRule* rule) {
    return rule == nullptr ? std::string() : rule->origin;
}

std::string address_text(const Locator& locator) {
    const std::string text = to_string(locator);
    return text.substr(0, text.find(':'));
}

const store::GroupStatus* find(const store::StoreStatus& store, const GroupKey& key) {
    const auto found = std::ranges::find_if(
        store.groups, [&](const store::GroupStatus& one) { return one.meta.key == key; });
    return found == store.groups.end() ? nullptr : &*found;
}

}  // namespace

// What the store found counts after what keeps samples out, and before what is as it should be.
void DomainService::judge_state(const ServedGroup& group, TopicStatus& topic) const {
    const auto waiting = std::ranges::find_if(group.writers, [this](const auto& entry) {
        return !ingest_->gate().exhausted_limit(entry.first).empty();
    });
    if (!group.problem.empty()) {
        topic.degraded = true;
        return put_state(topic,
                         TopicState::failed,
                         "the store cannot open it: " + group.problem,
                         "remove the cause; the daemon tries again every 2 s");
    }
    if (waiting != group.writers.end()) {
        const std::string limit(ingest_->gate().exhausted_limit(waiting->first));
        return put_state(topic,
                         TopicState::full,
                         limit + " is reached: what its publisher sends has no room",
                         fmt::format("raise {}, or purge what nobody needs", limit));
    }
    if (group.lacks_newest) {
        return put_state(topic,
                         TopicState::full,
                         "its newest message is larger than limits.sample_size, and is not kept",
                         "raise limits.sample_size, restart the daemon, and publish again");
    }
    if (topic.state != TopicState::ok) return;
    if (group.state != ServedGroup::State::open)
        return put_state(topic, TopicState::opening, "the store has not opened it yet");
    if (const std::string owner = services_->owner_of(topic.topic);
        !owner.empty() && !topic.crash_cover)
        return put_state(topic, TopicState::left, "late readers are served by " + owner);
    if (topic.publishers > 0 || topic.retained_samples == 0 || !group.returning.empty()) return;
    const std::string_view reason = topic.crash_cover ? publishers_->why_all_withheld(group) : "";
    topic.withheld = !reason.empty();
    put_state(topic, TopicState::gone, std::string(reason));
}

TopicStatus DomainService::status_of(const ServedGroup& group,
                                     const store::StoreStatus& store,
                                     Now now) const {
    return status_of(group, find(store, group.meta.key), now);
}

TopicStatus DomainService::status_of(const ServedGroup& group,
                                     const store::GroupStatus* stored,
                                     Now now) const {
    store::GroupStatus nothing;
    nothing.meta = group.meta;
    TopicStatus topic = store::topic_status(stored != nullptr ? *stored : nothing);
    topic.rule = origin_of(group.rule);
    topic.replayed = group.replayed;
    topic.resent = group.resent;
    topic.crash_cover = is_crash_cover(group);
    topic.publishers = group.writers.size();
    if (topic.publishers == 0 && group.unpublished_since)
        topic.unpublished = now.mono - *group.unpublished_since;
    judge_state(group, topic);
    return topic;
}

TopicStatus DomainService::status_of(const store::GroupStatus& stored) const {
    TopicStatus topic = store::topic_status(stored);
    const GroupKey& key = stored.meta.key;
    const TopicRule* rule = find_rule(options_.config.topics, key.topic, key.type, key.partitions);
    const ServeVerdict verdict = judge_qos(rule, key, stored.meta.qos);
    const bool lacks_room = verdict == ServeVerdict::serve;
    const ServeReason reason = service::explain(
        lacks_room ? ServeVerdict::no_room : verdict, rule, key.topic, key.durability);
    topic.rule = origin_of(rule);
    put_state(topic,
              TopicState::stored,
              lacks_room ? reason.text : "of its writers: " + reason.text,
              reason.cure);
    return topic;
}

EndpointOwner DomainService::owner_of(Side side, const Guid& endpoint, Now now) const {
    EndpointOwner owner;
    owner.node = publishers_->of(endpoint).node;
    if (owner.node.empty()) owner.node = graph_->node_of(endpoint);
    const discovery::RemoteParticipant* remote = participants_[side]->spdp().find(endpoint.prefix);
    if (remote == nullptr) return owner;
    owner.program = program_of(remote->data);
    owner.host = host_of(remote->data);
    if (owner.host.empty() && !remote->user->locators.empty())
        owner.host = address_text(remote->user->locators.front());
    owner.silence = now.mono - remote->heard;
    return owner;
}

// By topic; what means nothing to a late reader is left out.
std::vector<TopicStatus> DomainService::not_kept() const {
    constexpr std::size_t most = 200;
    std::map<std::string, TopicStatus> topics;
    for (const auto& [guid, unserved] : ingest_->admission().refused()) {
        const auto& [data, verdict, rule, location] = unserved;
        if (verdict == ServeVerdict::volatile_writer || verdict == ServeVerdict::internal_topic ||
            data.qos.durability == DurabilityKind::volatile_ ||
            is_service(*participants_[Side::ingest], guid.prefix, ServiceRole::replay))
            continue;
        auto known = topics.find(data.topic);
        if (known == topics.end()) {
            if (topics.size() >= most) continue;
            known = topics.try_emplace(data.topic).first;
            TopicStatus& topic = known->second;
            topic.topic = data.topic;
            topic.type = data.type;
            topic.durability = data.qos.durability;
            topic.rule = origin_of(rule);
            const ServeReason reason =
                service::explain(verdict, rule, data.topic, data.qos.durability);
            put_state(topic, TopicState::not_kept, reason.text, reason.cure);
        }
        ++known->second.publishers;
    }
    std::vector<TopicStatus> result;
    if (topics.empty()) return result;
    for (const auto& [guid, reader] : participants_[Side::replay]->sedp().readers()) {
        const auto known = topics.find(reader.topic);
        if (known != topics.end() &&
            !is_service(*participants_[Side::replay], guid.prefix, ServiceRole::ingest))
            ++known->second.readers;
    }
    for (auto& [name, topic] : topics)
        result.push_back(std::move(topic));
    return result;
}

std::map<Guid, SequenceNumber> DomainService::latched(const std::string& topic) const {
    std::map<Guid, SequenceNumber> result;
    for (const ServedGroup* group : groups_.of_topic(topic)) {
        for (const auto& [guid, source] : group->writers) {
            const auto live = participants_[Side::ingest]->writer_status(guid);
            if (live && live->heartbeat_seen) result.emplace(source.source, live->announced_first);
        }
    }
    return result;
}

std::vector<std::string> DomainService::addresses() const {
    std::vector<std::string> result;
    for (const Locator& locator : participants_[Side::ingest]->spdp().own().default_unicast)
        result.push_back(address_text(locator));
    return result;
}

DomainStatus DomainService::status(const store::StoreStatus& store, Now now) const {
    DomainStatus result;
    result.domain = options_.domain;
    result.ingest_prefix = options_.sides[Side::ingest].identity.prefix;
    result.replay_prefix = options_.sides[Side::replay].identity.prefix;
    result.participants = participants_[Side::ingest]->spdp().participants().size();
    result.hidden = hidden_processes(now);
    result.addresses = addresses();
    result.disk_bytes = store.disk_bytes;
    result.memory_bytes = store.memory_bytes;
    result.open_files = store.use.open_files;
    result.failed_syncs = store.failed_syncs;
    result.compactions = store.compactions;
    for (const auto& participant : participants_) {
        result.datagrams_received += participant->counters().datagrams;
        result.malformed += participant->counters().malformed;
    }
    const auto late_readers = replay_->readers(now);
    const auto add = [&](const ServedGroup& group, const store::GroupStatus* stored) {
        TopicStatus& topic = result.topics.emplace_back(status_of(group, stored, now));
        topic.readers = static_cast<std::uint64_t>(std::ranges::count_if(
            late_readers, [&](const auto& reader) { return reader.group == &group; }));
    };
    for (const store::GroupStatus& stored : store.groups) {
        const auto group = groups_.all().find(stored.meta.key);
        const ServedGroup* served = group == groups_.all().end() ? nullptr : group->second.get();
        if (served != nullptr) add(*served, &stored);
        if (served == nullptr) result.topics.push_back(status_of(stored));
        for (const store::WriterStatus& known : stored.writers)
            result.writers.push_back(status_of(stored, known, served, now));
    }
    // The store says nothing of what it cannot open.
    for (const auto& [key, group] : groups_.all()) {
        if (!group->problem.empty() && find(store, key) == nullptr) add(*group, nullptr);
    }
    result.not_kept = not_kept();
    result.limits = limits(store);
    for (const LateReaderView& late : late_readers) {
        result.readers.push_back(reader_status(late));
        result.readers.back().owner = owner_of(Side::replay, late.reader, now);
    }
    return result;
}

WriterStatus DomainService::status_of(const store::GroupStatus& stored,
                                      const store::WriterStatus& known,
                                      const ServedGroup* group,
                                      Now now) const {
    WriterStatus writer = store::writer_status(stored, known);
    writer.owner.node = publishers_->of(known.source_writer).node;
    if (group == nullptr) return writer;
    if (const auto found = group->oversized.find(known.source_writer);
        found != group->oversized.end())
        writer.rejected += found->second.samples;
    for (const auto& [guid, source] : group->writers) {
        if (source.source != known.source_writer) continue;
        writer.alive = true;
        writer.owner = owner_of(Side::ingest, guid, now);
        if (const auto live = participants_[Side::ingest]->writer_status(guid)) {
            writer.received = std::max(writer.received, live->received.value);
            writer.committed = std::max(writer.committed, live->committed.value);
            writer.lost = live->lost + source.lost_in_sets;
        }
    }
    return writer;
}

}  // namespace durability::service
