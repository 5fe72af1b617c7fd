// What cyclonedds.h and fastdds.hpp share: the texts that are exchanged with the daemon, and the
// duplicate filter. C99 and C++11, without any DDS header. See durabilityd-client(7).
#ifndef DURABILITY_CLIENT_COMMON_H
#define DURABILITY_CLIENT_COMMON_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#ifdef __cplusplus
#define DURABILITY_CAST(type, value) static_cast<type>(value)
#else
#define DURABILITY_CAST(type, value) ((type)(value))
#endif

// In a writer's USER_DATA: it may exit before it has discovered its readers.
#define DURABILITY_WRITER_MARK "durabilityd=relies;"
// In a reader's USER_DATA: the program takes values only from DURABILITY_NEW samples.
#define DURABILITY_READER_MARK "durabilityd=orders;"

// The text behind the first `text` in the data, or null.
static inline const char* durability_detail_behind(const void* data,
                                                   size_t size,
                                                   const char* text) {
    const char* const begin = DURABILITY_CAST(const char*, data);
    const size_t length = strlen(text);
    for (size_t at = 0; at + length <= size; ++at) {
        if (memcmp(begin + at, text, length) == 0) return begin + at + length;
    }
    return NULL;
}

static inline bool durability_detail_contains(const void* data, size_t size, const char* text) {
    return durability_detail_behind(data, size, text) != NULL;
}

static inline void durability_detail_hex(const uint8_t guid[16], char hex[33]) {
    for (size_t i = 0; i < 32; ++i)
        hex[i] = "0123456789abcdef"[i % 2 == 0 ? guid[i / 2] / 16 : guid[i / 2] % 16];
    hex[32] = 0;
}

// Whether a reader with this USER_DATA stores the samples of the writer with this GUID.
static inline bool durability_reader_stores(const void* user_data,
                                            size_t size,
                                            const uint8_t writer[16]) {
    char hex[33];
    durability_detail_hex(writer, hex);
    return durability_detail_contains(user_data, size, "durabilityd=stores;") &&
           !durability_detail_contains(user_data, size, hex);
}

enum {
    // A question costs each node a discovery packet, so a writer first waits this long for all of
    // its readers. The first wait is longer, because its readers may only just have matched.
    DURABILITY_DETAIL_FIRST_GRACE_MS = 250,
    DURABILITY_DETAIL_GRACE_MS = 20,
    DURABILITY_DETAIL_REPORTED = 16,  // readers
    DURABILITY_DETAIL_QUESTION_SIZE = 192 + 33 * DURABILITY_DETAIL_REPORTED
};

// The readers that have acknowledged all that a writer wrote from `from` to `until`, in
// nanoseconds.
typedef struct durability_detail_report {
    int64_t from, until;
    size_t count;
    uint8_t readers[DURABILITY_DETAIL_REPORTED][16];
    bool is_acknowledged;  // all that was written, by every matched reader
} durability_detail_report;

static inline unsigned long long durability_detail_number(const char** at, const char* end) {
    unsigned long long number = 0;
    for (; *at != end && **at >= '0' && **at <= '9'; ++*at)
        number = 10 * number + DURABILITY_CAST(unsigned, **at - '0');
    return number;
}

// Replaces the question at the end of an endpoint's USER_DATA, and adds `mark` if that is missing.
// `text` has room for DURABILITY_DETAIL_QUESTION_SIZE more bytes. Returns the question's number,
// which is the last one's plus `step`. `report` may be null.
static inline uint64_t durability_detail_put_question(char* text,
                                                      size_t* size,
                                                      const char* mark,
                                                      unsigned step,
                                                      const durability_detail_report* report) {
    const char* const key = "durabilityd.ask=";
    const char* last = durability_detail_behind(text, *size, key);
    char* end = text + (last ? DURABILITY_CAST(size_t, last - text) - strlen(key) : *size);
    const unsigned long long number =
        step + (last ? durability_detail_number(&last, text + *size) : 0);
    const bool has_mark =
        durability_detail_contains(text, DURABILITY_CAST(size_t, end - text), mark);
    end += snprintf(end, 80, "%s%s%llu;", has_mark ? "" : mark, key, number);
    if (report && report->is_acknowledged) end += snprintf(end, 32, "durabilityd.acknowledged=1;");
    if (report && report->count > 0) {
        end += snprintf(end,
                        72,
                        "durabilityd.delivered=%lld,%lld",
                        DURABILITY_CAST(long long, report->from),
                        DURABILITY_CAST(long long, report->until));
        for (size_t i = 0; i < report->count; ++i, end += 32) {
            *end++ = ',';
            durability_detail_hex(report->readers[i], end);
        }
        *end++ = ';';
    }
    *size = DURABILITY_CAST(size_t, end - text);
    return number;
}

