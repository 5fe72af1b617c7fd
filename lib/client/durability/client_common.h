// What cyclonedds.h and fastdds.hpp share: the mark of the daemon's readers, and the duplicate
// filter. C99 and C++11, without any DDS header. See durabilityd-client(7).
#ifndef DURABILITY_CLIENT_COMMON_H
#define DURABILITY_CLIENT_COMMON_H

#include <stdbool.h>
#include <stdint.h>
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

static inline bool durability_detail_contains(const void* data, size_t size, const char* text) {
    const size_t length = strlen(text);
    for (size_t at = 0; at + length <= size; ++at) {
        if (memcmp(DURABILITY_CAST(const char*, data) + at, text, length) == 0) return true;
    }
    return false;
}

// Whether a reader with this USER_DATA stores the samples of the writer with this GUID.
static inline bool durability_reader_stores(const void* user_data,
                                            size_t size,
                                            const uint8_t writer[16]) {
    char hex[33] = {0};
    for (size_t i = 0; i < 32; ++i)
        hex[i] = "0123456789abcdef"[i % 2 == 0 ? writer[i / 2] / 16 : writer[i / 2] % 16];
    return durability_detail_contains(user_data, size, "durabilityd=stores;") &&
           !durability_detail_contains(user_data, size, hex);
}

// A table applies all but DURABILITY_DUPLICATE. A log appends what durability_is_first() accepts.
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

// What the application has been given of one instance. A value is named by its sample's hash.
typedef struct durability_detail_instance {
    int64_t newest_time, dispose_time;
    uint64_t newest, last;
    uint64_t sender, overwritten;  // the last sender, and the last value before that sender's
    bool is_disposed;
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

// Call it once for each sample, also those without data, in the order in which they are taken.
static inline durability_verdict durability_filter_judge(durability_filter* filter,
                                                         const durability_sample* sample) {
    if (filter->capacity == 0) return DURABILITY_NEW;
    const uint64_t instance = durability_detail_mix(0, sample->instance);
    uint64_t id = durability_detail_mix(instance, sample->has_data);
    id = durability_detail_mix(id, DURABILITY_CAST(uint64_t, sample->time));
    id = durability_detail_mix(id, sample->tag);
    const uint64_t hash[2] = {id, instance};

    durability_detail_instance known = {0, 0, 0, 0, 0, 0, false};
    const durability_detail_slot* const latest = durability_detail_find(filter, 1, hash[1], false);
    if (latest) known = latest->instance;
    const bool is_identified = sample->time > 0 || sample->tag != 0;
    const bool is_seen = is_identified && durability_detail_find(filter, 0, id, false);
    if (is_seen && !durability_detail_restores(&known, sample, id)) return DURABILITY_DUPLICATE;
    const bool is_older =
        sample->time > 0 && (sample->time < known.newest_time || sample->time < known.dispose_time);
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

#endif
