// A Cyclone DDS program that knows nothing of the daemon: it writes three samples at once, and
// ends. It is a module for loader_client, so that Cyclone DDS is loaded late and privately, as in
// ROS 2.
//   run_module(DOMAIN, writer | topic | latched | best_effort, writer | participant | static |
//   none)
// The second word says where the QoS is set, and the third what is deleted.
#include "peers.h"

#include <cstdlib>
#include <memory>
#include <string>

#include <dds/dds.h>

extern "C" int run_module(char** arguments) {
    const auto domain = static_cast<dds_domainid_t>(std::stoul(arguments[0]));
    const std::string kind = arguments[1];
    const std::string deleted = arguments[2];
    dds_create_domain(domain,
                      "<CycloneDDS><Domain Id='any'><General><Interfaces><NetworkInterface "
                      "name='lo' multicast='true'/></Interfaces></General></Domain></CycloneDDS>");
    // As an entity of the C++ binding at namespace scope.
    static dds_entity_t participant = dds_create_participant(domain, nullptr, nullptr);
    if (deleted == "static" && std::atexit([] { dds_delete(participant); }) != 0) return 1;

    using Qos = std::unique_ptr<dds_qos_t, void (*)(dds_qos_t*)>;
    const Qos durable(dds_create_qos(), dds_delete_qos);
    dds_qset_reliability(
        durable.get(),
        kind == "best_effort" ? DDS_RELIABILITY_BEST_EFFORT : DDS_RELIABILITY_RELIABLE,
        DDS_SECS(10));
    dds_qset_durability(
        durable.get(),
        kind == "latched" ? DDS_DURABILITY_TRANSIENT_LOCAL : DDS_DURABILITY_PERSISTENT);
    const Qos own(dds_create_qos(), dds_delete_qos);
    dds_qset_writer_data_lifecycle(own.get(), false);
    if (kind != "topic") dds_merge_qos(own.get(), durable.get());
    const dds_entity_t topic = dds_create_topic(participant,
                                                &peers_Keyed_desc,
                                                "Table",
                                                kind == "topic" ? durable.get() : nullptr,
                                                nullptr);
    const dds_entity_t writer = dds_create_writer(participant, topic, own.get(), nullptr);
    for (std::uint32_t id = 1; id <= 3; ++id) {
        const peers_Keyed sample{id, id, {}};
        if (dds_write(writer, &sample) != 0) return 1;
    }
    if (deleted == "writer") dds_delete(writer);
    if (deleted == "participant") dds_delete(participant);
    return 7;
}
