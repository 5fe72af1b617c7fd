// For Cyclone DDS programs in C99 or C++11: wait until durabilityd has stored a writer's samples or
// has sent a reader its history, and drop duplicates. Nothing to link. See durabilityd-client(7).
#ifndef DURABILITY_CYCLONEDDS_H
#define DURABILITY_CYCLONEDDS_H

#include "durability/client_common.h"

#include <dds/dds.h>
#include <dds/ddsrt/time.h>

enum {
    DURABILITY_DETAIL_READERS = 8
};

// The daemons as one writer sees them. Not thread-safe.
typedef struct durability_service {
    dds_entity_t writer;
    dds_guid_t guid;
    dds_entity_t discovery;  // reads DCPSSubscription; negative: why the writer is unusable
    // One reader of each daemon that has stored the samples since durability_wait_for_service().
    dds_instance_handle_t readers[DURABILITY_DETAIL_READERS];
    size_t count;
    dds_guid_t reader_guids[DURABILITY_DETAIL_READERS];
    bool may_ask, has_waited;
    durability_detail_report report;  // the other readers that were matched before the batch
    bool is_exclusive;
    uint64_t reported_matches;  // a hash of the readers that the daemons were last told of
} durability_service;

// The daemons that have answered one question of a writer.
typedef struct durability_detail_answers {
    uint64_t question;  // 0: none was asked
    dds_instance_handle_t daemons[2 * DURABILITY_DETAIL_READERS];
    size_t count;
    size_t late;  // of these, those without a reader in durability_service
} durability_detail_answers;

static inline void durability_detail_ignore(dds_entity_t entity, void* argument) {
    (void)entity, (void)argument;
}

static inline void durability_detail_ignore_match(dds_entity_t entity,
                                                  const dds_subscription_matched_status_t status,
                                                  void* argument) {
    (void)entity, (void)status, (void)argument;
}

static inline void durability_detail_ignore_liveliness(dds_entity_t entity,
                                                       const dds_liveliness_changed_status_t status,
                                                       void* argument) {
    (void)entity, (void)status, (void)argument;
}

static inline bool durability_detail_is_builtin(dds_entity_t subscriber) {
    dds_qos_t* const qos = dds_create_qos();
    uint32_t count = 0;
    char** names = NULL;
    if (dds_get_qos(subscriber, qos) == 0) dds_qget_partition(qos, &count, &names);
    const bool is_builtin = count == 1 && strcmp(names[0], "__BUILT-IN PARTITION__") == 0;
    while (count > 0)
        dds_free(names[--count]);
    dds_free(names);
    dds_delete_qos(qos);
    return is_builtin;
}

// A reader cannot override on_data_on_readers, so the subscriber of the built-in topics has to.
static inline void durability_detail_mute_subscriber(dds_entity_t participant) {
    dds_listener_t* const listener = dds_create_listener(NULL);
    dds_on_data_on_readers_fn callback = NULL;
    dds_get_listener(participant, listener);
    dds_lget_data_on_readers(listener, &callback);
    if (callback) {
        // This reader is refused for its limits, but only after the subscriber has been created.
        dds_qos_t* const qos = dds_create_qos();
        dds_qset_resource_limits(qos, 1, 1, 1);
        dds_delete(dds_create_reader(participant, DDS_BUILTIN_TOPIC_DCPSSUBSCRIPTION, qos, NULL));
        dds_delete_qos(qos);
        dds_reset_listener(listener);
        dds_lset_data_on_readers(listener, durability_detail_ignore);
        const size_t count = DURABILITY_CAST(size_t, dds_get_children(participant, NULL, 0));
        dds_entity_t* const children =
            DURABILITY_CAST(dds_entity_t*, calloc(count, sizeof *children));
        if (children) dds_get_children(participant, children, count);
        for (size_t i = 0; children && i < count; ++i) {
            if (durability_detail_is_builtin(children[i])) dds_set_listener(children[i], listener);
        }
        free(children);
    }
    dds_delete_listener(listener);
}

