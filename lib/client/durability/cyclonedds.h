// For Cyclone DDS programs in C99 or C++11: wait until durabilityd has stored a writer's samples,
// and drop duplicates in a reader. Nothing to link. See durabilityd-client(7).
#ifndef DURABILITY_CYCLONEDDS_H
#define DURABILITY_CYCLONEDDS_H

#include "durability/client_common.h"

#include <dds/dds.h>
#include <dds/ddsrt/time.h>

enum {
    DURABILITY_DETAIL_READERS = 8
};

// The daemon as one writer sees it. Not thread-safe.
typedef struct durability_service {
    dds_entity_t writer;
    dds_guid_t guid;
    dds_entity_t discovery;  // reads DCPSSubscription; negative: why the writer is unusable
    // The readers that have stored the writer's samples since durability_wait_for_service().
    dds_instance_handle_t readers[DURABILITY_DETAIL_READERS];
    size_t count;
} durability_service;

// DDS_RETCODE_BAD_PARAMETER: the writer is BEST_EFFORT or VOLATILE. The waits repeat any error.
// With the C++ binding, pass writer->get_ddsc_entity(). Empty USER_DATA gets
// DURABILITY_WRITER_MARK.
static inline dds_return_t durability_service_init(durability_service* service,
                                                   dds_entity_t writer) {
    memset(service, 0, sizeof *service);
    service->writer = writer;
    service->discovery = DDS_RETCODE_BAD_PARAMETER;
    dds_reliability_kind_t reliability = DDS_RELIABILITY_BEST_EFFORT;
    dds_durability_kind_t kind = DDS_DURABILITY_VOLATILE;
    dds_qos_t* const qos = dds_create_qos();
    if (dds_get_guid(writer, &service->guid) == 0 && dds_get_qos(writer, qos) == 0) {
        dds_qget_reliability(qos, &reliability, NULL);
        dds_qget_durability(qos, &kind);
    }
    if (reliability == DDS_RELIABILITY_RELIABLE && kind != DDS_DURABILITY_VOLATILE) {
        size_t size = 0;
        if (!dds_qget_userdata(qos, NULL, &size) || size == 0) {
            dds_reset_qos(qos);
            dds_qset_userdata(qos, DURABILITY_WRITER_MARK, strlen(DURABILITY_WRITER_MARK));
            dds_set_qos(writer, qos);
        }
        dds_reset_qos(qos);
        dds_qset_history(qos, DDS_HISTORY_KEEP_ALL, 0);
        service->discovery = dds_create_reader(
            dds_get_participant(writer), DDS_BUILTIN_TOPIC_DCPSSUBSCRIPTION, qos, NULL);
    }
    dds_delete_qos(qos);
    return service->discovery < 0 ? service->discovery : DDS_RETCODE_OK;
}

// Not needed if the participant is deleted.
static inline void durability_service_fini(durability_service* service) {
    if (service->discovery > 0) dds_delete(service->discovery);
    service->discovery = DDS_RETCODE_ALREADY_DELETED;
}

static inline bool durability_detail_stores(const durability_service* service,
                                            const dds_builtintopic_endpoint_t* reader) {
    void* data = NULL;
    size_t size = 0;
    const bool stores = dds_qget_userdata(reader->qos, &data, &size) &&
                        durability_reader_stores(data, size, service->guid.v);
    dds_free(data);
    return stores;
}

// Forgets the readers that have gone or stopped storing, even if they are back. The list of matches
// cannot tell that, because a reader may return under its old handle.
static inline dds_return_t durability_detail_review(durability_service* service) {
    if (service->discovery < 0) return service->discovery;
    for (;;) {
        void* sample = NULL;
        dds_sample_info_t info;
        const dds_return_t taken = dds_take(service->discovery, &sample, &info, 1, 1);
        if (taken <= 0) return taken;
        const bool has_stayed = info.valid_data && info.instance_state == DDS_IST_ALIVE &&
                                info.view_state == DDS_VST_OLD &&
                                durability_detail_stores(
                                    service, DURABILITY_CAST(dds_builtintopic_endpoint_t*, sample));
        for (size_t i = 0; i < service->count && !has_stayed; ++i) {
            if (service->readers[i] == info.instance_handle)
                service->readers[i] = service->readers[--service->count];
        }
        dds_return_loan(service->discovery, &sample, taken);
    }
}

