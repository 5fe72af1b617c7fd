// The options of a store.
#pragma once

#include "base/md5.hpp"
#include "durability/config.hpp"
#include "model/storage_media.hpp"
#include "store/api/key_finder.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace durability::store {

// The greatest that limits.sample_size can be.
inline constexpr std::uint64_t largest_sample = 1ULL << 30U;

// A last value of this size gets a segment of its own, which a version can take over.
inline constexpr std::uint64_t large_value = 4ULL << 20U;
// See StoreOptions::index_floor. A slow card reads this much in under 0.1 s.
inline constexpr std::uint64_t usual_index_floor = 1ULL << 20U;

using Digest = std::array<std::uint8_t, 16>;

struct StoreOptions {
    // The domain's own folders; made when missing (their parents too). They must differ.
    std::string disk_directory;
    std::string memory_directory;
    SyncPolicy sync{SyncPolicy::commit};
    Limits limits;  // sample_size, total_*, retired_writers, open_files are the store's
    // A log is continued in a new file beyond this size; at most 16 GiB.
    std::uint64_t segment_bytes{64ULL << 20U};
    // A log is rewritten when its dead bytes exceed this and outweigh its live ones.
    std::uint64_t compaction_floor{1ULL << 20U};
    // A segment on disk gets an index, or a longer one, for this many new bytes. 0: no index is
    // read or written.
    std::uint64_t index_floor{0};
    // So many logs that wait for the disk together are not synced one by one (recent_file.hpp).
    std::size_t logs_to_back_up{4};
    // open() reads metadata only; do_slice() reads the groups, log by log, those first for which an
    // OpenGroup waits. Topics can be served as they are loaded.
    bool load_later{false};
    // Empty: keys are known as received only.
    KeyFinders key_finders{};
    // OpenGroup::versions of a group that no command has opened yet. Such a group loses none.
    std::uint64_t versions{0};
    // Equal for payloads with the same value. The timestamp is the sample's source timestamp.
    Digest (*value_digest)(const GroupKey&, Timestamp, ByteView){
        [](const GroupKey& /*key*/, Timestamp /*written*/, ByteView payload) {
            return md5(payload);
        }};
    // Decides which writes count as disk wear.
    StorageMedia media{};
    // Other daemons copy from this one, so a dispose expires only after ReleaseDisposes.
    bool has_members{false};
};

// Called while open() makes progress: a sentence for a status line. May be empty.
using Progress = std::function<void(std::string_view)>;

}  // namespace durability::store
