#include "acceptance/scenarios.hpp"

#include "acceptance/secured_peer.hpp"

#include "base/clock.hpp"

#include <fmt/format.h>

#include <array>
#include <stdexcept>

namespace durability::acceptance {
namespace {

using namespace std::chrono_literals;
using test::EndpointChoice;

constexpr auto step_patience = 30s;
constexpr std::string_view map = "acceptance/map";

void end_all(Stage& stage) {
    stage.peers.end_all();
    stage.application = nullptr;
    stage.writer = nullptr;
}

EndpointChoice choice(int index) {
    EndpointChoice endpoint;
    endpoint.topic = fmt::format("acceptance/{}", index);
    endpoint.durability = DurabilityKind::transient;
    return endpoint;
}

EndpointChoice of_map(DurabilityKind durability = DurabilityKind::transient) {
    EndpointChoice endpoint;
    endpoint.topic = map;
    endpoint.durability = durability;
    return endpoint;
}

void nobody(Stage& /*stage*/) {}

void let(Stage& stage, std::string_view happen, const std::function<bool()>& done) {
    if (!stage.peers.run_until(done, step_patience))
        throw std::runtime_error(fmt::format("waited in vain: {}", happen));
}

void an_application(Stage& stage) {
    stage.application = &stage.peers.start(vendor::eclipse);
    let(stage, "the daemon knows the application", [&] {
        const Limits limits = stage.daemon.limits();
        return limits.find("limits.remote_participants")->second.used > 0;
    });
}

void a_writer(Stage& stage) {
    an_application(stage);
    stage.writer = &stage.application->create_writer(of_map(), system_now());
    let(stage, "the daemon knows the writer", [&] { return stage.writer->matched() > 0; });
}

void write_sample(Stage& stage, std::size_t size) {
    stage.application->write(*stage.writer, system_now(), size);
}

void purge_map(Stage& stage) {
    end_all(stage);
    stage.daemon.purge(map);
}

// A GUID begins with the vendor id. This one is above the daemon's, which therefore begins a
// handshake; the application never answers.
void announce_identity(Stage& stage, int /*index*/) {
    stage.peers.start(VendorId{0xffff}).announce_identity(system_now());
}

// A secured peer does `action` again and again until the limit has refused it, and leaves.
void be_refused(Stage& stage,
                std::string_view limit,
                const test::EnclaveSpec& enclave,
                const std::function<void(SecuredPeer&)>& action) {
    const auto refusals = [&] { return stage.daemon.limits().find(limit)->second.refused; };
    const std::uint64_t before = refusals();
    stage.keystore.add("/talker", enclave);
    SecuredPeer peer(stage.keystore.files("/talker"), stage.port_base);
    const auto is_refused = [&] {
        action(peer);
        return refusals() > before;
    };
    if (!peer.run_until(is_refused, step_patience))
        throw std::runtime_error(fmt::format("waited in vain: {} refuses the peer", limit));
}

void present_large_grant(Stage& stage, int /*index*/) {
    be_refused(
        stage, "limits.grants", {.publish = std::vector<std::string>(16, "t")}, [](SecuredPeer&) {
        });
}

void present_large_handshake(Stage& stage, int /*index*/) {
    be_refused(stage, "limits.handshake_size", {}, [](SecuredPeer&) {});
}

void send_old_heartbeat(Stage& stage, int /*index*/) {
    be_refused(
        stage, "limits.replay_window", {}, [](SecuredPeer& peer) { peer.delay_heartbeat(8); });
}

const std::array all{
    Scenario{"participants",
             "limits.remote_participants",
             "{ remote_participants: 5 }",
             "",
             {},
             nobody,
             [](Stage& stage, int /*index*/) { stage.peers.start(vendor::eclipse); },
             end_all},
    Scenario{"writers",
             "limits.remote_writers",
             "{ remote_writers: 6 }",
             "",
             {},
             an_application,
             [](Stage& stage, int index) { stage.application->announce_writer(choice(index)); },
             end_all},
    Scenario{"readers",
             "limits.remote_readers",
             "{ remote_readers: 6 }",
             "",
             {},
             an_application,
             [](Stage& stage, int index) {
                 stage.application->create_reader(choice(index), system_now());
             },
             end_all},
    Scenario{"topics",
             "limits.served_groups",
             "{ served_groups: 5 }",
             "",
             {"limits.remote_writers"},
             an_application,
             [](Stage& stage, int index) { stage.application->announce_writer(choice(index)); },
             end_all},
    Scenario{"pairs of a topic and a reader",
             "limits.matches",
             "{ matches: 5 }",
             "",
             {"limits.remote_readers"},
             a_writer,
             [](Stage& stage, int /*index*/) {
                 stage.application->create_reader(of_map(), system_now());
             },
             end_all},
    Scenario{"partitions of a writer",
             "limits.partitions_per_endpoint",
             "{ partitions_per_endpoint: 2 }",
             "",
             {},
             an_application,
             [](Stage& stage, int index) {
                 EndpointChoice endpoint = choice(index);
                 endpoint.partitions = {"a", "b", "c"};
                 stage.application->announce_writer(endpoint);
             },
             end_all},
    Scenario{"samples",
             "limits.total_samples",
             "{ total_samples: 8, retired_writers: 4 }",
             "",
             {},
             a_writer,
             [](Stage& stage, int /*index*/) { write_sample(stage, 64); },
             purge_map},
    Scenario{"bytes on disk",
             "limits.total_bytes_disk",
             "{ total_bytes_disk: 64KiB, retired_writers: 4 }",
             "",
             {},
             a_writer,
             [](Stage& stage, int /*index*/) { write_sample(stage, 10'000); },
             purge_map},
    Scenario{"bytes in memory",
             "limits.total_bytes_memory",
             "{ total_bytes_memory: 64KiB, retired_writers: 4 }",
             "",
             {},
             a_writer,
             [](Stage& stage, int /*index*/) { write_sample(stage, 10'000); },
             purge_map,
             "memory"},
    Scenario{"the size of a sample",
             "limits.sample_size",
             "{ sample_size: 4KiB, retired_writers: 4 }",
             "",
             {},
             a_writer,
             [](Stage& stage, int /*index*/) { write_sample(stage, 10'000); },
             purge_map},
    Scenario{"coherent sets",
             "limits.coherent_sets",
             "{ coherent_sets: 4, retired_writers: 4 }",
             "coherent access",
             {"limits.remote_writers"},
             an_application,
             [](Stage& stage, int /*index*/) {
                 EndpointChoice endpoint = of_map();
                 endpoint.coherent = true;
                 test::ModelWriter& one = stage.application->create_writer(endpoint, system_now());
                 let(stage, "the daemon knows the writer", [&] { return one.matched() > 0; });
                 one.begin_set();
                 stage.application->write(one, system_now(), 64);
             },
             purge_map},
    Scenario{"handshakes with one address",
             "limits.handshakes",
             "{ handshakes: 8 }",
             "DDS Security",
             {"limits.remote_participants"},
             nobody,
             announce_identity,
             end_all,
             "disk",
             true},
    Scenario{"entries of a permissions document",
             "limits.grants",
             "{ grants: 16 }",
             "DDS Security",
             {"limits.remote_participants", "limits.handshakes"},
             nobody,
             present_large_grant,
             end_all,
             "disk",
             true},
    Scenario{"the size of a handshake",
             "limits.handshake_size",
             "{ handshake_size: 1KiB }",
             "DDS Security",
             {"limits.remote_participants", "limits.handshakes"},
             nobody,
             present_large_handshake,
             end_all,
             "disk",
             true},
    Scenario{"the age of a secured message",
             "limits.replay_window",
             "{ replay_window: 8 }",
             "DDS Security",
             {"limits.remote_participants", "limits.handshakes"},
             nobody,
             send_old_heartbeat,
             end_all,
             "disk",
             true},
};

constexpr std::array not_filled{
    Untried{"limits.buffers",
            "samples that do not fit are requested again: nothing is refused for good"},
    Untried{"limits.uncommitted_bytes", "writers wait for the disk, and go on"},
    Untried{"limits.reserve_disk", "it would fill the disk of this machine"},
    Untried{"limits.retired_writers", "what is beyond it is kept: nothing is refused"},
    Untried{"limits.lost_processes", "the oldest one is forgotten: nothing is refused"},
    Untried{"limits.open_files", "files are closed and opened again: nothing is refused"},
    Untried{"limits.type_lookups", "it needs peers that describe types and do not answer"},
    Untried{"limits.type_bytes", "it needs peers that describe types of that size"},
};

}  // namespace

std::span<const Scenario> scenarios() {
    return all;
}

std::span<const Untried> untried() {
    return not_filled;
}

}  // namespace durability::acceptance
