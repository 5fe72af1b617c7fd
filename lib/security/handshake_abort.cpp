#include "security/handshake_abort.hpp"

#include "security/crypto/octets.hpp"
#include "security/crypto/symmetric.hpp"
#include "security/message_sealer.hpp"

#include "discovery/departure.hpp"

#include <memory>
#include <utility>

namespace durability::security {
namespace {

void write_secure_goodbye(const Guid& own,
                          const rtps::DestinationPtr& destination,
                          std::int32_t count,
                          rtps::Outbox& outbox) {
    wire::Heartbeat heartbeat;
    heartbeat.reader = wire::secure_entity::spdp_reader;
    heartbeat.writer = wire::secure_entity::spdp_writer;
    heartbeat.first = heartbeat.last = SequenceNumber{1};
    heartbeat.count = count;
    outbox.heartbeat(destination, heartbeat);
    const Buffer inline_qos = discovery::encode_departure(own);
    const Buffer key = discovery::encode_participant_key(own);
    outbox.data(
        destination,
        {heartbeat.reader, heartbeat.writer, heartbeat.last, inline_qos, key, PayloadKind::key},
        invalid_timestamp);
}

}  // namespace

std::vector<rtps::Transmit> abort_handshake(const HandshakeContext& context,
                                            Agreement unproven,
                                            const rtps::DestinationPtr& destination,
                                            std::int32_t count) {
    // The nonces are random in each call. The keys are not, because the peer keeps the first ones.
    auto secret = new_secret(context.credentials);
    if (!secret) return {};
    secret->prefix = context.own.guid.prefix;
    secret->key = joined({hmac_sha256(unproven.exchange_key, bytes_of("handshake abort"))});
    OwnKeys keys(*secret);
    LinkTable links;
    links.put(std::make_unique<Link>(std::move(unproven), secret->prefix, keys, 0));
    Link& link = *links.find(destination->prefix);
    for (const EndpointPair& pair :
         {EndpointPair{entity::participant, entity::participant},
          EndpointPair{wire::secure_entity::spdp_reader, wire::secure_entity::spdp_writer}}) {
        keys.add(pair.local, builtin_protection(context.credentials.governance(), pair.local), {});
        link.match(pair);
        link.share_keys(pair.local);
    }

    rtps::Outbox outbox({{}, context.own.vendor, secret->prefix});
    MessageSealer sealer(keys, links);
    const auto seal = [&](MessageSealer::Traffic traffic) {
        while (const auto clear = outbox.next_transmit())
            sealer.seal(*clear, traffic);
    };
    link.channel().connect(destination, count, {}, outbox);
    link.tick({}, outbox);
    seal(MessageSealer::Traffic::keys);
    write_secure_goodbye(context.own.guid, destination, count, outbox);
    seal(MessageSealer::Traffic::ordinary);

    std::vector<rtps::Transmit> datagrams;
    while (auto sealed = sealer.next_transmit())
        datagrams.push_back(*std::move(sealed));
    return datagrams;
}

}  // namespace durability::security
