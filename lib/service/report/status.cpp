// What durabilityctl shows of a domain.
#include "base/quoting.hpp"
#include "discovery/peer_facts.hpp"
#include "model/ros_names.hpp"
#include "service/ingest/ingest.hpp"
#include "service/peers/discovery_servers.hpp"
#include "service/replay/replay.hpp"
#include "service/replication/replication.hpp"
#include "service/report/departed_readers.hpp"
#include "service/report/forecast.hpp"
#include "service/report/holds.hpp"
#include "service/report/report.hpp"
#include "service/report/rule_remarks.hpp"
#include "service/ros/buffer_channels.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/rule_quota.hpp"
#include "service/rules/sample_limit.hpp"
#include "service/topics/stall_monitor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace durability::service {
namespace {

std::string_view state_of(const LateReader& reader) {
    if (reader.state == LateReader::State::sending) return "replaying";
    if (reader.state != LateReader::State::done && !reader.request.is_resend_only) return "waiting";
    return reader.reason.empty() ? "complete" : "unserved";
}

constexpr std::string_view still_checking =
    "the daemon is still checking what the reader may have missed of live writers";

bool is_being_checked(const LateReader& reader) {
    return reader.state != LateReader::State::done || !reader.join.is_over();
}

// Why the daemon cannot vouch that a reader which is done has its history. Empty: it can.
std::string_view why_unconfirmed(const Replay& replay,
                                 const Delivery& delivery,
                                 const LateReader& reader) {
    const Decision& decision = reader.decision;
    if (is_being_checked(reader)) return still_checking;
    if (reader.lacks_unreadable) return "the daemon could not read a stored sample";
    if (decision.count(Verdict::unrecorded) > 0) return name(Verdict::unrecorded);
    if (delivery.is_vetoed(reader)) return name(Verdict::vetoed);
    if (decision.count(Verdict::live_writer) > 0)
        return "a live writer sends a part of the history itself, which the daemon cannot see";
    if (!reader.join.assumption().empty()) return reader.join.assumption();
    for (const Verdict skip : {Verdict::superseded, Verdict::foreign, Verdict::withheld}) {
        if (decision.count(skip) > 0) return name(skip);
    }
    if (decision.count(Verdict::owed) > 0 &&
        reader.data.qos.reliability != ReliabilityKind::reliable)
        return "a best-effort reader acknowledges nothing";
    const auto is_volatile = [](const auto& entry) { return !entry.second.wants_history(); };
    if (reader.resent > 0 && reader.shares_position() &&
        std::ranges::any_of(delivery.readers(), is_volatile))
        return "a VOLATILE reader in the same Cyclone DDS process prevents resends to this one";
    if (reader.data.qos.ownership == OwnershipKind::exclusive &&
        replay.deliveries().of_reader(reader.data.guid).size() > 1)
        return "the writers differ in QoS, and EXCLUSIVE ownership is applied only within a group";
    if (reader.data.qos.ownership == OwnershipKind::exclusive && reader.resent > 0 &&
        delivery.group().writers.size() > 1)
        return "the reader ignores a resent sample if a live writer owns the instance there";
    return {};
}

// The reader is done, and nothing keeps it from being served.
void judge_completeness(const DomainView& domain,
                        const Delivery& delivery,
                        const LateReader& late,
                        ReaderStatus& reader) {
    if (const Loss* const loss = domain.ingest.losses().find(delivery.group().meta.key)) {
        reader.state = "incomplete";
        reader.reason = explain(*loss).text;
        if (is_being_checked(late)) reader.reason += fmt::format("; {}", still_checking);
    } else if (const std::string_view doubt = why_unconfirmed(domain.replay, delivery, late);
               !doubt.empty()) {
        reader.state = "unconfirmed";
        reader.reason = doubt;
    }
}

std::string_view cure_of(Wait wait) {
    if (wait == Wait::announcement)
        return "if this persists, check that the daemon's datagrams reach the reader's process";
    if (wait == Wait::agreement)
        return "if this persists, build writer and reader from the same type definition, or "
               "delete a replaced type with 'durabilityctl purge --old-types'";
    return "";
}

void put_state(TopicStatus& topic, TopicState state, std::string reason, std::string cure = {}) {
    topic.state = state;
    topic.reason = std::move(reason);
    topic.cure = std::move(cure);
}

std::string origin_of(const TopicRule* rule) {
    return rule == nullptr ? std::string() : rule->origin;
}

std::string address_text(const Locator& locator) {
    if (locator.is_udp_v6()) return to_string(locator.ip());
    const std::string text = to_string(locator);
    return text.substr(0, text.find(':'));
}

std::string cure_of_oversize(std::string_view limit, const std::string& topic) {
    if (limit == "limits.sample_size")
        return "raise limits.sample_size, restart the daemon, and publish again";
    return fmt::format("run {} to keep it on disk, or raise {}",
                       cited(ctl_command("keep", ros_topic_of_dds(topic).value_or(topic))),
                       limit);
}

// What the store found counts after what keeps samples out, and before what is as it should be.
void judge_state(const DomainView& domain, const ServedGroup& group, TopicStatus& topic) {
    if (!group.problem.empty()) {
        return put_state(topic,
                         TopicState::failed,
                         "the store cannot open it: " + group.problem,
                         "remove the cause; the daemon tries again every 2 s");
    }
    for (const auto& [guid, writer] : group.writers) {
        const std::string limit(domain.ingest.gate().exhausted_limit(guid));
        if (limit.empty()) continue;
        return put_state(
            topic,
            TopicState::full,
            limit + " is reached: new samples cannot be stored",
            (limit == store::quota_without_rule ? cure_of_quota(topic.topic) : "raise " + limit) +
                ", or purge topics that you do not need");
    }
    if (topic.state == TopicState::degraded) return;
    // Once the writers have gone, the refusal lasts as long as its loss does.
    if (group.lacks_newest && (!group.writers.empty() || group.policy.is_cover() ||
                               domain.ingest.losses().find(group.meta.key) != nullptr)) {
        const std::string_view limit = sample_limit(domain.options.config.limits, group).option;
        return put_state(
            topic,
            TopicState::full,
            fmt::format("its newest message is larger than {}, and is not kept", limit),
            cure_of_oversize(limit, topic.topic));
    }
    if (topic.state != TopicState::ok) return;
    if (const Stall* const stall = domain.stalls.of_group(group))
        return put_state(topic, TopicState::stalled, stall->reason, stall->cure);
    if (const Loss* const loss = domain.ingest.losses().find(group.meta.key)) {
        ServeReason reason = explain(*loss);
        return put_state(
            topic, TopicState::incomplete, std::move(reason.text), std::move(reason.cure));
    }
    if (group.state != ServedGroup::State::open)
        return put_state(topic, TopicState::opening, "the store has not opened it yet");
    if (const std::string owner = domain.services.owner_of(topic.topic);
        !owner.empty() && !topic.crash_cover)
        return put_state(topic, TopicState::left, "late readers are served by " + owner);
    if (is_observed(group))
        topic.reason =
            "its writers offer less durability than the rules keep; a sample is served only in "
            "place of a kept value that it outdates";
    if (topic.publishers > 0 || topic.retained_samples == 0 || !group.returning.empty()) return;
    const auto has_disposed = [&](const Guid& source) {
        return domain.sources.of(source).autodisposed_at.value != 0;
    };
    if (is_observed(group)) return put_state(topic, TopicState::gone, topic.reason);
    if (!topic.crash_cover && std::ranges::any_of(group.authors, has_disposed)) {
        return put_state(topic,
                         TopicState::gone,
                         "a writer was deleted with autodispose_unregistered_instances on "
                         "(WRITER_DATA_LIFECYCLE), which has disposed its instances",
                         std::string(cure_of_autodispose));
    }
    put_state(topic, TopicState::gone, {});
}

void apply_forecast(const Forecast& forecast, TopicStatus& topic) {
    topic.availability = forecast.group.availability;
    topic.confined_availability = forecast.for_confined;
    if (topic.state != TopicState::gone) return;
    topic.withheld = withholds_values(topic.availability);
    if (topic.withheld || topic.reason.empty())
        put_state(topic, TopicState::gone, std::string(forecast.group.reason));
}

// `stored`: null where the store does not list the group.
Forecast forecast_if_stored(const DomainSnapshot& domain,
                            const ServedGroup& group,
                            const store::GroupStatus* stored) {
    static const store::GroupStatus nothing;
    return forecast_for(domain, group, stored != nullptr ? *stored : nothing);
}

// `stored`: null where the store does not list the group.
TopicStatus status_of(const DomainSnapshot& domain,
                      const ServedGroup& group,
                      const store::GroupStatus* stored,
                      const Forecast& forecast) {
    store::GroupStatus nothing;
    nothing.meta = group.meta;
    TopicStatus topic = store::topic_status(stored != nullptr ? *stored : nothing);
    topic.rule = origin_of(group.rule);
    topic.replayed = group.replayed;
    topic.resent = group.resent;
    if (forecast.group.availability == Availability::served)
        topic.hold_left = remaining_hold(domain, group);
    topic.restart_period = group.restarts.period(domain.now.mono);
    if (topic.restart_period > Duration{}) topic.restarting = group.restarts.name();
    topic.crash_cover = group.policy.is_cover();
    topic.until_launch_ends = group.policy.outlives == ServePolicy::Outlives::any_end_in_launch;
    topic.local_readers = group.policy.is_for_local_readers();
    topic.is_sent_to_fleet = topic.storage == StorageKind::disk &&
                             domain.ingest.recorder().copies().is_sent_to_fleet(topic.topic);
    for (const auto& [guid, writer] : group.writers)
        topic.publishers += domain.sources.has_crashed(writer.source) ? 0U : 1U;
    if (group.writers.empty() && group.unpublished_since)
        topic.unpublished = domain.now.mono - *group.unpublished_since;
    judge_state(domain, group, topic);
    apply_forecast(forecast, topic);
    topic.media = domain.store.media;
    return topic;
}

// Of a group that is only stored.
TopicStatus status_of(const DomainSnapshot& domain, const store::GroupStatus& stored) {
    TopicStatus topic = store::topic_status(stored);
    topic.availability = topic.confined_availability = Availability::inactive;
    topic.media = domain.store.media;
    const GroupKey& key = stored.meta.key;
    const TopicRule* rule = find_rule(domain.options.config.topics, key);
    const ServeVerdict verdict = judge_qos(rule, key, stored.meta.qos);
    const bool lacks_room = verdict == ServeVerdict::serve;
    const ServeReason reason =
        explain(lacks_room ? ServeVerdict::no_room : verdict, rule, key.topic, key.durability);
    topic.rule = origin_of(rule);
    if (auto obstacle = domain.access.obstacle(key)) {
        topic.withheld = true;
        put_state(
            topic, TopicState::stored, std::move(obstacle->reason), std::move(obstacle->cure));
        return topic;
    }
    put_state(topic,
              TopicState::stored,
              lacks_room ? reason.text : "its writers are not served: " + reason.text,
              reason.cure);
    return topic;
}

void note_end(const DomainSnapshot& domain, const Guid& source, EndpointOwner& owner) {
    const SourceTable::Ending ending = domain.sources.ending_of(source);
    owner.end = ending.how;
    if (owner.end.empty()) return;
    if (ending.time != MonoTime::min()) {
        owner.ended = domain.now.mono - ending.time;
        owner.end_time = (domain.now.wall - owner.ended).time_since_epoch();
    }
    const ProcessEnd& process = domain.sources.of(source).process_end;
    if (process.kind == ProcessEnd::Kind::exited) owner.exit_status = process.number;
    if (process.kind == ProcessEnd::Kind::signaled) owner.signal = process.number;
    owner.is_status_unknown = process.kind == ProcessEnd::Kind::unknown;
}

// Whether late readers get the samples of a writer that has ended.
void judge_ended(const Forecast& forecast, WriterStatus& writer) {
    const auto found = forecast.sources.find(writer.guid);
    if (writer.owner.end.empty() || found == forecast.sources.end()) return;
    const auto& [availability, reason] = found->second;
    writer.is_served = availability == Availability::served;
    if (withholds_values(availability)) writer.withheld = reason;
}

WriterStatus status_of(const DomainSnapshot& domain,
                       const store::GroupStatus& stored,
                       const store::WriterStatus& known,
                       const ServedGroup* group,
                       const Forecast& forecast) {
    WriterStatus writer = store::writer_status(stored, known);
    const Publisher& publisher = domain.sources.of(known.source_writer);
    writer.owner.node = publisher.node;
    writer.owner.program = publisher.program;
    note_end(domain, known.source_writer, writer.owner);
    if (group == nullptr) return writer;
    judge_ended(forecast, writer);
    for (const auto& [guid, source] : group->writers) {
        if (source.source != known.source_writer) continue;
        writer.alive = true;
        writer.owner = owner_of(domain, Side::ingest, guid);
        if (const auto live = domain.ingest_side.writer_status(guid)) {
            writer.received = std::max(writer.received, live->received.value);
            writer.committed = std::max(writer.committed, live->committed.value);
            writer.lost = live->lost + source.lost_in_sets;
        }
    }
    return writer;
}

// By topic; what means nothing to a late reader is left out.
std::vector<TopicStatus> not_kept(const DomainView& domain) {
    constexpr std::size_t most = 200;
    std::map<std::string, TopicStatus> topics;
    for (const auto& [guid, unserved] : domain.ingest.admission().refused()) {
        const auto& [data, verdict, rule, location] = unserved;
        if (verdict == ServeVerdict::volatile_writer || verdict == ServeVerdict::internal_topic ||
            data.qos.durability == DurabilityKind::volatile_ ||
            parent_topic(data.topic) != data.topic ||
            is_service(domain.ingest_side, guid.prefix, ServiceRole::replay))
            continue;
        if (topics.size() >= most && !topics.contains(data.topic)) continue;
        TopicStatus& topic = topics[data.topic];
        if (++topic.publishers > 1) continue;
        topic.topic = data.topic;
        topic.type = data.type;
        topic.durability = data.qos.durability;
        topic.rule = origin_of(rule);
        topic.is_missing = verdict == ServeVerdict::no_room;
        topic.is_uncovered =
            verdict == ServeVerdict::too_weak && lacks_cover(rule, data.topic, data.qos.durability);
        const ServeReason reason = why_not_recorded(domain, data, verdict, rule);
        put_state(topic, TopicState::not_kept, reason.text, reason.cure);
    }
    // The sweep has removed these groups, because none of their samples was stored.
    for (const auto& [key, loss] : domain.ingest.losses().all()) {
        if (topics.size() >= most || topics.contains(key.topic) ||
            !domain.groups.of_topic(key.topic).empty() || domain.dormant.contains(key))
            continue;
        TopicStatus& topic = topics[key.topic];
        topic.topic = key.topic;
        topic.type = key.type;
        topic.durability = key.durability;
        topic.is_missing = true;
        ServeReason reason = explain(loss);
        put_state(topic, TopicState::not_kept, std::move(reason.text), std::move(reason.cure));
    }
    std::vector<TopicStatus> result;
    if (topics.empty()) return result;
    for (const auto& [guid, reader] : domain.replay_side.sedp().readers()) {
        const auto known = topics.find(reader.topic);
        if (known != topics.end() &&
            !is_service(domain.replay_side, guid.prefix, ServiceRole::ingest))
            ++known->second.readers;
    }
    for (auto& [name, topic] : topics)
        result.push_back(std::move(topic));
    return result;
}

}  // namespace

