#include "cyclone_type_resolver.hpp"

#if __has_include(<dds/ddsi/q_bswap.h>)
#include "output.hpp"

#include <fmt/format.h>

#include <bit>
#include <chrono>
#include <condition_variable>
#include <mutex>

#include <dds/ddsi/ddsi_serdata.h>
#include <dds/ddsi/ddsi_typelookup.h>
#include <dds/ddsi/q_bswap.h>

namespace peer {
namespace {

constexpr std::chrono::milliseconds request_period{100};

dds_entity_t builtin_reader(dds_entity_t participant, dds_entity_t topic) {
    const dds_entity_t reader = dds_create_reader(participant, topic, nullptr, nullptr);
    if (reader < 0)
        fail(exit_middleware, fmt::format("create built-in reader: {}", dds_strretcode(reader)));
    return reader;
}

// Cyclone DDS 0.10 exposes its domain only through a sample, here that of the participant itself.
ddsi_domaingv* domain_of(dds_entity_t participant) {
    const dds_entity_t reader = builtin_reader(participant, DDS_BUILTIN_TOPIC_DCPSPARTICIPANT);
    ddsi_serdata* sample = nullptr;
    dds_sample_info_t info{};
    if (dds_takecdr(reader, &sample, 1, &info, DDS_ANY_STATE) != 1)
        fail(exit_middleware, "take a participant: no sample");
    void* const domain = ddsrt_atomic_ldvoidp(&sample->type->gv);
    ddsi_serdata_unref(sample);
    dds_delete(reader);
    return static_cast<ddsi_domaingv*>(domain);
}

// A GUID begins with the vendor id.
bool is_fastdds(const dds_guid_t& participant) {
    return participant.v[0] == 0x01 && participant.v[1] == 0x0f;
}

// False if a stop is requested.
bool wait_one_period(const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    return !std::condition_variable_any().wait_for(
        lock, stop, request_period, [&] { return stop.stop_requested(); });
}

// False once the type is known, or its last endpoint is gone.
bool is_missing(dds_entity_t participant, const dds_typeid_t* type) {
    dds_typeobj_t* object = nullptr;
    const dds_return_t result = dds_get_typeobj(participant, type, 0, &object);
    if (result == DDS_RETCODE_OK) dds_free_typeobj(object);
    return result == DDS_RETCODE_TIMEOUT;
}

}  // namespace

TypeResolver::TypeResolver(dds_entity_t participant, const Options& options)
    : participant_(participant),
      domain_(domain_of(participant)),
      topic_(options.topic),
      discovered_(builtin_reader(participant,
                                 options.command == Command::publish
                                     ? DDS_BUILTIN_TOPIC_DCPSSUBSCRIPTION
                                     : DDS_BUILTIN_TOPIC_DCPSPUBLICATION)),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

void TypeResolver::run(const std::stop_token& stop) const {
    while (wait_one_period(stop)) {
        dds_sample_info_t info{};
        void* sample = nullptr;
        while (dds_take(discovered_, &sample, &info, 1, 1) > 0) {
            if (info.valid_data) resolve(*static_cast<dds_builtintopic_endpoint_t*>(sample), stop);
            dds_return_loan(discovered_, &sample, 1);
            sample = nullptr;
        }
    }
}

// The requests of the public API name no participant, and Fast DDS ignores such requests.
void TypeResolver::resolve(dds_builtintopic_endpoint_t& endpoint,
                           const std::stop_token& stop) const {
    if (endpoint.topic_name != topic_ || !is_fastdds(endpoint.participant_key)) return;
    const dds_typeinfo_t* information = nullptr;
    dds_builtintopic_get_endpoint_type_info(&endpoint, &information);
    if (information == nullptr) return;
    const ddsi_typeid_t* const type = ddsi_typeinfo_complete_typeid(information);
    const ddsi_guid_t owner = nn_ntoh_guid(std::bit_cast<ddsi_guid_t>(endpoint.participant_key));
    while (is_missing(participant_, type)) {
        ddsi_tl_request_type(domain_, type, &owner, DDSI_TYPE_INCLUDE_DEPS);
        if (!wait_one_period(stop)) return;
    }
}

}  // namespace peer
#endif
