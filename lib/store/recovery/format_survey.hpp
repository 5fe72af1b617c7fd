// Finds the files of a newer format, and the fallbacks that an earlier run has written in their
// place (LOG-FORMAT.md, section 11b). Changes nothing. Recovery reports what cannot be read.
#pragma once

#include "store/api/store_options.hpp"
#include "store/log/checkpoint.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace durability::store {

struct NewerFile {
    enum class Kind : std::uint8_t {
        records,
        write_ahead_log,
        of_group,  // also of its write buffer, or of a committed put
        version,
        uncommitted
    };
    Kind kind{Kind::of_group};
    std::string path;
    std::uint32_t format{0};  // in its header
    std::string topic{};      // empty: it has none, or no file names it
};

struct SurveyedGroup {
    std::string topic;  // empty: no file names it
    std::optional<GroupMeta> meta;
    std::vector<UnreadSegment> segments;  // outside the fallback
    std::set<std::uint64_t> puts;         // committed, with files outside the fallback
    bool on_disk{false};
    bool has_fallback{false};
};

struct FormatSurvey {
    std::vector<NewerFile> newer;
    std::map<GroupHash, SurveyedGroup> groups;
    std::set<std::uint64_t> newer_puts;  // not committed
    bool has_fallback_records{false};
};

// Most segments are judged by their headers, so loading one may still find a newer frame.
// `only` restricts the survey to one group, whose files are then read whole.
[[nodiscard]] Result<FormatSurvey> survey_formats(FileSystem& files,
                                                  const StoreOptions& options,
                                                  const std::optional<GroupHash>& only = {});

}  // namespace durability::store