const store::GroupStatus* find_stored(const store::StoreStatus& store, const GroupKey& key) {
    const auto found = std::ranges::find_if(
        store.groups, [&](const store::GroupStatus& one) { return one.meta.key == key; });
    return found == store.groups.end() ? nullptr : &*found;
}

ReaderStatus reader_status(const DomainSnapshot& domain,
                           const Delivery& delivery,
                           const LateReader& late) {
    const Wait wait = delivery.waits_for(late, domain.now.mono);
    ReaderStatus reader;
    reader.topic = late.data.topic;
    reader.type = late.data.type;
    reader.guid = late.data.guid;
    reader.vendor = discovery::vendor_name(late.data.vendor);
    reader.durability = late.data.qos.durability;
    reader.reliable = late.data.qos.reliability == ReliabilityKind::reliable;
    if (const auto status =
            domain.replay_side.replay_writer(delivery.key().writer)->status(reader.guid)) {
        reader.sent = status->samples_sent;
        reader.acknowledged = status->samples_acknowledged;
    }
    for (std::size_t i = 0; i < verdict_count; ++i) {
        const auto verdict = static_cast<Verdict>(i);
        const std::uint64_t count = late.decision.counts[i];
        if (verdict == Verdict::owed) {
            reader.owed = count;
        } else if (count > 0) {
            reader.not_owed.push_back({std::string(name(verdict)), count});
        }
    }
    reader.match_time = (domain.now.wall - (domain.now.mono - late.appeared)).time_since_epoch();
    reader.resent = late.resent;
    if (late.resent > 0) reader.resend_reason = late.resend_reason;
    reader.state = state_of(late);
    reader.reason = late.reason.empty() ? std::string(name(wait)) : late.reason;
    reader.cure = wait == Wait::nothing ? late.cure : std::string(cure_of(wait));
    if (reader.state == "complete") judge_completeness(domain, delivery, late, reader);
    if (delivery.group().meta.disable_positive_acks && late.ignores_vendor_policies) {
        reader.state = "unserved";
        reader.reason =
            "the reader requires DisablePositiveACKs, which Fast DDS 3 accepts from no other "
            "vendor";
        reader.cure = "turn that policy off for the reader";
        return reader;
    }
    if (const Stall* const stall = domain.stalls.of_reader(reader.guid, delivery.key().writer)) {
        reader.state = "stalled";
        reader.reason = stall->reason;
        reader.cure = stall->cure;
    }
    return reader;
}

