// DDS Security against peers that no stock implementation would play: those without rights, and
// somebody on the network who records, alters and repeats messages.
#include "sim/enclaves.hpp"
#include "sim/forgeries.hpp"
#include "sim/world.hpp"

#include "discovery/departure.hpp"
#include "discovery/endpoint_data.hpp"
#include "wire/frame.hpp"
#include "wire/message_builder.hpp"
#include "wire/security_message.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

namespace secured_test {

using namespace durability;
using namespace durability::test;

namespace {

GovernanceSpec governance_with(const std::string& message,
                               const std::string& submessage,
                               const std::string& payload) {
    return {.message = message, .topics = {{.submessage = submessage, .payload = payload}}};
}

struct SecuredWorld : World {
    explicit SecuredWorld(const GovernanceSpec& governance = {}) : enclaves(governance) {
        daemon_credentials = enclaves.daemon;
        application_credentials = enclaves.below;
    }

    Application& start(const CredentialsPtr& credentials, VendorId vendor = vendor::eprosima) {
        application_credentials = credentials;
        return start_application(vendor);
    }
    // Three samples are stored, and their writer has ended.
    Guid record_history() {
        Application& talker = start(enclaves.below);
        const Guid writer = write_history(talker, 3).guid();
        end_application(talker, Ending::farewell);
        run(3s);
        return writer;
    }
    // A node that ignores its own grant: it runs under a governance without access control.
    CredentialsPtr lawless(const std::string& enclave, const EnclaveSpec& spec) {
        enclaves.keystore.set_governance(governance_xml(
            {.join_control = false, .topics = {{.read_control = false, .write_control = false}}}));
        return enroll(enclaves.keystore, enclave, spec);
    }
    std::uint64_t stored() {
        std::uint64_t samples = 0;
        for (const TopicStatus& topic : daemon().status().topics)
            samples += topic.retained_samples;
        return samples;
    }
    std::uint64_t refused_by(std::string_view limit) {
        const std::vector<LimitStatus> limits = daemon().status().limits;
        return std::ranges::find(limits, limit, &LimitStatus::limit)->refused;
    }
    std::string lines_of(EventKind kind) {
        std::string lines;
        for (const Event& event : daemon().events()) {
            if (event.kind == kind) lines += to_line(event) + "\n";
        }
        return lines;
    }
    // Keeps a copy of each datagram of the participant. With `drops` none of them arrives.
    void tap(const GuidPrefix& sender, bool drops = false) {
        loses = [this, sender, drops](const Buffer& datagram) {
            if (wire::decode_header(datagram)->prefix != sender) return false;
            tapped.push_back(datagram);
            return drops;
        };
    }
    void inject(const std::vector<Buffer>& datagrams) {
        for (const Buffer& datagram : datagrams)
            forge(datagram);
        run(1ms);
    }