// A reader of DCPSSubscription that calls none of the application's listeners.
static inline dds_entity_t durability_detail_watch(dds_entity_t endpoint,
                                                   dds_durability_kind_t durability) {
    const dds_entity_t participant = dds_get_participant(endpoint);
    durability_detail_mute_subscriber(participant);
    dds_listener_t* const listener = dds_create_listener(NULL);
    dds_lset_data_available(listener, durability_detail_ignore);
    dds_lset_subscription_matched(listener, durability_detail_ignore_match);
    dds_lset_liveliness_changed(listener, durability_detail_ignore_liveliness);
    dds_qos_t* const qos = dds_create_qos();
    dds_qset_history(qos, DDS_HISTORY_KEEP_ALL, 0);
    dds_qset_durability(qos, durability);
    const dds_entity_t reader =
        dds_create_reader(participant, DDS_BUILTIN_TOPIC_DCPSSUBSCRIPTION, qos, listener);
    dds_delete_qos(qos);
    dds_delete_listener(listener);
    return reader;
}

static inline bool durability_detail_is_durable(const dds_qos_t* qos) {
    dds_reliability_kind_t reliability = DDS_RELIABILITY_BEST_EFFORT;
    dds_durability_kind_t kind = DDS_DURABILITY_VOLATILE;
    dds_qget_reliability(qos, &reliability, NULL);
    dds_qget_durability(qos, &kind);
    return reliability == DDS_RELIABILITY_RELIABLE && kind != DDS_DURABILITY_VOLATILE;
}

// See durability_detail_put_question(). 0 for a failure.
static inline uint64_t durability_detail_ask(dds_entity_t endpoint,
                                             const char* mark,
                                             unsigned step,
                                             const durability_detail_report* report) {
    dds_qos_t* const qos = dds_create_qos();
    void* data = NULL;
    size_t size = 0;
    if (dds_get_qos(endpoint, qos) == 0) dds_qget_userdata(qos, &data, &size);
    char* const text =
        DURABILITY_CAST(char*, dds_realloc(data, size + DURABILITY_DETAIL_QUESTION_SIZE));
    const uint64_t question = durability_detail_put_question(text, &size, mark, step, report);
    dds_reset_qos(qos);
    dds_qset_userdata(qos, text, size);
    const bool is_asked = dds_set_qos(endpoint, qos) == 0;
    dds_free(text);
    dds_delete_qos(qos);
    return is_asked ? question : 0;
}