// Whether the header may use a writer's USER_DATA, which the application may need for itself.
static inline bool durability_detail_may_ask(const void* user_data, size_t size) {
    return size == 0 || durability_detail_contains(user_data, size, DURABILITY_WRITER_MARK);
}

typedef enum durability_detail_answer {
    DURABILITY_DETAIL_NO_ANSWER = 0,
    DURABILITY_DETAIL_UNABLE,
    DURABILITY_DETAIL_PARTIAL,  // the daemon has what was written since it matched the writer
    DURABILITY_DETAIL_COMPLETE
} durability_detail_answer;

// Whether this USER_DATA has the answers of the daemon whose reader has that GUID.
static inline bool durability_detail_is_from(const void* user_data,
                                             size_t size,
                                             const uint8_t reader[16]) {
    char text[53] = "durabilityd.answers=";
    durability_detail_hex(reader, text + 20);
    text[44] = 0;  // behind the GUID's prefix
    return durability_detail_contains(user_data, size, text);
}

// What this USER_DATA answers to the endpoint's question, or to a later one.
static inline durability_detail_answer durability_detail_answer_in(const void* user_data,
                                                                   size_t size,
                                                                   const uint8_t endpoint[16],
                                                                   uint64_t question) {
    if (question == 0 || !durability_detail_contains(user_data, size, "durabilityd.answers="))
        return DURABILITY_DETAIL_NO_ANSWER;
    char key[34] = {0};
    durability_detail_hex(endpoint, key);
    key[32] = '=';
    const char* const end = DURABILITY_CAST(const char*, user_data) + size;
    const char* at = durability_detail_behind(user_data, size, key);
    if (!at || durability_detail_number(&at, end) < question) return DURABILITY_DETAIL_NO_ANSWER;
    const size_t length = end - at < 10 ? DURABILITY_CAST(size_t, end - at) : 10;
    if (durability_detail_contains(at, length, ",complete;")) return DURABILITY_DETAIL_COMPLETE;
    return durability_detail_contains(at, length, ",partial;") ? DURABILITY_DETAIL_PARTIAL
                                                               : DURABILITY_DETAIL_UNABLE;
}

// A table takes its values from DURABILITY_NEW. A log appends what durability_is_first() accepts.
typedef enum durability_verdict {
    DURABILITY_DUPLICATE = 0,  // seen before: drop it
    DURABILITY_NEW,            // not seen before
    DURABILITY_OLDER,          // not seen before, but its instance has had a later timestamp
    DURABILITY_RESTORE         // seen before, but it corrects the instance's value or state
} durability_verdict;

static inline bool durability_is_first(durability_verdict verdict) {
    return verdict == DURABILITY_NEW || verdict == DURABILITY_OLDER;
}

typedef struct durability_sample {
    uint64_t instance;  // the key, or its durability_hash()
    int64_t time;       // source timestamp in nanoseconds; 0 or less: none
    uint64_t tag;       // tells samples of one instance and time apart
    uint64_t sender;    // the writer that delivered it, which may be the daemon's
    bool has_data;
    bool is_disposed;  // the instance's state when the sample was taken
} durability_sample;

// What a vendor's header knows beside the sample.
typedef struct durability_detail_origin {
    bool is_application;  // the sender is known not to be a daemon's writer
    int64_t now;          // the reader's clock in nanoseconds; 0: not known
} durability_detail_origin;

