// A log that short-lived programs append to. A reader gets each order once, whenever it starts.
//
//   order_log 17 bolts   exits with 0 once order 17 is stored
//   order_log            prints all orders, and then follows the log
#include "Plant.h"

#include <durability/cyclonedds.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>

enum {
    max_orders = 100000
};

static volatile sig_atomic_t is_stopping;

static void stop(int number) {
    is_stopping = number;
}

static dds_return_t need(dds_return_t result, const char* action) {
    if (result >= 0) return result;
    fprintf(stderr, "order_log: cannot %s: %s\n", action, dds_strretcode(result));
    exit(1);
}

static void append(dds_entity_t node, dds_entity_t topic, dds_qos_t* qos, plant_Order order) {
    dds_qset_durability(qos, DDS_DURABILITY_PERSISTENT);
    dds_qset_durability_service(qos, 0, DDS_HISTORY_KEEP_ALL, 1, max_orders, 1, max_orders);
    dds_qset_writer_data_lifecycle(qos, false);  // the log outlives its writers
    const dds_entity_t writer = need(dds_create_writer(node, topic, qos, NULL), "create a writer");
    durability_service service;
    need(durability_service_init(&service, writer), "watch for durabilityd");
    // A failed attempt may have reached readers. The same timestamp lets them drop the next one.
    const dds_time_t placed = dds_time();
    dds_return_t result = DDS_RETCODE_PRECONDITION_NOT_MET;
    for (int attempt = 0; attempt < 2 && result == DDS_RETCODE_PRECONDITION_NOT_MET; ++attempt) {
        need(durability_wait_for_service(&service, DDS_SECS(60)), "find durabilityd");
        need(dds_write_ts(writer, &order, placed), "write");
        result = durability_wait_until_stored(&service, DDS_SECS(60));
    }
    need(result, "store the order");
}

static void follow(dds_entity_t node, dds_entity_t topic, dds_qos_t* qos) {
    signal(SIGINT, stop);
    signal(SIGTERM, stop);
    dds_qset_durability(qos, DDS_DURABILITY_TRANSIENT_LOCAL);
    const dds_entity_t reader = need(dds_create_reader(node, topic, qos, NULL), "create a reader");
    durability_filter filter;
    if (!durability_filter_init(&filter, 2 * max_orders))
        need(DDS_RETCODE_OUT_OF_RESOURCES, "filter");
    need(durability_wait_for_history(reader, DDS_SECS(60)), "get the stored orders");
    while (!is_stopping) {
        void* sample = NULL;
        dds_sample_info_t info;
        if (need(dds_take(reader, &sample, &info, 1, 1), "read") == 0) {
            fflush(stdout);
            dds_sleepfor(DDS_MSECS(20));
            continue;
        }
        // The number tells apart two orders that were placed in the same nanosecond.
        const plant_Order* order = sample;
        const durability_verdict verdict =
            durability_filter_check(&filter, &info, 0, order->number);
        if (info.valid_data && durability_is_first(verdict))
            printf("order %" PRIu64 ": %s\n", order->number, order->item);
        dds_return_loan(reader, &sample, 1);
    }
    durability_filter_fini(&filter);
}

int main(int argc, char** argv) {
    plant_Order order = {.item = argv[argc - 1]};
    char rest;
    if (argc != 1 && (argc != 3 || argv[1][0] == '-' ||
                      sscanf(argv[1], "%19" SCNu64 "%c", &order.number, &rest) != 1)) {
        fputs("usage: order_log [NUMBER ITEM]\n", stderr);
        return 2;
    }
    const dds_entity_t node =
        need(dds_create_participant(DDS_DOMAIN_DEFAULT, NULL, NULL), "join the domain");
    const dds_entity_t topic =
        need(dds_create_topic(node, &plant_Order_desc, "Orders", NULL, NULL), "create the topic");
    dds_qos_t* qos = dds_create_qos();
    dds_qset_reliability(qos, DDS_RELIABILITY_RELIABLE, DDS_SECS(10));
    dds_qset_history(qos, DDS_HISTORY_KEEP_ALL, 0);
    if (argc == 3) {
        append(node, topic, qos, order);
    } else {
        follow(node, topic, qos);
    }
    dds_delete_qos(qos);
    return dds_delete(node) < 0;
}
