#include "durability/event.hpp"

#include "base/text.hpp"

namespace durability {
namespace {

struct Row {
    EventKind kind;
    std::string_view name;
    Severity severity;
};

constexpr Row rows[] = {
    {EventKind::Ready, "Ready", Severity::notice},
    {EventKind::Stopping, "Stopping", Severity::notice},
    {EventKind::AutoServeFailed, "AutoServeFailed", Severity::warning},
    {EventKind::ConflictingDurabilityService, "ConflictingDurabilityService", Severity::warning},
    {EventKind::ReplayWriteFailed, "ReplayWriteFailed", Severity::error},
    {EventKind::ServedFromStoredMeta, "ServedFromStoredMeta", Severity::info},
    {EventKind::ServedFromDiscovery, "ServedFromDiscovery", Severity::info},
    {EventKind::TopicMetaMismatch, "TopicMetaMismatch", Severity::warning},
    {EventKind::KeyUnresolved, "KeyUnresolved", Severity::warning},
    {EventKind::TornTailTruncated, "TornTailTruncated", Severity::warning},
    {EventKind::CorruptLog, "CorruptLog", Severity::error},
    {EventKind::ForeignFile, "ForeignFile", Severity::warning},
    {EventKind::StoreDegraded, "StoreDegraded", Severity::error},
    {EventKind::StoreRecovered, "StoreRecovered", Severity::notice},
    {EventKind::IngestStalled, "IngestStalled", Severity::warning},
    {EventKind::SampleRejected, "SampleRejected", Severity::warning},
    {EventKind::SampleLost, "SampleLost", Severity::warning},
    {EventKind::ResourceLimit, "ResourceLimit", Severity::warning},
    {EventKind::WriterRetired, "WriterRetired", Severity::info},
    {EventKind::WriterExpired, "WriterExpired", Severity::info},
    {EventKind::IncompleteSetDropped, "IncompleteSetDropped", Severity::warning},
    {EventKind::MalformedMessage, "MalformedMessage", Severity::warning},
    {EventKind::ReaderCannotBeServed, "ReaderCannotBeServed", Severity::warning},
    {EventKind::PeerServiceFound, "PeerServiceFound", Severity::notice},
    {EventKind::PeerServiceLost, "PeerServiceLost", Severity::notice},
    {EventKind::IdentityReplaced, "IdentityReplaced", Severity::warning},
    {EventKind::ReceiveBufferSmall, "ReceiveBufferSmall", Severity::notice},
    {EventKind::NoNetwork, "NoNetwork", Severity::warning},
    {EventKind::NetworkChanged, "NetworkChanged", Severity::notice},
    {EventKind::ThreadSettingRefused, "ThreadSettingRefused", Severity::warning},
    {EventKind::ConfigReloaded, "ConfigReloaded", Severity::notice},
    {EventKind::ConfigRejected, "ConfigRejected", Severity::error},
    {EventKind::WatchdogLate, "WatchdogLate", Severity::error},
    {EventKind::MetricsFileFailed, "MetricsFileFailed", Severity::warning},
    {EventKind::InvariantBroken, "InvariantBroken", Severity::error},
    {EventKind::PolicyIgnored, "PolicyIgnored", Severity::warning},
    {EventKind::ParticipantSecured, "ParticipantSecured", Severity::warning},
    {EventKind::PeerRefused, "PeerRefused", Severity::notice},
    {EventKind::DiscoveryServerFound, "DiscoveryServerFound", Severity::notice},
    {EventKind::DiscoveryServerLost, "DiscoveryServerLost", Severity::warning},
    {EventKind::HostNameUnresolved, "HostNameUnresolved", Severity::warning},
    {EventKind::DatagramsDropped, "DatagramsDropped", Severity::warning},
    {EventKind::LogLinesDropped, "LogLinesDropped", Severity::warning},
    {EventKind::WriterStalled, "WriterStalled", Severity::warning},
    {EventKind::ReaderStalled, "ReaderStalled", Severity::warning},
    {EventKind::SecurityUnavailable, "SecurityUnavailable", Severity::error},
    {EventKind::SecurityAvailable, "SecurityAvailable", Severity::notice},
    {EventKind::CredentialsExpiring, "CredentialsExpiring", Severity::warning},
    {EventKind::AuthenticationFailed, "AuthenticationFailed", Severity::warning},
    {EventKind::AccessDenied, "AccessDenied", Severity::warning},
    {EventKind::MessageRejected, "MessageRejected", Severity::warning},
    {EventKind::KeyFileFailed, "KeyFileFailed", Severity::warning},
    {EventKind::TopicWithheld, "TopicWithheld", Severity::warning},
    {EventKind::TopicAdopted, "TopicAdopted", Severity::notice},
    {EventKind::TopicReplaced, "TopicReplaced", Severity::notice},
    {EventKind::TopicIncomplete, "TopicIncomplete", Severity::warning},
    {EventKind::IgnoredByPeer, "IgnoredByPeer", Severity::warning},
    {EventKind::OrderUnverified, "OrderUnverified", Severity::notice},
    {EventKind::ClockUnverified, "ClockUnverified", Severity::notice},
    {EventKind::VersionSaved, "VersionSaved", Severity::info},
    {EventKind::VersionLost, "VersionLost", Severity::warning},
    {EventKind::NewerStoreFormat, "NewerStoreFormat", Severity::error},
    {EventKind::NoSocketTable, "NoSocketTable", Severity::warning},
    {EventKind::Ipv6Unused, "Ipv6Unused", Severity::warning},
    {EventKind::WriterMoved, "WriterMoved", Severity::info},
    {EventKind::RuleMissesTopic, "RuleMissesTopic", Severity::warning},
};
static_assert(std::size(rows) == event_kind_count);

const Row& row(EventKind kind) {
    return rows[static_cast<std::size_t>(kind)];
}

}  // namespace

std::string_view name(EventKind kind) {
    return row(kind).name;
}
Severity severity(EventKind kind) {
    return row(kind).severity;
}

std::string_view name(Severity severity) {
    switch (severity) {
        case Severity::error:
            return "error";
        case Severity::warning:
            return "warning";
        case Severity::notice:
            return "notice";
        case Severity::info:
            return "info";
    }
    return "?";
}

std::string to_line(const Event& event) {
    std::string line = "event=";
    line += name(event.kind);
    for (const auto& [key, value] : event.fields) {
        line += ' ';
        line += key;
        line += '=';
        line += quote_if_needed(value);
    }
    if (event.suppressed > 0) {
        line += " suppressed=";
        line += std::to_string(event.suppressed);
    }
    return line;
}

}  // namespace durability