    Enclaves enclaves;
    std::vector<Buffer> tapped;
};

template <class Visit>
void for_each_frame(const Buffer& datagram, const Visit& visit) {
    ByteView frames = ByteView(datagram).subspan(wire::header_size);
    for (auto frame = wire::take_frame(frames); frame; frame = wire::take_frame(frames))
        visit(*frame);
}

bool has_handshake(const Buffer& datagram) {
    bool found = false;
    for_each_frame(datagram, [&](const wire::Frame& frame) {
        found = found || (wire::has_content(frame) && wire::endpoints_of(frame)->sender ==
                                                          wire::secure_entity::handshake_writer);
    });
    return found;
}

// The key exchange uses the key id 0.
bool has_key_message(const Buffer& datagram) {
    bool found = false;
    for_each_frame(datagram, [&](const wire::Frame& frame) {
        found = found || (frame.id == wire::submessage_id::secured_prefix &&
                          ByteReader(frame.body.subspan(4)).u32() == 0);
    });
    return found;
}

// Makes a datagram for `receiver` look like one from it: the two prefixes change places.
void reflect(Buffer& datagram, const GuidPrefix& receiver) {
    const GuidPrefix sender = wire::decode_header(datagram)->prefix;
    const auto destination = std::search(
        datagram.begin(), datagram.end(), receiver.octets.begin(), receiver.octets.end());
    if (destination != datagram.end()) std::ranges::copy(sender.octets, destination);
    std::ranges::copy(receiver.octets, datagram.begin() + wire::header_size - sizeof(GuidPrefix));
}

Buffer clear_data(const GuidPrefix& sender, VendorId vendor, const wire::DataFields& fields) {
    wire::MessageBuilder builder({{}, vendor, sender}, 1'400);
    REQUIRE(builder.data(fields));
    return builder.take();
}

Buffer clear_dispose(const Guid& subject, VendorId vendor, EntityId announcer) {
    const Buffer inline_qos = discovery::encode_departure(subject);
    return clear_data(subject.prefix, vendor, {entity::unknown, announcer, {1}, inline_qos, {}});
}

}  // namespace

TEST_CASE("a secured reader without a grant gets neither samples nor keys") {
    SecuredWorld world;
    world.start_daemon();
    const Guid writer = world.record_history();
    const EnclaveSpec elsewhere{.subscribe = {"other"}};
    const EnclaveSpec other_partition{.partitions = {"yard"}};
    const CredentialsPtr intruder =
        world.lawless("/intruder", GENERATE(true, false) ? elsewhere : other_partition);
    const AppReader& denied = world.create_reader(world.start(intruder), {});
    const AppReader& allowed = world.create_reader(world.start(world.enclaves.above), {});
    world.run(10s);
    CHECK(allowed.numbers_of(writer) == "1 2 3");
    CHECK(denied.count() == 0);
    CHECK(world.daemon().status().readers.size() == 1);
    CHECK_THAT(world.lines_of(EventKind::AccessDenied),
               Catch::Contains("CN=/intruder to subscribe to chatter"));
    CHECK_THAT(world.daemon().explain("chatter").remarks.back(), Catch::Contains("is denied"));
}

TEST_CASE("a secured writer without a grant is not recorded") {
    SecuredWorld world;
    world.start_daemon();
    const Guid writer = world.record_history();
    Application& intruder = world.start(world.lawless("/intruder", {.publish = {"other"}}));
    ModelWriter& denied = world.create_writer(intruder, {});
    world.run(1s);
    world.write(denied, 5);
    world.run(5s);
    CHECK(denied.kept().empty());
    CHECK(world.stored() == 3);
    CHECK_THAT(world.lines_of(EventKind::AccessDenied), Catch::Contains("CN=/intruder to publish"));
    world.end_application(intruder, Ending::killed);
    const AppReader& late = world.create_reader(world.start(world.enclaves.above), {});
    world.run(5s);
    CHECK(late.count() == 3);
    CHECK(late.numbers_of(writer) == "1 2 3");
}

TEST_CASE("a grant that a node has signed admits nobody") {
    SecuredWorld world;
    world.start_daemon();
    std::ignore = world.record_history();
    // The node takes itself for the permissions authority, so that it accepts its own documents.
    Keystore& keystore = world.enclaves.keystore;
    keystore.add(below_daemon, {.signs_own_grant = true});
    const security::EnclaveFiles forged = keystore.files(below_daemon);
    keystore.add(below_daemon);
    const auto refusal = world.enclaves.daemon->verify_peer(
        forged.certificate, forged.permissions, world.now().wall);
    REQUIRE_FALSE(refusal);

    // An honest node's Request, with the forged certificate and grant put in.
    Application& node = world.start(credentials_from(keystore.files(below_daemon)));
    world.tap(node.prefix(), true);
    const AppReader& reader = world.create_reader(node, {});
    std::size_t forgeries = 0;
    for (int round = 0; round < 50; ++round) {
        world.run(100ms);
        for (const Buffer& datagram : std::exchange(world.tapped, {})) {
            if (!has_handshake(datagram)) world.forge(datagram);
            for_each_frame(datagram, [&](const wire::Frame& frame) {
                auto message =
                    wire::decode_security_message(wire::payload_of(frame).value_or(ByteView{}));
                if (!message || !has_handshake(datagram)) return;
                message->tokens.at(0).properties.at(0).value = forged.certificate;
                message->tokens.at(0).properties.at(1).value = forged.permissions;
                const Buffer payload = wire::encode_security_message(*message);
                wire::MessageBuilder builder({{}, vendor::eprosima, node.prefix()}, 14'000);
                REQUIRE(builder.data({wire::secure_entity::handshake_reader,
                                      wire::secure_entity::handshake_writer,
                                      {round + 1},
                                      {},
                                      payload,
                                      PayloadKind::data}));
                world.forge(builder.take());
                ++forgeries;
            });
        }
    }
    REQUIRE(forgeries > 0);
    CHECK(reader.count() == 0);
    CHECK(world.daemon().status().readers.empty());
    CHECK(world.daemon().events_of(EventKind::AuthenticationFailed) == 1);
    CHECK_THAT(world.lines_of(EventKind::AuthenticationFailed),
               Catch::Contains(refusal.error().reason));
}

TEST_CASE("a message with a changed octet stores nothing") {
    const auto [governance, is_whole] = GENERATE(
        std::pair{GovernanceSpec{}, true},
        std::pair{governance_with("SIGN", "NONE", "NONE"), true},
        std::pair{governance_with("ENCRYPT_WITH_ORIGIN_AUTHENTICATION", "NONE", "NONE"), true},
        std::pair{governance_with("NONE", "SIGN_WITH_ORIGIN_AUTHENTICATION", "NONE"), false},
        std::pair{governance_with("NONE", "ENCRYPT", "NONE"), false},
        std::pair{governance_with("NONE", "NONE", "SIGN"), false},
        std::pair{governance_with("NONE", "NONE", "ENCRYPT"), false});
    SecuredWorld world(governance);
    world.start_daemon();
    Application& talker = world.start(world.enclaves.below);
    ModelWriter& writer = world.write_history(talker, 3);
    world.run(2s);
    world.tap(talker.prefix(), true);
    world.write(writer, 1, 600);
    world.run(1ms);
    const Buffer genuine = *std::ranges::max_element(
        world.tapped, {}, [](const Buffer& datagram) { return datagram.size(); });
    // Of a protected message each octet behind the headers, else those of the sample.
    const std::size_t first = is_whole ? wire::header_size + 8 : 200;
    const std::size_t last = is_whole ? genuine.size() - 60 : 600;
    constexpr std::size_t flags_of_body = wire::header_size + 25;  // these mean nothing
    for (std::size_t at = first; at < last; ++at) {
        if (at == flags_of_body && genuine[at - 1] == wire::submessage_id::secured_body) continue;
        Buffer changed = genuine;
        changed[at] ^= 0x10U;
        world.forge(changed);
    }
    world.run(20ms);
    CHECK(world.stored() == 3);
    CHECK_THAT(world.lines_of(EventKind::MessageRejected), Catch::Contains("a tag does not fit"));
    world.forge(genuine);
    world.run(20ms);
    CHECK(world.stored() == 4);
}

TEST_CASE("a changed tag for the receiver stores nothing") {
    SecuredWorld world(governance_with("SIGN_WITH_ORIGIN_AUTHENTICATION", "NONE", "NONE"));
    world.start_daemon();
    Application& talker = world.start(world.enclaves.below);
    ModelWriter& writer = world.write_history(talker, 3);
    world.tap(talker.prefix(), true);
    world.write(writer);
    world.run(1ms);
    std::vector<Buffer> changed = world.tapped;
    for (Buffer& datagram : changed)
        datagram.back() ^= 1U;
    world.inject(changed);
    // Without the tag, as any other holder of the common key could send it.
    for (Buffer& datagram : changed) {
        datagram.resize(datagram.size() - 20);
        datagram.back() = 0;
        datagram[datagram.size() - 22] = 20;
    }
    world.inject(changed);
    world.run(20ms);
    CHECK(world.stored() == 3);
    CHECK(world.daemon().status().malformed == 0);
    world.inject(world.tapped);
    world.run(20ms);
    CHECK(world.stored() == 4);
}

TEST_CASE("clear messages in the name of an authenticated peer change nothing") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    SecuredWorld world;
    world.start_daemon();
    Application& talker = world.start(world.enclaves.above, vendor);
    ModelWriter& writer = world.write_history(talker, 3);
    const Buffer payload(8, 0);
    const Locator elsewhere = Locator::udp_v4(0x0a0000f0U, 7410);
    discovery::ParticipantData moved = made_up_participant(0, elsewhere);
    moved.guid.prefix = talker.prefix();
    moved.properties = {{"durabilityd.role", "replay"}, {"durabilityd.priority", "9"}};
    discovery::ParticipantData twin = moved;
    twin.guid.prefix = world.replay_prefix();
    world.inject(
        {clear_data(talker.prefix(),
                    vendor,
                    {entity::unknown, writer.guid().entity, {4}, {}, payload, PayloadKind::data}),
         clear_dispose(writer.guid(), vendor, entity::publications_writer),
         clear_dispose(writer.guid(), vendor, wire::secure_entity::publications_writer),
         clear_dispose({talker.prefix(), entity::participant}, vendor, entity::spdp_writer),
         clear_dispose(
             {talker.prefix(), entity::participant}, vendor, wire::secure_entity::spdp_writer),
         announcement(moved),
         announcement(twin)});
    world.run(5s);
    CHECK(world.stored() == 3);
    CHECK(world.daemon().status().writers.at(0).alive);
    CHECK(world.sent_to(elsewhere).datagrams == 0);
    CHECK(world.replay_prefix() == twin.guid.prefix);
    CHECK(world.daemon().events_of(EventKind::WriterRetired) == 0);
    CHECK(world.daemon().events_of(EventKind::PeerServiceFound) == 0);
    CHECK_THAT(world.lines_of(EventKind::MessageRejected), Catch::Contains("less protection"));
    world.write(writer);
    CHECK(world.run_until_kept(writer));
}

TEST_CASE("in the name of Cyclone DDS, only what it leaves unsigned is accepted unsigned") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    const bool has_plain_discovery = GENERATE(true, false);
    const bool is_writer = GENERATE(true, false);
    CAPTURE(vendor.value, has_plain_discovery, is_writer);
    SecuredWorld world({.topics = {{.discovery_protection = !has_plain_discovery}}});
    world.start_daemon();
    Application& talker = world.start(world.enclaves.above, vendor);
    world.run(2s);
    discovery::EndpointData endpoint;
    endpoint.guid = {talker.prefix(), EntityId{is_writer ? 0x7703U : 0x7704U}};
    endpoint.participant = {talker.prefix(), entity::participant};
    endpoint.topic = "forged";
    endpoint.type = "Type";
    endpoint.qos.durability = DurabilityKind::transient;
    const Buffer payload = discovery::encode_endpoint(endpoint);
    const EntityId announcer =
        is_writer ? entity::publications_writer : entity::subscriptions_writer;
    world.inject({clear_data(talker.prefix(),
                             vendor,
                             {entity::unknown, announcer, {1}, {}, payload, PayloadKind::data})});
    world.run(1s);
    const bool is_exempt = vendor == vendor::eclipse && has_plain_discovery;
    CHECK(world.daemon().explain("forged").is_unknown() == !is_exempt);
    CHECK(world.lines_of(EventKind::MessageRejected).empty() == is_exempt);
    CHECK(world.lines_of(EventKind::AccessDenied).empty());
}

TEST_CASE("a secured participant that cannot receive is sent at most ten times what it sent") {
    const std::size_t granted_topics = GENERATE(1U, 100U, 2'000U);
    const Duration period = GENERATE(100ms, 3'000ms);
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    CAPTURE(granted_topics, period.count(), vendor.value);
    SecuredWorld world;
    world.daemon_credentials = enroll(world.enclaves.keystore,
                                      "/durabilityd",
                                      {.publish = std::vector<std::string>(granted_topics, "*")});
    world.start_daemon();
    world.run(1s);
    const Locator address = Locator::udp_v4(0x0a0000f0U, 7410);
    discovery::ParticipantData deaf = made_up_participant(1, address);
    deaf.guid.prefix.octets[0] = 0xff;  // so that the daemon begins the handshake
    deaf.vendor = vendor;
    deaf.is_secured = true;
    std::size_t handshakes = 0;
    world.watches = [&](const Buffer& datagram, std::size_t) {
        handshakes += has_handshake(datagram) ? 1U : 0U;
    };
    std::size_t received = 0;
    for (int round = 0; round < 150; ++round) {
        const Buffer datagram = announcement(deaf);
        received += datagram.size();
        world.forge(datagram);
        world.run(period);
        REQUIRE(world.sent_to(address).octets <= 10 * received);
    }
    // The budget accumulates, so a handshake of any size is sent in the end.
    CHECK(handshakes > 0);
    CHECK_FALSE(world.lines_of(EventKind::AuthenticationFailed).empty());
}

TEST_CASE("replayed messages keep no dead peer alive, and bring none back") {
    SecuredWorld world;
    world.config.limits.replay_window = 4;
    world.start_daemon();
    Application& talker =
        world.start(GENERATE(true, false) ? world.enclaves.below : world.enclaves.above);
    world.tap(talker.prefix());
    ModelWriter& writer = world.write_history(talker, 3);
    world.run(30s);
    REQUIRE(writer.kept().size() == 3);
    world.end_application(talker, Ending::killed);
    // Its lease is 10 s.
    for (int second = 0; second < 30; ++second) {
        world.inject(world.tapped);
        world.run(1s);
        if (second >= 10) REQUIRE_FALSE(world.daemon().status().writers.at(0).alive);
    }
    CHECK(world.stored() == 3);
    CHECK(world.daemon().status().topics.at(0).duplicates == 0);
    CHECK(world.refused_by("limits.replay_window") > 0);

    world.end_daemon(Ending::killed);
    world.start_daemon();
    world.run(100ms);
    for (int second = 0; second < 5; ++second) {
        world.inject(world.tapped);
        world.run(1s);
        REQUIRE_FALSE(world.daemon().status().writers.at(0).alive);
    }
    CHECK(world.stored() == 3);
}

TEST_CASE("reflected key messages make the daemon miss no key, also those of an earlier run") {
    SecuredWorld world;
    world.start_daemon();
    Application& talker = world.start(world.enclaves.below);
    world.run(5s);
    // The peer's next key is held back, and the daemon's message of the same number is recorded.
    world.loses = [&](const Buffer& datagram) {
        if (!has_key_message(datagram)) return false;
        if (wire::decode_header(datagram)->prefix == talker.prefix()) return true;
        reflect(world.tapped.emplace_back(datagram), talker.prefix());
        return false;
    };
    ModelWriter& writer = world.create_writer(talker, {});
    world.write(writer, 3);
    world.run(1s);
    const std::vector<Buffer> reflected = world.tapped;
    REQUIRE_FALSE(reflected.empty());
    for (int restarts = GENERATE(0, 1, 3); restarts > 0; --restarts) {
        world.end_daemon(Ending::killed);
        world.start_daemon();
        world.run(1s);
    }
    world.inject(reflected);
    REQUIRE(world.stored() == 0);
    world.loses = nullptr;
    CHECK(world.run_until_kept(writer, 10s));
}

TEST_CASE("a restart needs no handshake, repeats no sample and uses no nonce twice") {
    SecuredWorld world(governance_with("SIGN", "SIGN", "NONE"));
    std::multiset<Buffer> nonces;
    std::size_t handshakes = 0;
    world.watches = [&](const Buffer& datagram, std::size_t) {
        handshakes += has_handshake(datagram) ? 1U : 0U;
        for_each_frame(datagram, [&](const wire::Frame& frame) {
            if (frame.id == wire::submessage_id::secured_prefix ||
                frame.id == wire::submessage_id::secured_message_prefix)
                nonces.emplace(frame.body.begin() + 8, frame.body.end());
        });
    };
    world.start_daemon();
    const Guid ended = world.record_history();
    ModelWriter& writer = world.write_history(world.start(world.enclaves.above), 2);
    const AppReader& reader =
        world.create_reader(world.start(world.enclaves.below, vendor::eclipse), {});
    world.run(10s);
    handshakes = 0;
    for (const Ending ending : {Ending::killed, Ending::stopped, Ending::killed}) {
        world.end_daemon(ending);
        world.write(writer);
        world.run(3s);
        world.start_daemon();
        CHECK(world.run_until_kept(writer, 1s));
        world.run(3s);
    }
    CHECK(handshakes == 0);
    CHECK(world.stored() == 8);
    CHECK(reader.numbers_of(ended) == "1 2 3");
    CHECK(reader.numbers_of(writer.guid()) == "1 2 3 4 5");
    CHECK(nonces.size() > 100);
    CHECK(std::set<Buffer>(nonces.begin(), nonces.end()).size() == nonces.size());
}

TEST_CASE("a kill at any datagram of the first contact leaves no peer deaf") {
    SecuredWorld original;
    const bool is_below = GENERATE(true, false);
    for (std::size_t kill_at = 1; kill_at < 30; kill_at += 2) {
        INFO("killed after datagram " << kill_at);
        World world;
        world.daemon_credentials = original.enclaves.daemon;
        world.application_credentials =
            is_below ? original.enclaves.below : original.enclaves.above;
        world.start_daemon();
        world.run(1s);
        // Stock peers answer one Request only, so each side may have one challenge at most.
        std::set<Buffer> challenges;
        world.loses = [&](const Buffer& datagram) {
            for_each_frame(datagram, [&](const wire::Frame& frame) {
                const auto message =
                    wire::decode_security_message(wire::payload_of(frame).value_or(ByteView{}));
                if (!message || !has_handshake(datagram)) return;
                const ByteView challenge = message->tokens.at(0).value_of("challenge1");
                challenges.emplace(challenge.begin(), challenge.end());
            });
            return false;
        };
        std::size_t sent = 0;
        world.watches = [&](const Buffer&, std::size_t) { ++sent; };
        ModelWriter& writer = world.create_writer(world.start_application(vendor::eprosima), {});
        world.write(writer, 3);
        REQUIRE(world.run_until([&] { return sent >= kill_at; }, 5s));
        world.end_daemon(Ending::killed);
        world.run(200ms);
        world.start_daemon();
        CHECK(world.run_until_kept(writer, 10s));
        CHECK(challenges.size() == 2);
    }
}

TEST_CASE("without its keys the daemon returns as other participants, and repeats nothing") {
    SecuredWorld world;
    world.start_daemon();
    const Guid ended = world.record_history();
    ModelWriter& writer = world.write_history(world.start(world.enclaves.above), 2);
    const AppReader& reader = world.create_reader(world.start(world.enclaves.above), {});
    world.run(10s);
    const GuidPrefix before = world.replay_prefix();
    world.end_daemon(Ending::stopped);
    world.lose_keys();
    world.write(writer);
    world.start_daemon();
    world.run(10s);
    CHECK(world.replay_prefix() != before);
    CHECK(world.stored() == 6);
    CHECK(reader.numbers_of(ended) == "1 2 3");
    CHECK(world.daemon().events_of(EventKind::AuthenticationFailed) == 0);
}

TEST_CASE("a reader whose grant ends gets nothing more") {
    SecuredWorld world;
    world.start_daemon();
    // The simulation begins on 2026-09-21 at 14:13:20.
    const CredentialsPtr visitor = enroll(
        world.enclaves.keystore, "/visitor", {.grant = {.not_after = "2026-09-21T14:14:00"}});
    const Guid first = world.record_history();
    const AppReader& reader = world.create_reader(world.start(visitor), {});
    world.run(10s);
    REQUIRE(reader.numbers_of(first) == "1 2 3");
    REQUIRE(world.daemon().status().readers.size() == 1);
    REQUIRE(
        world.run_until([&] { return world.now().wall > visitor->own().not_after() + 2s; }, 60s));
    CHECK(world.daemon().status().readers.empty());
    CHECK_THAT(world.lines_of(EventKind::AuthenticationFailed),
               Catch::Contains("CN=/visitor expired on 2026-09-21 14:14:00"));
}

TEST_CASE("the daemon is silent outside the validity of its grant, and keeps its samples") {
    SecuredWorld world;
    world.daemon_credentials = enroll(world.enclaves.keystore,
                                      "/durabilityd",
                                      {.grant = {"2026-09-21T14:13:30", "2026-09-21T14:14:00"}});
    std::size_t sent = 0;
    world.watches = [&](const Buffer&, std::size_t) { ++sent; };
    world.start_daemon();
    ModelWriter& writer = world.create_writer(world.start(world.enclaves.below), {});
    world.write(writer, 3);
    world.run(9s);
    CHECK(sent == 0);
    CHECK(world.daemon().service().serving());
    CHECK(world.daemon().events_of(EventKind::SecurityUnavailable) == 1);
    CHECK_THAT(world.daemon().status().hidden.at(0), Catch::Contains("2026-09-21 14:13:30"));

    CHECK(world.run_until_kept(writer, 10s));
    CHECK(world.daemon().events_of(EventKind::SecurityAvailable) == 1);
    CHECK(world.daemon().events_of(EventKind::CredentialsExpiring) == 1);

    world.run(40s);
    sent = 0;
    world.run(20s);
    CHECK(sent == 0);
    CHECK(world.daemon().events_of(EventKind::SecurityUnavailable) == 2);
    CHECK(world.stored() == 3);
}

TEST_CASE("handshakes beyond the limit wait, and those in progress go on") {
    SecuredWorld world;
    world.config.limits.handshakes = 2;
    world.start_daemon();
    world.run(1s);
    // Two that never answer take both slots.
    for (const std::uint8_t which : {std::uint8_t{1}, std::uint8_t{2}}) {
        discovery::ParticipantData mute =
            made_up_participant(which, Locator::udp_v4(0x0a0000f0U + which, 7410));
        mute.guid.prefix.octets[0] = 0xff;
        mute.is_secured = true;
        world.forge(announcement(mute));
    }
    world.run(100ms);
    ModelWriter& writer = world.create_writer(world.start(world.enclaves.above), {});
    world.write(writer, 3);
    world.run(8s);
    CHECK(writer.kept().empty());
    CHECK(world.refused_by("limits.handshakes") == 1);
    CHECK(world.run_until_kept(writer, 4s));
}

// Fast DDS 2.9 can lose the match of its handshake reader when it discovers two participants at
// once.
TEST_CASE("nothing follows a submessage for secure SPDP in its datagram") {
    SecuredWorld world({.discovery = "SIGN", .message = "NONE"});
    int seen = 0;
    int followers = 0;
    world.loses = [&](const Buffer& datagram) {
        bool is_ended = false;
        for_each_frame(datagram, [&](const wire::Frame& frame) {
            if (!wire::has_content(frame)) return;
            followers += is_ended ? 1 : 0;
            const EntityId sender = wire::endpoints_of(frame)->sender;
            is_ended = sender == wire::secure_entity::spdp_writer ||
                       sender == wire::secure_entity::spdp_reader;
            seen += is_ended ? 1 : 0;
        });
        return false;
    };
    world.start_daemon();
    world.record_history();
    CHECK(world.stored() == 3);
    CHECK(seen > 0);
    CHECK(followers == 0);
}

TEST_CASE("a Fast DDS peer that ignores the handshake is made to discover the daemon again") {
    SecuredWorld world;
    world.start_daemon();
    Application& talker =
        world.start(GENERATE(true, false) ? world.enclaves.below : world.enclaves.above);
    const GuidPrefix ingest = world.daemon().status().ingest_prefix;
    bool has_said_goodbye = false;
    world.loses = [&](const Buffer& datagram) {
        if (wire::decode_header(datagram)->prefix != ingest) return false;
        for_each_frame(datagram, [&](const wire::Frame& frame) {
            has_said_goodbye =
                has_said_goodbye || (frame.id == wire::submessage_id::data &&
                                     (frame.flags & wire::submessage_flag::data_key) != 0);
        });
        return !has_said_goodbye && has_handshake(datagram);
    };
    ModelWriter& writer = world.create_writer(talker, {});
    world.write(writer, 3);
    CHECK(world.run_until_kept(writer, 6s));
    CHECK(world.daemon().events_of(EventKind::AuthenticationFailed) == 0);
}

TEST_CASE("a peer without a Final is not admitted, and is reset only if alone in its process") {
    const bool has_sibling = GENERATE(false, true);
    SecuredWorld world;
    world.start_daemon();
    Application& first = world.start(world.enclaves.below, vendor::eclipse);
    world.run(1s);
    Application& talker =
        has_sibling ? world.start_participant(first) : world.start_application(vendor::eclipse);
    const auto& to = talker.prefix().octets;
    bool is_reset = false;
    world.loses = [&](const Buffer& datagram) {
        const wire::Header header = *wire::decode_header(datagram);
        is_reset =
            is_reset ||
            (header.vendor == vendor::own && has_key_message(datagram) &&
             std::search(datagram.begin(), datagram.end(), to.begin(), to.end()) != datagram.end());
        return header.prefix == talker.prefix() && has_handshake(datagram) &&
               datagram.size() < 1'000;
    };
    world.write(world.create_writer(talker, {}), 3);
    world.run(12s);
    CHECK(world.stored() == 0);
    CHECK(is_reset == !has_sibling);
    CHECK_THAT(world.lines_of(EventKind::AuthenticationFailed),
               Catch::Contains("was lost") && Catch::Contains("restart its process"));
}

}  // namespace secured_test