// The GUIDs of a daemon begin with its vendor id.
static inline bool durability_detail_is_daemon(const uint8_t guid[16]) {
    return guid[0] == 0x01 && guid[1] == 0x7f;
}

// What the application has been given of one instance. A value is named by its sample's hash.
typedef struct durability_detail_instance {
    int64_t newest_time, dispose_time;
    uint64_t newest, last;
    uint64_t sender, overwritten;  // the last sender, and the last value before that sender's
    bool is_disposed;
    bool is_sender_current;  // the last sender's last sample was not an older one
} durability_detail_instance;

// The samples that passed form a ring, with two chained hash indexes: 0 by sample, 1 by instance.
// A link is a sample's serial number, so a link to a reused slot just ends its chain.
typedef struct durability_detail_slot {
    uint64_t bucket[2], next[2], hash[2];
    durability_detail_instance instance;
} durability_detail_slot;

// For one reader. Not thread-safe.
typedef struct durability_filter {
    durability_detail_slot* slots;
    uint64_t capacity, count;
} durability_filter;

// Remembers the last `capacity` samples that pass, in 104 bytes each, and never allocates again.
// False: `capacity` is 0 or too large, and every sample will pass.
static inline bool durability_filter_init(durability_filter* filter, size_t capacity) {
    void* const memory = calloc(capacity, sizeof(durability_detail_slot));
    filter->slots = DURABILITY_CAST(durability_detail_slot*, memory);
    filter->capacity = memory ? capacity : 0;
    filter->count = 0;
    return filter->capacity > 0;
}

static inline void durability_filter_fini(durability_filter* filter) {
    free(filter->slots);
    memset(filter, 0, sizeof *filter);
}

static inline uint64_t durability_detail_mix(uint64_t hash, uint64_t value) {
    hash ^= value;
    for (int round = 0; round < 2; ++round) {
        hash = (hash + 1) * UINT64_C(0x9e3779b97f4a7c15);
        hash ^= hash >> 32;
    }
    return hash;
}

// `seed` is 0, or the hash of the fields before this one.
static inline uint64_t durability_hash(uint64_t seed, const void* data, size_t size) {
    uint64_t hash = durability_detail_mix(seed, size);
    for (size_t i = 0; i < size; ++i)
        hash = durability_detail_mix(hash, DURABILITY_CAST(const uint8_t*, data)[i]);
    return hash;
}

// The slot with this hash, or null.
static inline durability_detail_slot* durability_detail_find(durability_filter* filter,
                                                             int index,
                                                             uint64_t hash,
                                                             bool unlinks) {
    uint64_t* link = &filter->slots[hash % filter->capacity].bucket[index];
    while (*link != 0 && filter->count - *link < filter->capacity) {
        durability_detail_slot* const slot = &filter->slots[*link % filter->capacity];
        if (slot->hash[index] == hash) {
            if (unlinks) *link = slot->next[index];
            return slot;
        }
        link = &slot->next[index];
    }
    return NULL;
}

// Whether a sample that was seen before has to pass again.
static inline bool durability_detail_restores(const durability_detail_instance* known,
                                              const durability_sample* sample,
                                              uint64_t id) {
    // Cyclone DDS reports a dispose only once, and on any sample that happens to be unread.
    if (sample->is_disposed && !known->is_disposed) return true;
    if (!sample->has_data) return false;
    if (id == known->last && sample->is_disposed == known->is_disposed) return false;
    // The daemon repeats a value that it has overwritten with an older one, whatever clocks say.
    if (id == known->overwritten && sample->sender == known->sender) return true;
    // A dispose that the reader infers from a lost writer has the timestamp of the last value.
    return id == known->newest && (id != known->last || sample->time >= known->dispose_time);
}

static inline int64_t durability_detail_latest(const durability_detail_instance* known) {
    return known->newest_time > known->dispose_time ? known->newest_time : known->dispose_time;
}

// Whether only the sender's own order can show that the sample is the newest of its instance.
static inline bool durability_detail_steps_back(const durability_detail_instance* known,
                                                const durability_sample* sample) {
    return sample->time < durability_detail_latest(known) && sample->sender == known->sender &&
           known->is_sender_current;
}