std::vector<GroupReport> groups_of(const DomainSnapshot& domain, const std::string& topic) {
    std::vector<GroupReport> result;
    for (const ServedGroup* group : domain.groups.of_topic(topic)) {
        const store::GroupStatus* stored = find_stored(domain.store, group->meta.key);
        const Forecast forecast = forecast_if_stored(domain, *group, stored);
        result.push_back({group->meta, group, status_of(domain, *group, stored, forecast)});
    }
    for (const store::GroupStatus& stored : domain.store.groups) {
        if (stored.meta.key.topic == topic && !domain.groups.all().contains(stored.meta.key))
            result.push_back({stored.meta, nullptr, status_of(domain, stored)});
    }
    return result;
}

EndpointOwner owner_of(const DomainSnapshot& domain, Side side, const Guid& endpoint) {
    EndpointOwner owner;
    owner.node = domain.sources.of(endpoint).node;
    if (owner.node.empty()) owner.node = domain.graph.node_of(endpoint);
    note_end(domain, endpoint, owner);
    const auto& own = side == Side::ingest ? domain.ingest_side : domain.replay_side;
    const discovery::RemoteParticipant* remote = own.spdp().find(endpoint.prefix);
    if (remote == nullptr) return owner;
    owner.program = program_of(remote->data);
    owner.host = host_of(remote->data);
    if (owner.host.empty() && !remote->user->locators.empty())
        owner.host = address_text(remote->user->locators.front());
    owner.silence = domain.now.mono - remote->heard;
    return owner;
}