static inline dds_return_t durability_detail_find_readers(durability_service* service) {
    const dds_return_t expected = dds_get_matched_subscriptions(service->writer, NULL, 0);
    if (expected <= 0) return expected;
    const size_t size = DURABILITY_CAST(size_t, expected);
    dds_instance_handle_t* const handles =
        DURABILITY_CAST(dds_instance_handle_t*, calloc(size, sizeof *handles));
    if (!handles) return DDS_RETCODE_OUT_OF_RESOURCES;
    dds_get_matched_subscriptions(service->writer, handles, size);
    for (size_t i = 0; i < size && service->count < DURABILITY_DETAIL_READERS; ++i) {
        dds_builtintopic_endpoint_t* const reader =
            dds_get_matched_subscription_data(service->writer, handles[i]);
        if (!reader) continue;
        if (durability_detail_stores(service, reader))
            service->readers[service->count++] = handles[i];
        dds_builtintopic_free_endpoint(reader);
    }
    free(handles);
    return DDS_RETCODE_OK;
}

// Call it before writing. DDS_RETCODE_TIMEOUT: no daemon stores this writer's samples.
static inline dds_return_t durability_wait_for_service(durability_service* service,
                                                       dds_duration_t timeout) {
    const ddsrt_mtime_t start = ddsrt_time_monotonic();
    service->count = 0;
    for (;;) {
        dds_return_t result = durability_detail_review(service);
        if (result == DDS_RETCODE_OK) result = durability_detail_find_readers(service);
        if (result == DDS_RETCODE_OK) result = durability_detail_review(service);
        if (result < 0 || service->count > 0) return result;
        if (ddsrt_time_monotonic().v - start.v >= timeout) return DDS_RETCODE_TIMEOUT;
        dds_sleepfor(DDS_MSECS(5));
    }
}

// DDS_RETCODE_OK: all that was written since the last durability_wait_for_service() is stored.
// DDS_RETCODE_TIMEOUT: not known yet; the call may be repeated.
// DDS_RETCODE_PRECONDITION_NOT_MET: the daemon went away or rejected a sample. Wait for the service
// and write again.
static inline dds_return_t durability_wait_until_stored(durability_service* service,
                                                        dds_duration_t timeout) {
    const ddsrt_mtime_t start = ddsrt_time_monotonic();
    // Each call waits for the latest sample. Longer steps get ahead of another thread that writes.
    for (dds_duration_t step = 0;;) {
        const dds_return_t acknowledged = dds_wait_for_acks(service->writer, step);
        // Afterwards, because that call also succeeds when the reader is gone.
        const dds_return_t reviewed = durability_detail_review(service);
        if (reviewed < 0) return reviewed;
        if (service->count == 0) return DDS_RETCODE_PRECONDITION_NOT_MET;
        const dds_duration_t spent = ddsrt_time_monotonic().v - start.v;
        if (acknowledged != DDS_RETCODE_TIMEOUT || spent >= timeout) return acknowledged;
        step += DDS_MSECS(50);
        if (step > timeout - spent) step = timeout - spent;
    }
}

// `key` is the sample's key if that is one integer, else its durability_hash(), or 0 without a key.
// The instance handle would not do: it changes when an instance has been without writers.
// `tag` is 0, or a number from the data that tells samples of one key and timestamp apart.
static inline durability_verdict durability_filter_check(durability_filter* filter,
                                                         const dds_sample_info_t* info,
                                                         uint64_t key,
                                                         uint64_t tag) {
    const durability_sample sample = {key,
                                      info->source_timestamp,
                                      info->valid_data ? tag : 0,
                                      info->publication_handle,
                                      info->valid_data,
                                      info->instance_state == DDS_IST_NOT_ALIVE_DISPOSED};
    return durability_filter_judge(filter, &sample);
}

#ifdef __cplusplus
// The same for dds::sub::SampleInfo of the C++ binding.
template <class SampleInfo>
auto durability_filter_check(durability_filter* filter,
                             const SampleInfo& info,
                             uint64_t key,
                             uint64_t tag) -> decltype(void(info.valid()), durability_verdict{}) {
    const auto state = info.state().instance_state();
    dds_sample_info_t plain{};
    if (info.timestamp().sec() >= 0)
        plain.source_timestamp = DDS_SECS(info.timestamp().sec()) + info.timestamp().nanosec();
    plain.publication_handle = info.publication_handle()->handle();
    plain.valid_data = info.valid();
    if (state == state.not_alive_disposed()) plain.instance_state = DDS_IST_NOT_ALIVE_DISPOSED;
    return durability_filter_check(filter, &plain, key, tag);
}
#endif

#endif
