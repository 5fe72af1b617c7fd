#include "daemon/message_ids.hpp"

#include <cstddef>
#include <iterator>

namespace durability::daemon {
namespace {

struct Row {
    EventKind kind;
    std::string_view id;
};

constexpr Row rows[] = {
    {EventKind::Ready, "849d95aee403521df8bf98ab8fe235d9"},
    {EventKind::Stopping, "5b4b8ccbb454ee03c41828abab59dc0d"},
    {EventKind::AutoServeFailed, "c0d7c5d0709ec3e687ad8c8f87e2d6a3"},
    {EventKind::ConflictingDurabilityService, "9d86ff81eca0798565ca82b729a6e264"},
    {EventKind::ReplayWriteFailed, "1ea51b00c1b6bb0d6b98bcd186e8fad4"},
    {EventKind::ServedFromStoredMeta, "d99b66567bc139143962aad4ab6790a9"},
    {EventKind::ServedFromDiscovery, "3ed25a807c1e50496bc28a8521978ac8"},
    {EventKind::TopicMetaMismatch, "32dcd5dd902151035c94998a73f32669"},
    {EventKind::KeyUnresolved, "3f8a29890aba61d6e65ca12ae3120f72"},
    {EventKind::TornTailTruncated, "5052ae3093afa7fa99b7fdbbbd8ee74d"},
    {EventKind::CorruptLog, "5be2e2cb28be22749d87f428f934c26b"},
    {EventKind::ForeignFile, "3dfee7b4ab7a2d98d0265dfa1c71e94f"},
    {EventKind::StoreDegraded, "d5c8bc5926a92bfd540caf63a74135ce"},
    {EventKind::StoreRecovered, "3ffc3d509beb8c9196c7d3c3c0acd502"},
    {EventKind::IngestStalled, "f95931772fa640ff59864677b0eab137"},
    {EventKind::SampleRejected, "8b86d36dc14d7bf21fb8ca11c90eb010"},
    {EventKind::SampleLost, "f6fe9f7f715c286398ec5c1c4adae42f"},
    {EventKind::ResourceLimit, "7697ae3f728a42232198d7dfd2d7e7e0"},
    {EventKind::WriterRetired, "fbdefc52fe379999f9047cad48c1140a"},
    {EventKind::WriterExpired, "c77de8291907252c7196f62cd731b6d7"},
    {EventKind::IncompleteSetDropped, "98bc07ca8c717cce3586a8f59cd0ae91"},
    {EventKind::MalformedMessage, "665ca3410f8138f635684733d8f26b99"},
    {EventKind::ReaderCannotBeServed, "3b0a4d878f094c7dcacd050b043759d3"},
    {EventKind::PeerServiceFound, "8139a220e216661fc1908ee6c822c372"},
    {EventKind::PeerServiceLost, "63d913b3ef45102ac19cce0dade7b708"},
    {EventKind::IdentityReplaced, "5a4fcafcc453280cb2a9e834cfc71142"},
    {EventKind::ReceiveBufferSmall, "036688ff4a5c7a9d4c893d16d528b5eb"},
    {EventKind::NoNetwork, "c5d3894a80335a149f69802212b837fb"},
    {EventKind::NetworkChanged, "4ad1f5aff31d4f49b1ac0b67d9331e35"},
    {EventKind::ThreadSettingRefused, "7dbcc529e41ad8442126710f439fa578"},
    {EventKind::ConfigReloaded, "3d85956a5dedb2a0067c2a9423cae0b7"},
    {EventKind::ConfigRejected, "b48cee9e8177d882449238da0cc3e7a5"},
    {EventKind::WatchdogLate, "eac3b58cbb03e829735455614ae19fd9"},
    {EventKind::MetricsFileFailed, "6d0c7b0f5a1e4f7f9a3b2c8d51e07a94"},
    {EventKind::InvariantBroken, "bacac0fdf3f24742bde517601f729fcb"},
    {EventKind::PolicyIgnored, "693ba6ef17954be387283b907b4d5e93"},
    {EventKind::ParticipantSecured, "8d84f08bbc55469cafc33711123057dd"},
    {EventKind::PeerRefused, "6020a09704cd4dd5912d013a332e561c"},
    {EventKind::DiscoveryServerFound, "c0bc531090d345dbaa2469d2d054ccda"},
    {EventKind::DiscoveryServerLost, "38ec1a35a1774fe1b33c2074accf0c08"},
    {EventKind::HostNameUnresolved, "b7d7459c85ca4be9a5e3d617e5433765"},
    {EventKind::DatagramsDropped, "1c50ee94f109485aa81461321b6edf20"},
    {EventKind::LogLinesDropped, "dd657c7dc7fc4aec8c1e11ec0ab5d738"},
    {EventKind::WriterStalled, "240af09e11ac42f2bd45efe9be3b680a"},
    {EventKind::ReaderStalled, "da530ce90024413ba88b3491aa7ae091"},
    {EventKind::SecurityUnavailable, "1f847ed8294943a4b9dac9f37516add9"},
    {EventKind::SecurityAvailable, "6cb103fa4c5043adae08a9a8699f6dbb"},
    {EventKind::CredentialsExpiring, "139d0f38bd944d56803777b8b7029e18"},
    {EventKind::AuthenticationFailed, "c0f83c64c35e49a8a7e44c91f596e8b2"},
    {EventKind::AccessDenied, "b3052442adec48e3b791b0854c76601b"},
    {EventKind::MessageRejected, "a5fcfeedde9747f3a5849d373cd8ccf8"},
    {EventKind::KeyFileFailed, "5aaabc0c8c8d42b588522bf3234d7fee"},
    {EventKind::TopicWithheld, "be279aa3506443efa075536be07b0e59"},
    {EventKind::TopicAdopted, "23d4c37c2b364138b8b36f3a25ce0a70"},
    {EventKind::TopicReplaced, "a2b2e6fcabfb4df5a25d4e05a8ad2bcf"},
    {EventKind::TopicIncomplete, "d8579239ee694f579133fa45eab2575d"},
    {EventKind::IgnoredByPeer, "8207327e300f4b5ab925263b52bfeb20"},
    {EventKind::OrderUnverified, "5f0c6a1be7d94c2e8b3a47d1c96e02f8"},
    {EventKind::ClockUnverified, "c41d7e93a6b2405f9d08e5173fba62c9"},
    {EventKind::VersionSaved, "7b19e0d4c85a4f36a2d1f63e90b7c458"},
    {EventKind::VersionLost, "e6a3528f0d1b47c9b5847a2c3d9f01e7"},
    {EventKind::NewerStoreFormat, "7c41d09be2a84f6d93b5e8107af2c654"},
    {EventKind::NoSocketTable, "0180b04b8853408e8a2c0c083a5c6bf1"},
    {EventKind::Ipv6Unused, "b7e3a1c94f0d4862a5d81e6c37f29b04"},
    {EventKind::WriterMoved, "5d2c8f1a73b94e06a1c47e92d0b36f58"},
    {EventKind::RuleMissesTopic, "37d401d29f1f4846954642139a65d9a8"},
};
static_assert(std::size(rows) == event_kind_count);

}  // namespace

std::string_view message_id(EventKind kind) {
    return rows[static_cast<std::size_t>(kind)].id;
}

}  // namespace durability::daemon