std::vector<WriterStatus> ended_writers(const DomainSnapshot& domain, const ServedGroup& group) {
    constexpr std::size_t most = 10;
    std::vector<WriterStatus> writers;
    const store::GroupStatus* stored = find_stored(domain.store, group.meta.key);
    if (stored == nullptr) return writers;
    const Forecast forecast = forecast_for(domain, group, *stored);
    for (const store::WriterStatus& known : stored->writers) {
        WriterStatus writer = status_of(domain, *stored, known, &group, forecast);
        if (!writer.owner.end.empty() && writer.retained_samples > 0)
            writers.push_back(std::move(writer));
    }
    std::ranges::stable_sort(writers, std::greater{}, [&](const WriterStatus& writer) {
        return domain.sources.of(writer.guid).ended_at;
    });
    writers.resize(std::min(writers.size(), most));
    return writers;
}

ServeReason why_not_recorded(const DomainView& domain,
                             const discovery::EndpointData& writer,
                             ServeVerdict verdict,
                             const TopicRule* rule) {
    if (verdict == ServeVerdict::access_denied) {
        if (auto denied = domain.access.denial(announced_key(writer)))
            return {std::move(denied->reason), std::move(denied->cure)};
    }
    return explain(verdict, rule, parent_topic(writer.topic), writer.qos.durability);
}

