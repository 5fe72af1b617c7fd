// Two controllers write one setpoint. Readers follow the stronger one, and the other one within two
// seconds of its crash. A reader that starts after both have ended gets the last owner's value.
//
//   hot_standby 10 21.5   the primary: its strength and its value
//   hot_standby 5 18      the standby
//   hot_standby           prints each setpoint
#include "Plant.h"

#include <durability/cyclonedds.h>
#include <signal.h>
#include <stdio.h>

static volatile sig_atomic_t is_stopping;

static void stop(int number) {
    is_stopping = number;
}

static dds_return_t need(dds_return_t result, const char* action) {
    if (result >= 0) return result;
    fprintf(stderr, "hot_standby: cannot %s: %s\n", action, dds_strretcode(result));
    exit(1);
}

static void control(dds_entity_t node, dds_entity_t topic, dds_qos_t* qos, plant_Setpoint point) {
    dds_qset_durability(qos, DDS_DURABILITY_PERSISTENT);
    dds_qset_ownership_strength(qos, point.strength);
    dds_qset_writer_data_lifecycle(qos, false);  // the setpoint outlives its writer
    const dds_entity_t writer = need(dds_create_writer(node, topic, qos, NULL), "create a writer");
    // Control does not depend on the daemon: only the last value has to be stored.
    while (!is_stopping) {
        need(dds_write(writer, &point), "write");
        dds_sleepfor(DDS_MSECS(200));
    }
    durability_service service;
    need(durability_service_init(&service, writer), "watch for durabilityd");
    need(durability_wait_for_service(&service, DDS_SECS(30)), "find durabilityd");
    need(dds_write(writer, &point), "write");
    need(durability_wait_until_stored(&service, DDS_SECS(30)), "store the setpoint");
}

static void watch(dds_entity_t node, dds_entity_t topic, dds_qos_t* qos) {
    dds_qset_durability(qos, DDS_DURABILITY_TRANSIENT_LOCAL);
    const dds_entity_t reader = need(dds_create_reader(node, topic, qos, NULL), "create a reader");
    durability_filter filter;
    if (!durability_filter_init(&filter, 1000)) need(DDS_RETCODE_OUT_OF_RESOURCES, "filter");
    while (!is_stopping) {
        plant_Setpoint point = {0};
        void* sample = &point;
        dds_sample_info_t info;
        if (need(dds_take(reader, &sample, &info, 1, 1), "read") == 0) {
            dds_sleepfor(DDS_MSECS(20));
        } else if (durability_filter_check(&filter, &info, point.valve, 0) && info.valid_data) {
            printf("%g from strength %d\n", point.value, point.strength);
            fflush(stdout);
        }
    }
    durability_filter_fini(&filter);
}

int main(int argc, char** argv) {
    plant_Setpoint point = {.valve = 1};
    char rest;
    if (argc != 1 && (argc != 3 || sscanf(argv[1], "%9d%c", &point.strength, &rest) != 1 ||
                      point.strength < 1 || sscanf(argv[2], "%lf%c", &point.value, &rest) != 1)) {
        fputs("usage: hot_standby [STRENGTH VALUE], with a STRENGTH of 1 or more\n", stderr);
        return 2;
    }
    signal(SIGINT, stop);
    signal(SIGTERM, stop);
    const dds_entity_t node =
        need(dds_create_participant(DDS_DOMAIN_DEFAULT, NULL, NULL), "join the domain");
    const dds_entity_t topic = need(
        dds_create_topic(node, &plant_Setpoint_desc, "Setpoints", NULL, NULL), "create the topic");
    dds_qos_t* qos = dds_create_qos();
    dds_qset_reliability(qos, DDS_RELIABILITY_RELIABLE, DDS_SECS(1));
    dds_qset_ownership(qos, DDS_OWNERSHIP_EXCLUSIVE);
    dds_qset_liveliness(qos, DDS_LIVELINESS_AUTOMATIC, DDS_SECS(2));
    if (argc == 3) {
        control(node, topic, qos, point);
    } else {
        watch(node, topic, qos);
    }
    dds_delete_qos(qos);
    return dds_delete(node) < 0;
}
