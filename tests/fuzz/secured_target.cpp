// What a secured participant parses: messages, handshakes, key tokens and its key records. The
// first octet chooses the parser. Some choices seal the input first, so that it gets past the tags.
#include "security/crypto/octets.hpp"
#include "security/message_opener.hpp"

#include "support/keystore.hpp"

#include <cstdlib>

using namespace durability;
using namespace durability::security;

namespace {

void require(bool condition) {
    if (!condition) std::abort();
}

constexpr EntityId remote_writer{0x103};
const KeyMaterial writer_key{Transformation::aes256_gcm, Buffer(32, 1), 7, Buffer(32, 2)};

std::shared_ptr<const Credentials> make_credentials() {
    test::Keystore keystore({.message = "NONE"});
    keystore.add("/durabilityd");
    return Credentials::make(keystore.files("/durabilityd"), 0, 4'096).value();
}

discovery::ParticipantData participant_of(const Credentials& credentials, std::uint8_t number) {
    discovery::ParticipantData data;
    data.guid.entity = entity::participant;
    std::ranges::copy(credentials.own().guid_start(), data.guid.prefix.octets.begin());
    data.guid.prefix.octets.back() = number;
    return data;
}

// A participant, and a peer of the same enclave.
struct Parties {
    std::shared_ptr<const Credentials> credentials = make_credentials();
    discovery::ParticipantData own = participant_of(*credentials, 2);
    discovery::ParticipantData peer = participant_of(*credentials, 1);
    wire::StringLimits limits;
    WallTime now{std::chrono::seconds{1'790'000'000}};
    HandshakeContext context{*credentials, own, limits, now};
    wire::Token request =
        Handshake::initiate({*credentials, peer, limits, now}, own.guid.prefix).value().token();
};

void parse_tokens(ByteView input) {
    const auto message = wire::decode_security_message(input);
    if (!message) return;
    require(wire::decode_security_message(wire::encode_security_message(*message)) == message);
    for (const wire::Token& token : message->tokens) {
        if (const auto material = key_material_in(token))
            require(key_material_in(to_token(*material)) == material);
    }
}

// A genuine Request in which one property is the input.
void answer_request(const Parties& parties, ByteView input) {
    if (input.empty()) return;
    wire::Token request = parties.request;
    request.properties.at(input[0] % request.properties.size()).value = joined({input.subspan(1)});
    auto handshake = Handshake::reply(parties.context, parties.peer.guid.prefix, request);
    if (!handshake) return;
    // Nobody has signed a Final.
    request.class_id = "DDS:Auth:PKI-DH:1.0+Final";
    require(!handshake->finish(parties.context, request));
}

void restore_records(const Parties& parties, ByteView input) {
    std::ignore = next_secret(input);
    ByteReader in(input);
    std::ignore = Handshake::read(in, parties.context, parties.peer.guid.prefix);
    Buffer record;
    ByteWriter out(record);
    write_peer(out, {parties.credentials->own(), parties.peer});
    out.bytes(input);
    OwnKeys keys(new_secret(*parties.credentials).value());
    std::ignore = Link::restore(record, parties.context, keys, 8, {});
}

enum class Sealed : std::uint8_t {
    not_at_all,
    by_key_channel,
    by_writer
};

// The peer sends its writer's key through the key channel.
void give_writer_key(const Parties& parties, Link& link, rtps::Outbox& outbox) {
    const Buffer token = wire::encode_security_message({{},
                                                        {},
                                                        parties.own.guid,
                                                        {parties.own.guid.prefix, {0x104}},
                                                        {parties.peer.guid.prefix, remote_writer},
                                                        "dds.sec.datawriter_crypto_tokens",
                                                        {to_token(writer_key)}});
    wire::Data data;
    data.number = {1};
    data.has_data = true;
    data.payload = token;
    link.receive(data, {}, outbox);
    require(link.find_key(writer_key.id) != nullptr);
}

void open_message(const Parties& parties, Sealed sealed, ByteView input) {
    const GuidPrefix& own = parties.own.guid.prefix;
    const wire::Header header{{}, vendor::eclipse, parties.peer.guid.prefix};
    const DomainGovernance& governance = parties.credentials->governance();
    OwnKeys keys({own, {}, Buffer(32, 3)});
    keys.add(wire::secure_entity::key_writer, {}, {});
    LinkTable links;
    links.put(std::make_unique<Link>(
        Agreement{{parties.credentials->own(), parties.peer}, Buffer(32, 4), Buffer(32, 5)},
        own,
        keys,
        8));
    Link& link = *links.find(header.prefix);
    rtps::Outbox outbox({});
    link.channel().connect(
        std::make_shared<rtps::Destination>(rtps::Destination{header.prefix, {}}), 1, {}, outbox);
    link.add_endpoint(remote_writer, governance.topics.front());
    give_writer_key(parties, link, outbox);

    Buffer datagram;
    wire::encode_header(datagram, header);
    SessionKey key = SessionKey::common(writer_key);
    if (sealed == Sealed::not_at_all) {
        datagram = joined({datagram, input});
    } else if (!seal_frames(wire::submessage_id::secured_prefix,
                            {sealed == Sealed::by_writer ? key : link.exchange_key(), {1}},
                            input.first(input.size() / 4 * 4),
                            datagram)) {
        return;
    }
    Notices notices;
    MessageOpener opener(own, governance, keys, links, notices);
    std::ignore = opener.open(header, datagram);
    for (const OpenedSubmessage& opened : opener.opened()) {
        require(sealed != Sealed::not_at_all || !opened.proves_life);
        if (opened.sender == wire::secure_entity::key_writer)
            link.receive(opened.submessage, {}, outbox);
        // The input holds no payload that is sealed with the writer's key.
        const auto* data = std::get_if<wire::Data>(&opened.submessage);
        require(data == nullptr || data->writer != remote_writer || data->payload.empty());
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const Parties parties;
    if (size == 0) return 0;
    const ByteView input(data + 1, size - 1);
    switch (data[0]) {
        case 0:
        case 1:
        case 2:
            open_message(parties, static_cast<Sealed>(data[0]), input);
            break;
        case 3:
            answer_request(parties, input);
            break;
        case 4:
            restore_records(parties, input);
            break;
        default:
            parse_tokens(input);
    }
    return 0;
}