std::map<Guid, SequenceNumber> latched(const DomainView& domain, const std::string& topic) {
    std::map<Guid, SequenceNumber> result;
    for (const ServedGroup* group : domain.groups.of_topic(topic)) {
        for (const auto& [guid, source] : group->writers) {
            if (domain.sources.has_crashed(source.source)) continue;
            const auto live = domain.ingest_side.writer_status(guid);
            if (live && live->heartbeat_seen)
                result.emplace(source.source, first_held(source, *live));
        }
    }
    return result;
}

std::vector<std::string> addresses(const DomainView& domain) {
    std::vector<std::string> result;
    for (const Locator& locator : domain.ingest_side.spdp().own().default_unicast)
        result.push_back(address_text(locator));
    return result;
}

DomainStatus domain_status(const DomainSnapshot& domain) {
    const store::StoreStatus& store = domain.store;
    DomainStatus result;
    result.domain = domain.options.domain;
    result.ingest_prefix = domain.options.sides[Side::ingest].identity.prefix;
    result.replay_prefix = domain.options.sides[Side::replay].identity.prefix;
    result.participants = domain.ingest_side.spdp().participants().size();
    result.hidden = hidden_processes(domain);
    for (auto& [topic, text] : missed_names(domain))
        result.missed_names.push_back(std::move(text));
    result.addresses = addresses(domain);
    result.discovery_servers = domain.servers.status();
    result.other_daemons = domain.replication.status(domain.now.mono);
    result.host = domain.options.host_name;
    result.map_versions = store.map_versions;
    for (MapVersion& map : result.map_versions)
        map.age = domain.now.wall - map.replaced;
    result.damaged_versions = store.damaged_versions;
    result.concerns = domain.ingest.concerns().all();
    for (const std::vector<DomainConcern>& more : {store.concerns,
                                                   domain.replication.concerns(domain.now.mono),
                                                   domain.services.deferrals().concerns()})
        result.concerns.insert(result.concerns.end(), more.begin(), more.end());
    result.disk_space = store.disk_space;
    result.media = store.media;
    result.disk_bytes = store.disk_bytes;
    result.memory_bytes = store.memory_bytes;
    result.open_files = store.use.open_files;
    result.failed_syncs = store.failed_syncs;
    result.compactions = store.compactions;
    for (const auto* participant : {&domain.ingest_side, &domain.replay_side}) {
        result.datagrams_received += participant->counters().datagrams;
        result.malformed += participant->counters().malformed;
    }
    const auto is_asked_for = [&](const ServedGroup& group) {
        return domain.topics.empty() || std::ranges::count(domain.topics, group.meta.key.topic) > 0;
    };
    std::map<const ServedGroup*, std::uint64_t> readers;
    for (const auto& [key, delivery] : domain.replay.deliveries().all()) {
        if (!is_asked_for(delivery.group())) continue;
        for (const auto& [guid, late] : delivery.readers()) {
            if (late.is_daemon()) continue;
            ++readers[&delivery.group()];
            result.readers.push_back(reader_status(domain, delivery, late));
            result.readers.back().owner = owner_of(domain, Side::replay, guid);
        }
    }
    const auto add = [&](const ServedGroup& group, const store::GroupStatus* stored) {
        Forecast forecast = forecast_if_stored(domain, group, stored);
        TopicStatus& topic = result.topics.emplace_back(status_of(domain, group, stored, forecast));
        topic.readers = readers[&group];
        return forecast;
    };
    for (const store::GroupStatus& stored : store.groups) {
        const ServedGroup* served = domain.groups.find(stored.meta.key);
        const Forecast forecast = served != nullptr ? add(*served, &stored) : Forecast{};
        if (served == nullptr) result.topics.push_back(status_of(domain, stored));
        for (const store::WriterStatus& known : stored.writers)
            result.writers.push_back(status_of(domain, stored, known, served, forecast));
    }
    // The store says nothing of what it cannot open.
    for (const auto& [key, group] : domain.groups.all()) {
        if (!group->problem.empty() && find_stored(store, key) == nullptr) add(*group, nullptr);
    }
    result.departed_readers.assign(domain.departed.all().begin(), domain.departed.all().end());
    result.not_kept = not_kept(domain);
    result.limits = limit_status(domain);
    return result;
}

std::vector<LeftOut> stored_and_left_out(const DomainView& domain, const std::string& topic) {
    std::vector<LeftOut> result;
    for (const auto& [key, meta] : domain.dormant) {
        if (key.topic != topic || domain.access.obstacle(key)) continue;
        std::optional<Contract> contract;
        if (meta.contract_source == ContractSource::rule) contract = meta.contract;
        result.push_back({key.type, key.keyed, key.durability, contract});
    }
    return result;
}

std::vector<LeftOut> written_and_left_out(const DomainView& domain, const std::string& topic) {
    std::vector<LeftOut> result;
    for (const auto& [guid, writer] : domain.ingest.admission().refused()) {
        if (writer.data.topic == topic)
            result.push_back(
                {writer.data.type, writer.data.is_keyed(), writer.data.qos.durability, {}});
    }
    return result;
}

}  // namespace durability::service
