// The list of arrival numbers that were retained in a group at one moment. Written before frames
// that are no longer retained are removed from any log of the group, or when something other than
// an arriving sample decided what is retained; so recovery need not ask the retention rule about
// frames that are not there any more. Format: lib/store/LOG-FORMAT.md, section 9.
#pragma once

#include "durability/error.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/log_format.hpp"
#include "store/log/log_scan.hpp"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace durability::store {

// A segment that was not read when the checkpoint was written.
struct UnreadSegment {
    LogName name;
    Arrival as_of{0};  // of the last checkpoint that saw the segment
    bool is_quarantined{false};
};

// A purge, which also applies to samples that the store could not see then.
struct Purge {
    Arrival through{0};
    std::optional<Guid> writer{};       // empty: all writers
    std::optional<KeyHash> instance{};  // empty: all instances
};

struct Checkpoint {
    Arrival as_of{0};               // the list speaks about samples up to here
    std::vector<Arrival> retained;  // ascending
    // The list has samples that were not read, which newer ones of the list may replace.
    bool is_partial{false};
    std::vector<UnreadSegment> unread{};
    std::vector<Purge> purges{};

    // The arrival number up to which the list speaks about the segment's samples. A file that has
    // taken the name of a quarantined one is another segment.
    [[nodiscard]] Arrival as_of_for(const LogName& segment, bool is_quarantined) const;
    [[nodiscard]] bool has_unread(const LogName& segment) const;
    // Whether a purge that reaches beyond `seen_through` has taken the sample. `key` may be null.
    [[nodiscard]] bool is_purged(Arrival seen_through,
                                 Arrival arrival,
                                 const Guid& writer,
                                 const InstanceKey* key) const;
};

// Frames of kind `checkpoint` for ascending arrival numbers, and the body of the next such frame.
void encode_arrivals(std::span<const Arrival> arrivals, Buffer& out);
[[nodiscard]] bool decode_arrivals(ByteView body, std::vector<Arrival>& arrivals);

// The whole file.
[[nodiscard]] Buffer encode_checkpoint(const Checkpoint& checkpoint, const GroupHash& group);

struct CheckpointFile {
    std::optional<Checkpoint> checkpoint;  // empty: `scan` says why, or the file is another group's
    ScanResult scan;
};
// Errc::not_found if the folder has no checkpoint.
[[nodiscard]] Result<CheckpointFile> read_checkpoint(FileSystem& files,
                                                     const std::string& folder,
                                                     const GroupHash& group);

}  // namespace durability::store
