#include "service/peers/unusable_input.hpp"

#include "wire/parameter_id.hpp"
#include "wire/qos_parameters.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

namespace durability::service {
namespace {

// The option whose limit the value of a parameter is beyond; empty: none can be set.
std::string_view limit_of(const Guid& endpoint, wire::DecodeError error, std::uint16_t parameter) {
    if (error != wire::DecodeError::over_limit) return "";
    if (parameter == wire::pid::partition)
        return "limits.partitions_per_endpoint, or 256 bytes of a name";
    if (parameter != 0) return "";
    return endpoint.entity.is_writer() ? "limits.remote_writers" : "limits.remote_readers";
}

std::string_view role_of(const Guid& endpoint) {
    return endpoint.entity.is_writer() ? "writer" : "reader";
}

void on_unusable_announcement(Context& context,
                              const discovery::MalformedAnnouncement& announcement,
                              Side side,
                              Now now) {
    const Guid& endpoint = announcement.endpoint;
    const bool is_known = endpoint != Guid{};
    // Both participants hear of it; one of them would have served it.
    if (is_known && endpoint.entity.is_writer() != (side == Side::ingest)) return;
    const std::string subject =
        is_known ? to_string(endpoint) : to_string(announcement.writer.prefix);
    const std::string_view limit = limit_of(endpoint, announcement.error, announcement.parameter);
    if (!limit.empty()) {
        context.report(make_event(EventKind::ResourceLimit,
                                  {{"limit", std::string(limit)},
                                   {"domain", std::to_string(context.domain)},
                                   {"topic", announcement.topic},
                                   {"refused", subject}}),
                       subject,
                       now);
        return;
    }
    Event event = context.domain_event(EventKind::MalformedMessage,
                                       {{"participant", std::string(name(side))},
                                        {"source", to_string(announcement.writer)},
                                        {"reason", std::string(wire::name(announcement.error))}});
    if (is_known) {
        event.fields.emplace_back("topic", announcement.topic);
        event.fields.emplace_back(role_of(endpoint), to_string(endpoint));
    }
    if (const auto policy = wire::policy_name(announcement.parameter); !policy.empty())
        event.fields.emplace_back("policy", policy);
    context.report(std::move(event), subject, now);
}

}  // namespace

void report_unusable(Context& context,
                     const participant::ParticipantEvent& event,
                     Side side,
                     Now now) {
    if (const auto* datagram = std::get_if<participant::MalformedDatagram>(&event)) {
        context.report(context.domain_event(EventKind::MalformedMessage,
                                            {{"participant", std::string(name(side))},
                                             {"source", to_string(datagram->source)},
                                             {"reason", std::string(wire::name(datagram->error))}}),
                       to_string(datagram->source),
                       now);
    } else if (const auto* announcement = std::get_if<discovery::MalformedAnnouncement>(&event)) {
        on_unusable_announcement(context, *announcement, side, now);
    } else if (const auto* limit = std::get_if<discovery::LimitReached>(&event)) {
        const std::string option = fmt::format("limits.{}", discovery::name(limit->limit));
        Event refusal = context.domain_event(
            EventKind::ResourceLimit, {{"limit", option}, {"refused", to_string(limit->refused)}});
        // Both participants hear the same announcements; each refusal counts once.
        const bool is_counted =
            side == (limit->limit == discovery::DiscoveryLimit::remote_readers ? Side::replay
                                                                               : Side::ingest);
        if (is_counted) context.limits.note(refusal);
        context.events.report(std::move(refusal), option, now);
    }
}

void report_ignored_policies(Context& context, const discovery::EndpointData& writer, Now now) {
    for (const std::uint16_t parameter : writer.ignored_policies) {
        const std::string policy(wire::policy_name(parameter));
        const std::string guid = to_string(writer.guid);
        context.report(
            context.domain_event(EventKind::PolicyIgnored,
                                 {{"topic", writer.topic}, {"writer", guid}, {"policy", policy}}),
            guid + policy,
            now);
    }
}

void remark_unusable(const discovery::Sedp& ingest,
                     const discovery::Sedp& replay,
                     TopicExplanation& result) {
    const auto remark = [&](const discovery::Sedp& sedp, bool writers) {
        for (const auto& [guid, endpoint] : sedp.unusable()) {
            if (endpoint.topic != result.topic || guid.entity.is_writer() != writers) continue;
            if (!endpoint.reason.empty()) {
                result.remarks.push_back(fmt::format("the {} {} is denied: {}; {}",
                                                     role_of(guid),
                                                     to_string(guid),
                                                     endpoint.reason,
                                                     endpoint.cure));
                continue;
            }
            const std::string_view policy = wire::policy_name(endpoint.parameter);
            const std::string_view limit = limit_of(guid, endpoint.error, endpoint.parameter);
            result.remarks.push_back(fmt::format(
                "the {} {} is not known: its {} {}",
                role_of(guid),
                to_string(guid),
                policy.empty() ? "announcement" : policy,
                limit.empty() ? fmt::format("cannot be read ({})", wire::name(endpoint.error))
                              : fmt::format("is beyond {}", limit)));
        }
    };
    remark(ingest, true);
    remark(replay, false);
    for (const auto& [guid, writer] : ingest.writers()) {
        if (writer.topic != result.topic) continue;
        for (const std::uint16_t parameter : writer.ignored_policies) {
            result.remarks.push_back(
                fmt::format("the writer {} announces a {} with an invalid value, which is ignored",
                            to_string(guid),
                            wire::policy_name(parameter)));
        }
    }
}

}  // namespace durability::service