// Whether a clock was set back, so that the sample is the newest despite its timestamp. A writer
// delivers its own samples in order, and nothing that was written just now precedes the future.
static inline bool durability_detail_follows_step(const durability_detail_instance* known,
                                                  const durability_sample* sample,
                                                  durability_detail_origin origin) {
    const int64_t tolerance = INT64_C(100000000), recent = INT64_C(60000000000);
    if (sample->time <= 0 || (!sample->has_data && !sample->is_disposed)) return false;
    if (origin.is_application && durability_detail_steps_back(known, sample)) return true;
    return origin.now > 0 && durability_detail_latest(known) > origin.now + tolerance &&
           sample->time <= origin.now + tolerance && sample->time > origin.now - recent;
}

// For the vendors' headers, for which it is expensive to find out who the sender is.
static inline bool durability_detail_needs_sender(durability_filter* filter,
                                                  const durability_sample* sample) {
    if (filter->capacity == 0) return false;
    const durability_detail_slot* const latest =
        durability_detail_find(filter, 1, durability_detail_mix(0, sample->instance), false);
    return latest && durability_detail_steps_back(&latest->instance, sample);
}

static inline void durability_detail_apply(durability_detail_instance* known,
                                           const durability_sample* sample,
                                           uint64_t id,
                                           bool is_seen) {
    if (!sample->has_data && !sample->is_disposed) return;
    if (sample->sender != known->sender) known->overwritten = known->last;
    known->sender = sample->sender;
    known->is_disposed = sample->is_disposed;
    if (!sample->has_data) {
        if (sample->time > known->dispose_time) known->dispose_time = sample->time;
        return;
    }
    known->last = id;
    if (is_seen || sample->time < known->newest_time) return;
    known->newest = id;
    known->newest_time = sample->time;
}

static inline durability_verdict durability_detail_judge(durability_filter* filter,
                                                         const durability_sample* sample,
                                                         durability_detail_origin origin) {
    if (filter->capacity == 0) return DURABILITY_NEW;
    const uint64_t instance = durability_detail_mix(0, sample->instance);
    uint64_t id = durability_detail_mix(instance, sample->has_data);
    id = durability_detail_mix(id, DURABILITY_CAST(uint64_t, sample->time));
    id = durability_detail_mix(id, sample->tag);
    const uint64_t hash[2] = {id, instance};

    durability_detail_instance known = {0, 0, 0, 0, 0, 0, false, false};
    const durability_detail_slot* const latest = durability_detail_find(filter, 1, hash[1], false);
    if (latest) known = latest->instance;
    const bool is_identified = sample->time > 0 || sample->tag != 0;
    const bool is_seen = is_identified && durability_detail_find(filter, 0, id, false);
    if (is_seen && !durability_detail_restores(&known, sample, id)) return DURABILITY_DUPLICATE;
    if (!is_seen && durability_detail_follows_step(&known, sample, origin)) {
        known.newest_time = sample->time;
        known.dispose_time = 0;
    }
    const bool is_older = sample->time > 0 && sample->time < durability_detail_latest(&known);
    if (sample->has_data || sample->is_disposed) known.is_sender_current = !is_older;
    durability_detail_apply(&known, sample, id, is_seen);

    durability_detail_slot* const slot = &filter->slots[++filter->count % filter->capacity];
    slot->instance = known;
    for (int index = 0; index < 2; ++index) {
        durability_detail_find(filter, index, hash[index], true);
        uint64_t* const bucket = &filter->slots[hash[index] % filter->capacity].bucket[index];
        slot->hash[index] = hash[index];
        slot->next[index] = *bucket;
        *bucket = filter->count;
    }
    if (is_seen) return DURABILITY_RESTORE;
    return is_older ? DURABILITY_OLDER : DURABILITY_NEW;
}

// Call it once for each sample, also those without data, in the order in which they are taken.
static inline durability_verdict durability_filter_judge(durability_filter* filter,
                                                         const durability_sample* sample) {
    const durability_detail_origin unknown = {false, 0};
    return durability_detail_judge(filter, sample, unknown);
}

#endif
