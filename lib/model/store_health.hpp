// What the status says about a store's disk, and about its damaged versions.
#pragma once

#include <cstdint>
#include <string>

namespace durability {

// All in bytes.
struct DiskSpace {
    std::uint64_t free{0};        // on the file system of the store, with the reserve
    std::uint64_t reserve{0};     // limits.reserve_disk
    std::uint64_t quota_left{0};  // of limits.total_bytes_disk, after samples and pins
    friend bool operator==(const DiskSpace&, const DiskSpace&) = default;
};

struct DamagedVersion {
    std::string topic;  // empty: no readable file names it
    std::uint64_t number{0};
    std::string file{};
    bool is_pinned{false};
    bool is_corrupt{false};  // false: the file could not be read, and may be intact
    friend bool operator==(const DamagedVersion&, const DamagedVersion&) = default;
};

}  // namespace durability
