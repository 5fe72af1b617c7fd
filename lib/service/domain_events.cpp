// What is reported of messages and announcements that could not be used, or not wholly.
#include "service/domain_service.hpp"
#include "service/replay/replay.hpp"
#include "wire/parameter_id.hpp"
#include "wire/qos_parameters.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

namespace durability::service {
namespace {

// The option whose limit the value of a parameter is beyond; empty: none can be set.
std::string_view limit_of(const discovery::MalformedAnnouncement& announcement) {
    if (announcement.error != wire::DecodeError::over_limit) return "";
    switch (announcement.parameter) {
        case 0:
            return announcement.endpoint.entity.is_writer() ? "limits.remote_writers"
                                                            : "limits.remote_readers";
        case wire::pid::partition:
            return "limits.partitions_per_endpoint, or 256 bytes of a name";
        default:
            return "";
    }
}

std::string_view role_of(const Guid& endpoint) {
    return endpoint.entity.is_writer() ? "writer" : "reader";
}

}  // namespace

void DomainService::on_common_event(const participant::ParticipantEvent& event,
                                    Side side,
                                    Now now) {
    if (const auto* types = std::get_if<discovery::TypesReceived>(&event)) {
        types_->on_received(*types, now);
        announce_settled(now);
        replay_->wake_waiting();
    } else if (const auto* missing = std::get_if<discovery::TypesUnavailable>(&event)) {
        types_->on_unavailable(*missing, now);
        announce_settled(now);
        replay_->wake_waiting();
    } else if (const auto* datagram = std::get_if<participant::MalformedDatagram>(&event)) {
        context_.report(make_event(EventKind::MalformedMessage,
                                   {{"domain", std::to_string(options_.domain)},
                                    {"participant", std::string(name(side))},
                                    {"source", to_string(datagram->source)},
                                    {"reason", std::string(wire::name(datagram->error))}}),
                        to_string(datagram->source),
                        now);
    } else if (const auto* peer = std::get_if<discovery::ParticipantFound>(&event)) {
        if (!peer->returning) remember_peer(side, peer->data.guid.prefix);
    } else if (const auto* moved = std::get_if<discovery::ParticipantChanged>(&event)) {
        remember_peer(side, moved->data.guid.prefix);
    } else if (const auto* reached = std::get_if<discovery::ParticipantReachesUs>(&event)) {
        remember_peer(side, reached->prefix);
    } else if (const auto* gone = std::get_if<discovery::ParticipantLost>(&event)) {
        forget_peer(gone->prefix);
    } else if (const auto* found = std::get_if<discovery::TwinFound>(&event)) {
        twin_ = found->at;
    } else if (const auto* announcement = std::get_if<discovery::MalformedAnnouncement>(&event)) {
        on_unusable_announcement(*announcement, side, now);
    } else if (const auto* limit = std::get_if<discovery::LimitReached>(&event)) {
        const std::string option = fmt::format("limits.{}", discovery::name(limit->limit));
        Event refusal = make_event(EventKind::ResourceLimit,
                                   {{"domain", std::to_string(options_.domain)},
                                    {"limit", option},
                                    {"refused", to_string(limit->refused)}});
        // Both participants hear the same announcements; each refusal counts once.
        const bool is_counted =
            side == (limit->limit == discovery::DiscoveryLimit::remote_readers ? Side::replay
                                                                               : Side::ingest);
        if (is_counted) context_.limits.note(refusal);
        context_.events.report(std::move(refusal), option, now);
    }
}

void DomainService::on_unusable_announcement(const discovery::MalformedAnnouncement& announcement,
                                             Side side,
                                             Now now) {
    const Guid& endpoint = announcement.endpoint;
    const bool is_known = endpoint != Guid{};
    // Both participants hear of it; one of them would have served it.
    if (is_known && endpoint.entity.is_writer() != (side == Side::ingest)) return;
    const std::string subject =
        is_known ? to_string(endpoint) : to_string(announcement.writer.prefix);
    if (const std::string_view limit = limit_of(announcement); !limit.empty()) {
        context_.report(make_event(EventKind::ResourceLimit,
                                   {{"limit", std::string(limit)},
                                    {"domain", std::to_string(options_.domain)},
                                    {"topic", announcement.topic},
                                    {"refused", subject}}),
                        subject,
                        now);
        return;
    }
    Event event = make_event(EventKind::MalformedMessage,
                             {{"domain", std::to_string(options_.domain)},
                              {"participant", std::string(name(side))},
                              {"source", to_string(announcement.writer)},
                              {"reason", std::string(wire::name(announcement.error))}});
    if (is_known) {
        event.fields.emplace_back("topic", announcement.topic);
        event.fields.emplace_back(role_of(endpoint), to_string(endpoint));
    }
    if (const auto policy = wire::policy_name(announcement.parameter); !policy.empty())
        event.fields.emplace_back("policy", policy);
    context_.report(std::move(event), subject, now);
}

void DomainService::report_ignored_policies(const discovery::EndpointData& writer, Now now) {
    for (const std::uint16_t parameter : writer.ignored_policies) {
        const std::string policy(wire::policy_name(parameter));
        const std::string guid = to_string(writer.guid);
        context_.report(make_event(EventKind::PolicyIgnored,
                                   {{"domain", std::to_string(options_.domain)},
                                    {"topic", writer.topic},
                                    {"writer", guid},
                                    {"policy", policy}}),
                        guid + policy,
                        now);
    }
}

// What keeps endpoints of the topic from being known, or from being taken at their word.
void DomainService::remark_unusable(TopicExplanation& result) const {
    const auto remark = [&](const discovery::Sedp& sedp, bool writers) {
        for (const auto& [guid, endpoint] : sedp.unusable()) {
            if (endpoint.topic != result.topic || guid.entity.is_writer() != writers) continue;
            const discovery::MalformedAnnouncement announcement{
                guid, endpoint.error, endpoint.parameter, guid};
            const std::string_view policy = wire::policy_name(endpoint.parameter);
            const std::string_view limit = limit_of(announcement);
            result.remarks.push_back(fmt::format(
                "the {} {} is not known: its {} {}",
                role_of(guid),
                to_string(guid),
                policy.empty() ? "announcement" : policy,
                limit.empty() ? fmt::format("cannot be read ({})", wire::name(endpoint.error))
                              : fmt::format("is beyond {}", limit)));
        }
    };
    remark(participants_[Side::ingest]->sedp(), true);
    remark(participants_[Side::replay]->sedp(), false);
    for (const auto& [guid, writer] : participants_[Side::ingest]->sedp().writers()) {
        if (writer.topic != result.topic) continue;
        for (const std::uint16_t parameter : writer.ignored_policies) {
            result.remarks.push_back(
                fmt::format("the writer {} announces a {} without meaning, which counts as not set",
                            to_string(guid),
                            wire::policy_name(parameter)));
        }
    }
}

}  // namespace durability::service
