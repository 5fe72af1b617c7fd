// Shows that a slow disk still works. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>

namespace durability::store {

struct DiskMeter {
    std::atomic<std::uint64_t> transferred{0};  // bytes read or written, perhaps only in the cache
    std::atomic<std::uint64_t> synced{0};       // bytes of large syncs that have reached the disk
};

}  // namespace durability::store