// DDS_RETCODE_BAD_PARAMETER: the writer is BEST_EFFORT or VOLATILE. The waits repeat any error.
// With the C++ binding, pass writer->get_ddsc_entity(). Empty USER_DATA gets
// DURABILITY_WRITER_MARK, and the header's questions follow that mark.
static inline dds_return_t durability_service_init(durability_service* service,
                                                   dds_entity_t writer) {
    memset(service, 0, sizeof *service);
    service->writer = writer;
    service->discovery = DDS_RETCODE_BAD_PARAMETER;
    dds_qos_t* const qos = dds_create_qos();
    if (dds_get_guid(writer, &service->guid) == 0 && dds_get_qos(writer, qos) == 0 &&
        durability_detail_is_durable(qos)) {
        void* data = NULL;
        size_t size = 0;
        dds_qget_userdata(qos, &data, &size);
        service->may_ask = durability_detail_may_ask(data, size);
        dds_free(data);
        dds_ownership_kind_t ownership = DDS_OWNERSHIP_SHARED;
        dds_qget_ownership(qos, &ownership);
        service->is_exclusive = ownership == DDS_OWNERSHIP_EXCLUSIVE;
        if (service->may_ask) durability_detail_ask(writer, DURABILITY_WRITER_MARK, 0, NULL);
        service->discovery = durability_detail_watch(writer, DDS_DURABILITY_TRANSIENT_LOCAL);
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

// A daemon that has matched the writer late counts only if it has fetched the earlier samples.
static inline void durability_detail_note_answer(const durability_service* service,
                                                 const dds_builtintopic_endpoint_t* reader,
                                                 dds_instance_handle_t daemon,
                                                 durability_detail_answers* answers) {
    for (size_t i = 0; i < answers->count; ++i) {
        if (answers->daemons[i] == daemon) return;
    }
    void* data = NULL;
    size_t size = 0;
    dds_qget_userdata(reader->qos, &data, &size);
    bool is_late = true;
    for (size_t i = 0; i < service->count; ++i)
        is_late = is_late && !durability_detail_is_from(data, size, service->reader_guids[i].v);
    const durability_detail_answer answer =
        durability_detail_answer_in(data, size, service->guid.v, answers->question);
    dds_free(data);
    if (answer < (is_late ? DURABILITY_DETAIL_COMPLETE : DURABILITY_DETAIL_PARTIAL) ||
        (is_late ? answers->late : answers->count - answers->late) == DURABILITY_DETAIL_READERS)
        return;
    answers->daemons[answers->count++] = daemon;
    if (is_late) ++answers->late;
}

// Forgets the readers that have gone or stopped storing, even if they are back. The list of matches
// cannot tell that, because a reader may return under its old handle. `answers` may be null.
static inline dds_return_t durability_detail_review(durability_service* service,
                                                    durability_detail_answers* answers) {
    if (service->discovery < 0) return service->discovery;
    for (;;) {
        void* sample = NULL;
        dds_sample_info_t info;
        const dds_return_t taken = dds_take(service->discovery, &sample, &info, 1, 1);
        if (taken <= 0) return taken;
        const dds_builtintopic_endpoint_t* const reader =
            DURABILITY_CAST(dds_builtintopic_endpoint_t*, sample);
        const bool has_stayed = info.valid_data && info.instance_state == DDS_IST_ALIVE &&
                                info.view_state == DDS_VST_OLD;
        for (size_t i = 0; i < service->count; ++i) {
            if (service->readers[i] != info.instance_handle ||
                (has_stayed && durability_detail_stores(service, reader)))
                continue;
            service->readers[i] = service->readers[--service->count];
            service->reader_guids[i] = service->reader_guids[service->count];
        }
        durability_detail_report* const report = &service->report;
        for (size_t i = 0; i < report->count && !has_stayed; ++i) {
            if (memcmp(report->readers[i], reader->key.v, 16) == 0)
                memmove(report->readers[i], report->readers[--report->count], 16);
        }
        if (answers && info.valid_data)
            durability_detail_note_answer(service, reader, info.instance_handle, answers);
        dds_return_loan(service->discovery, &sample, taken);
    }
}

static inline void durability_detail_add_reader(durability_service* service,
                                                dds_instance_handle_t handle,
                                                const dds_builtintopic_endpoint_t* reader) {
    durability_detail_report* const report = &service->report;
    if (!durability_detail_stores(service, reader)) {
        if (service->may_ask && (!service->has_waited || service->is_exclusive) &&
            report->count < DURABILITY_DETAIL_REPORTED && durability_detail_is_durable(reader->qos))
            memcpy(report->readers[report->count++], reader->key.v, 16);
        return;
    }
    for (size_t i = 0; i < service->count; ++i) {
        if (memcmp(service->reader_guids[i].v, reader->key.v, 12) == 0) return;
    }
    service->readers[service->count] = handle;
    service->reader_guids[service->count++] = reader->key;
}

static inline dds_return_t durability_detail_find_readers(durability_service* service) {
    service->count = service->report.count = 0;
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
        durability_detail_add_reader(service, handles[i], reader);
        dds_builtintopic_free_endpoint(reader);
    }
    free(handles);
    service->report.from = dds_time();
    return DDS_RETCODE_OK;
}

// Only an EXCLUSIVE writer itself can replace a standby's value at a reader. The daemons answer
// that reader when they know that the next samples reach it.
static inline void durability_detail_report_matches(durability_service* service) {
    durability_detail_report* const report = &service->report;
    const uint64_t matches = durability_hash(0, report->readers, 16 * report->count);
    report->until = 0;
    if (service->is_exclusive && report->count > 0 && matches != service->reported_matches)
        durability_detail_ask(service->writer, DURABILITY_WRITER_MARK, 1, report);
    service->reported_matches = matches;
    if (service->has_waited) report->count = 0;
}

// Call it before writing. DDS_RETCODE_TIMEOUT: no daemon stores this writer's samples.
static inline dds_return_t durability_wait_for_service(durability_service* service,
                                                       dds_duration_t timeout) {
    const ddsrt_mtime_t start = ddsrt_time_monotonic();
    for (;;) {
        dds_return_t result = durability_detail_review(service, NULL);
        if (result == DDS_RETCODE_OK) result = durability_detail_find_readers(service);
        if (result == DDS_RETCODE_OK) result = durability_detail_review(service, NULL);
        if (result < 0) return result;
        if (service->count > 0) {
            durability_detail_report_matches(service);
            return DDS_RETCODE_OK;
        }
        if (ddsrt_time_monotonic().v - start.v >= timeout) return DDS_RETCODE_TIMEOUT;
        dds_sleepfor(DDS_MSECS(5));
    }
}

// One step of the wait for all readers. Each call of Cyclone DDS waits for the latest sample, so
// without answers the steps grow, to get ahead of another thread that writes.
static inline dds_return_t durability_detail_await_readers(const durability_service* service,
                                                           bool is_acknowledged,
                                                           dds_duration_t spent,
                                                           dds_duration_t timeout) {
    if (is_acknowledged) {
        dds_sleepfor(DDS_MSECS(2));  // for the answer of a further daemon
        return DDS_RETCODE_OK;
    }
    dds_duration_t step = DDS_MSECS(1) + spent / 16;
    if (step > timeout - spent) step = timeout > spent ? timeout - spent : 0;
    return dds_wait_for_acks(service->writer, step);
}

// Spares the readers that have acknowledged everything a resend. The writer may be deleted next,
// which would withdraw a report that is still on its way.
static inline void durability_detail_report_delivery(durability_service* service) {
    durability_detail_answers answers;
    memset(&answers, 0, sizeof answers);
    answers.question =
        durability_detail_ask(service->writer, DURABILITY_WRITER_MARK, 1, &service->report);
    for (int waits = 0; waits < DURABILITY_DETAIL_GRACE_MS && answers.count == 0; ++waits) {
        dds_sleepfor(DDS_MSECS(1));
        durability_detail_review(service, &answers);
    }
}

// How long a writer waits for all of its readers before it asks the daemons.
static inline dds_duration_t durability_detail_grace(const durability_detail_report* report,
                                                     dds_duration_t timeout) {
    const dds_duration_t grace = DDS_MSECS(report->count > 0 ? DURABILITY_DETAIL_FIRST_GRACE_MS
                                                             : DURABILITY_DETAIL_GRACE_MS);
    return grace < timeout / 2 ? grace : timeout / 2;
}

// As durability_wait_until_stored(), until so many daemons have the samples.
static inline dds_return_t durability_wait_until_stored_by(durability_service* service,
                                                           size_t daemons,
                                                           dds_duration_t timeout) {
    if (service->discovery < 0) return service->discovery;
    const ddsrt_mtime_t start = ddsrt_time_monotonic();
    durability_detail_report* const report = &service->report;
    const dds_duration_t grace = durability_detail_grace(report, timeout);
    durability_detail_answers answers;
    memset(&answers, 0, sizeof answers);
    report->until = dds_time();
    dds_write_flush(service->writer);
    bool is_acknowledged = false;  // by all readers
    for (dds_duration_t spent = 0;;) {
        const dds_return_t waited =
            durability_detail_await_readers(service, is_acknowledged, spent, timeout);
        is_acknowledged = waited == DDS_RETCODE_OK;
        // Afterwards, because that wait also succeeds when the reader is gone.
        const dds_return_t reviewed = durability_detail_review(service, &answers);
        if (reviewed < 0) return reviewed;
        if (!is_acknowledged && waited != DDS_RETCODE_TIMEOUT) return waited;
        if (service->count == 0) return DDS_RETCODE_PRECONDITION_NOT_MET;
        const size_t present = is_acknowledged ? service->count : answers.count - answers.late;
        if (present + answers.late > 0 && present + answers.late >= daemons) break;
        spent = ddsrt_time_monotonic().v - start.v;
        if (spent >= timeout) return DDS_RETCODE_TIMEOUT;
        if (service->may_ask && answers.question == 0 && (is_acknowledged || spent >= grace))
            answers.question =
                durability_detail_ask(service->writer, DURABILITY_WRITER_MARK, 1, NULL);
    }
    if (is_acknowledged && report->count > 0) durability_detail_report_delivery(service);
    service->has_waited = true;
    report->count = 0;
    return DDS_RETCODE_OK;
}

// DDS_RETCODE_OK: all that was written since the last durability_wait_for_service() is stored.
// DDS_RETCODE_TIMEOUT: not known yet; the call may be repeated.
// DDS_RETCODE_PRECONDITION_NOT_MET: the daemon went away or rejected a sample. Wait for the service
// and write again.
static inline dds_return_t durability_wait_until_stored(durability_service* service,
                                                        dds_duration_t timeout) {
    return durability_wait_until_stored_by(service, 1, timeout);
}

// The best answer among the announcements that have arrived since the last call.
static inline durability_detail_answer durability_detail_take_answer(dds_entity_t discovery,
                                                                     const dds_guid_t* guid,
                                                                     uint64_t question) {
    durability_detail_answer best = DURABILITY_DETAIL_NO_ANSWER;
    dds_sample_info_t info;
    for (void* sample = NULL; dds_take(discovery, &sample, &info, 1, 1) == 1; sample = NULL) {
        void* data = NULL;
        size_t size = 0;
        if (info.valid_data)
            dds_qget_userdata(
                DURABILITY_CAST(dds_builtintopic_endpoint_t*, sample)->qos, &data, &size);
        const durability_detail_answer answer =
            durability_detail_answer_in(data, size, guid->v, question);
        if (answer > best) best = answer;
        dds_free(data);
        dds_return_loan(discovery, &sample, 1);
    }
    return best;
}

// Cyclone DDS receives nothing behind a rejected sample until the reader has room, and meanwhile
// dds_delete() blocks.
static inline bool durability_detail_has_rejected(dds_entity_t reader) {
    dds_sample_rejected_status_t status;
    return dds_get_sample_rejected_status(reader, &status) == 0 && status.total_count > 0;
}

// Adds DURABILITY_READER_MARK and a question to the USER_DATA of the reader, which needs a filter.
// DDS_RETCODE_OK: the reader has all that was stored at the call, which may be nothing.
// DDS_RETCODE_TIMEOUT: not known; another call asks again.
// DDS_RETCODE_PRECONDITION_NOT_MET: the daemon cannot serve this reader.
// DDS_RETCODE_OUT_OF_RESOURCES: the reader's RESOURCE_LIMITS have rejected a sample.
// DDS_RETCODE_BAD_PARAMETER: the reader is BEST_EFFORT or VOLATILE.
static inline dds_return_t durability_wait_for_history(dds_entity_t reader,
                                                       dds_duration_t timeout) {
    const ddsrt_mtime_t start = ddsrt_time_monotonic();
    dds_guid_t guid;
    dds_qos_t* const qos = dds_create_qos();
    const bool is_usable = dds_get_subscriber(reader) > 0 && dds_get_guid(reader, &guid) == 0 &&
                           dds_get_qos(reader, qos) == 0 && durability_detail_is_durable(qos);
    dds_delete_qos(qos);
    if (!is_usable) return DDS_RETCODE_BAD_PARAMETER;
    // VOLATILE, because a copy of every known reader would make many waits quadratic.
    const dds_entity_t discovery = durability_detail_watch(reader, DDS_DURABILITY_VOLATILE);
    if (discovery < 0) return discovery;
    const uint64_t question = durability_detail_ask(reader, DURABILITY_READER_MARK, 1, NULL);
    if (question == 0) {
        dds_delete(discovery);
        return DDS_RETCODE_BAD_PARAMETER;
    }
    durability_detail_answer answer = DURABILITY_DETAIL_NO_ANSWER;
    for (bool is_last = false; answer == DURABILITY_DETAIL_NO_ANSWER && !is_last;) {
        dds_sleepfor(DDS_MSECS(2));
        is_last = ddsrt_time_monotonic().v - start.v >= timeout;
        answer = durability_detail_take_answer(discovery, &guid, question);
    }
    if (answer == DURABILITY_DETAIL_NO_ANSWER && durability_detail_has_rejected(reader))
        return DDS_RETCODE_OUT_OF_RESOURCES;  // `discovery` has to stay
    dds_delete(discovery);
    if (answer == DURABILITY_DETAIL_NO_ANSWER) return DDS_RETCODE_TIMEOUT;
    return answer == DURABILITY_DETAIL_COMPLETE ? DDS_RETCODE_OK : DDS_RETCODE_PRECONDITION_NOT_MET;
}

// Whether a reader at or below `entity` is matched with that writer, and it is not a daemon's.
static inline bool durability_detail_is_application(dds_entity_t entity,
                                                    dds_instance_handle_t writer) {
    dds_builtintopic_endpoint_t* const data = dds_get_matched_publication_data(entity, writer);
    if (data) {
        const bool is_daemon = durability_detail_is_daemon(data->key.v);
        dds_builtintopic_free_endpoint(data);
        return !is_daemon;
    }
    const dds_return_t expected = dds_get_children(entity, NULL, 0);
    if (expected <= 0) return false;
    const size_t count = DURABILITY_CAST(size_t, expected);
    dds_entity_t* const children = DURABILITY_CAST(dds_entity_t*, calloc(count, sizeof *children));
    if (children) dds_get_children(entity, children, count);
    bool is_found = false;
    for (size_t i = 0; children && i < count && !is_found; ++i)
        is_found = durability_detail_is_application(children[i], writer);
    free(children);
    return is_found;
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
    const durability_detail_origin origin = {
        durability_detail_needs_sender(filter, &sample) &&
            durability_detail_is_application(DDS_CYCLONEDDS_HANDLE, info->publication_handle),
        dds_time()};
    return durability_detail_judge(filter, &sample, origin);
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
