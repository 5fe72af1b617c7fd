// usage: released_reader TOPIC
// A stock Cyclone DDS late reader for a topic of tests/released, in domain 0 on loopback. For each
// line on stdin it prints what it has received so far, as a `served` line of store-*.txt.
#include "released_types.h"

#include <cstdint>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <dds/dds.h>

namespace {

const dds_topic_descriptor_t* type_of(const std::string& topic) {
    if (topic == "rt/parts" || topic == "rt/alarms") return &std_msgs_msg_dds__String__desc;
    if (topic == "long_key") return &peers_BigKey_desc;
    const bool is_plain = topic == "unkeyed" || topic == "fragmented" || topic.starts_with("rt/");
    return is_plain ? &peers_Plain_desc : &peers_Keyed_desc;
}

using Value = std::pair<int, std::uint64_t>;  // instance and number

Value value_of(const dds_topic_descriptor_t* type, const void* sample) {
    if (type == &peers_Plain_desc) return {0, static_cast<const peers_Plain*>(sample)->seq};
    if (type == &peers_Keyed_desc) {
        const auto* keyed = static_cast<const peers_Keyed*>(sample);
        return {keyed->id, keyed->seq};
    }
    const auto* named = static_cast<const peers_BigKey*>(sample);
    return {std::stoi(named->name + 1), static_cast<std::uint64_t>(named->v)};  // "k1-..."
}

void append(std::string& list, const std::string& item) {
    if (!list.empty()) list += ',';
    list += item;
}

// Strings are listed in the order of their arrival.
void report_strings_on_request(const std::string& topic, dds_entity_t reader) {
    std::size_t count = 0;
    std::string received;
    for (std::string line; std::getline(std::cin, line);) {
        dds_sample_info_t info{};
        for (void* sample = nullptr; dds_take(reader, &sample, &info, 1, 1) == 1;
             sample = nullptr) {
            if (info.valid_data) {
                append(received, static_cast<const std_msgs_msg_dds__String_*>(sample)->data);
                ++count;
            }
            dds_return_loan(reader, &sample, 1);
        }
        std::cout << "served " << topic << ' ' << count << ' ' << received << '\n' << std::flush;
    }
}

void report_on_request(const std::string& topic, dds_entity_t reader) {
    std::multiset<Value> values;
    std::map<int, bool> is_disposed;
    for (std::string line; std::getline(std::cin, line);) {
        dds_sample_info_t info{};
        for (void* sample = nullptr; dds_take(reader, &sample, &info, 1, 1) == 1;
             sample = nullptr) {
            const Value value = value_of(type_of(topic), sample);
            if (info.valid_data) values.insert(value);
            is_disposed[value.first] = info.instance_state == DDS_IST_NOT_ALIVE_DISPOSED;
            dds_return_loan(reader, &sample, 1);
        }
        std::string received;
        for (const auto& [instance, number] : values)
            append(received, std::to_string(instance) + ':' + std::to_string(number));
        std::string disposed;
        for (const auto& [instance, is_so] : is_disposed) {
            if (is_so) append(disposed, std::to_string(instance));
        }
        std::cout << "served " << topic << ' ' << values.size() << ' ' << received << " disposed=["
                  << disposed << "]\n"
                  << std::flush;
    }
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: released_reader TOPIC\n";
        return 2;
    }
    const dds_entity_t domain = dds_create_domain(
        0,
        "<General><Interfaces><NetworkInterface name=\"lo\" multicast=\"true\"/></Interfaces>"
        "<AllowMulticast>true</AllowMulticast></General>");
    const dds_entity_t participant =
        domain < 0 ? domain : dds_create_participant(0, nullptr, nullptr);
    const dds_entity_t topic =
        dds_create_topic(participant, type_of(argv[1]), argv[1], nullptr, nullptr);
    dds_qos_t* const qos = dds_create_qos();
    dds_qset_reliability(qos, DDS_RELIABILITY_RELIABLE, DDS_INFINITY);
    dds_qset_durability(qos, DDS_DURABILITY_TRANSIENT_LOCAL);
    dds_qset_history(qos, DDS_HISTORY_KEEP_ALL, 0);
    const dds_entity_t reader = dds_create_reader(participant, topic, qos, nullptr);
    dds_delete_qos(qos);
    if (reader < 0) {
        std::cerr << "cannot create the reader: " << dds_strretcode(reader) << '\n';
        return 1;
    }
    if (type_of(argv[1]) == &std_msgs_msg_dds__String__desc) {
        report_strings_on_request(argv[1], reader);
    } else {
        report_on_request(argv[1], reader);
    }
    dds_delete(domain);
}
