// Access to the datagrams in tests/golden, and the check that a datagram decodes completely.
#pragma once

#include "discovery/departure.hpp"
#include "discovery/endpoint_data.hpp"
#include "discovery/participant_data.hpp"
#include "support/hex_file.hpp"
#include "support/places.hpp"
#include "wire/cdr.hpp"
#include "wire/inline_qos.hpp"
#include "wire/message_reader.hpp"
#include "wire/parameter_id.hpp"

#include <catch2/catch.hpp>

#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace durability::test::golden {

// `file` is relative to tests/golden.
inline std::vector<HexEntry> datagrams(const std::string& file) {
    return read_hex_file(source_path("tests/golden/" + file));
}

inline Buffer datagram(const std::string& file, const std::string& name) {
    for (HexEntry& entry : datagrams(file)) {
        if (entry.name == name) return std::move(entry.bytes);
    }
    throw std::runtime_error(file + " has no datagram \"" + name + "\"");
}

// A datagram that a test peer on Cyclone DDS sent.
inline Buffer from_cyclone(const std::string& name) {
    return datagram("releases/cyclonedds-11.0.1.hex", name);
}

// A discovery message that was written from the specification.
inline Buffer constructed(const std::string& name) {
    return datagram("discovery.hex", name);
}

// What a series of datagrams contains. Repeated announcements and samples are listed again.
struct Traffic {
    struct Sample {
        SequenceNumber number;
        Lifecycle lifecycle{};
    };

    std::size_t submessages{0};
    std::vector<discovery::ParticipantData> participants;
    std::vector<discovery::EndpointData> writers;
    std::vector<discovery::EndpointData> readers;
    std::vector<Guid> departed;
    std::vector<Sample> samples;  // of user writers

    // Fails the test if the header, a submessage, an inline QoS or an announcement is rejected.
    void decode(ByteView bytes) {
        wire::MessageReader reader(bytes);
        REQUIRE(reader.header().has_value());
        while (const auto submessage = reader.next()) {
            REQUIRE(submessage->has_value());
            ++submessages;
            if (const auto* data = std::get_if<wire::Data>(&**submessage))
                decode_data(*data, reader.state().source_vendor);
        }
    }

  private:
    void decode_data(const wire::Data& data, VendorId sender) {
        const auto qos = wire::decode_inline_qos(data.inline_qos, data.order);
        REQUIRE(qos.has_value());
        const bool is_spdp = data.writer == entity::spdp_writer;
        const bool is_sedp = data.writer == entity::publications_writer ||
                             data.writer == entity::subscriptions_writer;
        if (!is_spdp && !is_sedp) {
            if (data.has_data) CHECK(wire::decode_encapsulation(data.payload).has_value());
            if (!data.writer.is_builtin()) samples.push_back({data.number, qos->lifecycle()});
        } else if (discovery::is_departure(*qos)) {
            const auto key = is_spdp ? wire::pid::participant_guid : wire::pid::endpoint_guid;
            const auto guid =
                discovery::departed_guid(*qos, data.payload_kind(), data.payload, key);
            REQUIRE(guid.has_value());
            departed.push_back(*guid);
        } else if (is_spdp) {
            const auto participant = discovery::decode_participant(data.payload, {}, sender);
            REQUIRE(participant.has_value());
            participants.push_back(*participant);
        } else {
            const auto endpoint = discovery::decode_endpoint(data.payload, {}, sender);
            REQUIRE(endpoint.has_value());
            CHECK(endpoint->ignored_policies.empty());
            (endpoint->is_writer() ? writers : readers).push_back(*endpoint);
        }
    }
};

}  // namespace durability::test::golden
