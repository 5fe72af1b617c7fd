// What the test peers sent to the daemon on the DDS releases that ROS 2 ships. Each file in
// releases/ has a keyed TRANSIENT_LOCAL writer of depth 5, which writes three samples, disposes,
// unregisters and leaves, and then a late KEEP_ALL reader. Repeated datagrams are left out and the
// machine id is zeroed, so the files show formats and no timing.
#include "golden/datagrams.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <filesystem>
#include <map>
#include <set>

namespace durability::test::golden_releases_test {
namespace {

struct Release {
    const char* file;
    VendorId vendor;
    bool announces_history;
    bool describes_type;
};

constexpr std::array releases{
    Release{"cyclonedds-11.0.1.hex", vendor::eclipse, true, true},
    Release{"fastdds-2.6.12.hex", vendor::eprosima, false, false},
    Release{"fastdds-2.14.6.hex", vendor::eprosima, false, false},
    Release{"fastdds-3.6.2.hex", vendor::eprosima, true, true},
};

golden::Traffic traffic_in(const std::string& file) {
    golden::Traffic traffic;
    for (const HexEntry& entry : golden::datagrams(file)) {
        CAPTURE(entry.name);
        traffic.decode(entry.bytes);
    }
    return traffic;
}

golden::Traffic traffic_of(const Release& release) {
    return traffic_in(std::string("releases/") + release.file);
}

void check_endpoint(const discovery::EndpointData& endpoint,
                    const Release& release,
                    const History& history) {
    CHECK(endpoint.topic == "L");
    CHECK(endpoint.type == "peers::Keyed");
    CHECK(endpoint.is_keyed());
    CHECK(endpoint.vendor == release.vendor);
    CHECK(endpoint.qos.durability == DurabilityKind::transient_local);
    CHECK(endpoint.qos.reliability == ReliabilityKind::reliable);
    CHECK(endpoint.qos.history == (release.announces_history ? history : EndpointQos{}.history));
    CHECK(endpoint.qos.type_information.empty() == !release.describes_type);
}

TEST_CASE("releases: each recorded file is tested") {
    std::set<std::string> files;
    for (const auto& entry :
         std::filesystem::directory_iterator(source_path("tests/golden/releases")))
        files.insert(entry.path().filename().string());
    std::set<std::string> tested;
    for (const Release& release : releases)
        tested.insert(release.file);
    CHECK(files == tested);
}

TEST_CASE("releases: the announcements give the QoS that the peers had set") {
    for (const Release& release : releases) {
        CAPTURE(release.file);
        const golden::Traffic traffic = traffic_of(release);
        const History last_five{HistoryKind::keep_last, 5};
        REQUIRE_FALSE(traffic.writers.empty());
        for (const auto& writer : traffic.writers) {
            check_endpoint(writer, release, last_five);
            CHECK(writer.qos.durability_service == DurabilityServiceQos{{0, 0}, last_five, {}});
        }
        REQUIRE_FALSE(traffic.readers.empty());
        for (const auto& reader : traffic.readers)
            check_endpoint(reader, release, {HistoryKind::keep_all, 1});
    }
}

TEST_CASE("releases: the writer sends three samples, a dispose and an unregister") {
    const std::map<std::int64_t, Lifecycle> expected{{1, Lifecycle::data},
                                                     {2, Lifecycle::data},
                                                     {3, Lifecycle::data},
                                                     {4, Lifecycle::dispose},
                                                     {5, Lifecycle::unregister}};
    for (const Release& release : releases) {
        CAPTURE(release.file);
        const golden::Traffic traffic = traffic_of(release);
        std::map<std::int64_t, Lifecycle> sent;
        for (const auto& sample : traffic.samples)
            sent[sample.number.value] = sample.lifecycle;
        CHECK(sent == expected);
    }
}

TEST_CASE("releases: both participants and both endpoints are announced and leave") {
    for (const Release& release : releases) {
        CAPTURE(release.file);
        const golden::Traffic traffic = traffic_of(release);
        REQUIRE_FALSE(traffic.writers.empty());
        REQUIRE_FALSE(traffic.readers.empty());
        const auto& writer = traffic.writers.front();
        const auto& reader = traffic.readers.front();
        std::set<Guid> participants;
        for (const auto& participant : traffic.participants) {
            CHECK(participant.vendor == release.vendor);
            CHECK(participant.metatraffic_unicast.size() == 1);
            participants.insert(participant.guid);
        }
        CHECK(participants == std::set{writer.participant, reader.participant});
        CHECK(traffic.departed ==
              std::vector{writer.guid, writer.participant, reader.guid, reader.participant});
    }
}

TEST_CASE("the constructed discovery messages decode completely") {
    const golden::Traffic traffic = traffic_in("discovery.hex");
    CHECK(traffic.participants.size() == 3);
    CHECK(traffic.writers.size() == 6);
    CHECK(traffic.readers.size() == 5);
    CHECK(traffic.departed.size() == 2);
}

}  // namespace
}  // namespace durability::test::golden_releases_test
