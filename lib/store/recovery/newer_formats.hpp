// Decides what files of a newer format withhold, and when their fallbacks are merged
// (LOG-FORMAT.md, section 11b). It alone changes the FallbackView.
#pragma once

#include "store/api/reporter.hpp"
#include "store/log/fallback_view.hpp"
#include "store/recovery/format_survey.hpp"
#include "store/tables/arrival_counter.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace durability::store {

struct NewerFormatsParts {
    FallbackView& view_;
    const StoreOptions& options_;
    const Reporter& reporter_;
    RecordFile& records_;
    ArrivalCounter& arrivals_;
};

class NewerFormats : private NewerFormatsParts {
  public:
    // What becomes of a fallback that no newer file calls for any more.
    enum class Fallbacks : std::uint8_t {
        merge,
        keep,    // it stays in use
        ignore,  // the files that it stands in for are read without it
    };
    explicit NewerFormats(const NewerFormatsParts& parts) : NewerFormatsParts(parts) {}
    void set_fallbacks(Fallbacks fallbacks) { fallbacks_ = fallbacks; }

    // Precedes all other reading. Protects the newer files, and whatever has a fallback.
    [[nodiscard]] Status survey(bool is_read_only, Out& out);
    // For records that are missing or lost. False if records.log is not protected.
    bool begin_records();
    // Follows the recovery of the records and of the puts.
    [[nodiscard]] Status merge_fallbacks(bool is_read_only, Out& out);
    // For a group in which loading has found a newer frame. False if that is in its fallback.
    [[nodiscard]] bool withhold_late(const GroupHash& hash, Out& out);
    // Precedes the first file of a new group, which the next start must not withhold.
    void admit(const GroupMeta& meta);
    // The same for a put's groups. A backup may be older than a withheld state, and is refused.
    [[nodiscard]] Status admit(const BeginPut& put);

    [[nodiscard]] const std::vector<NewerFile>& files() const { return newer_; }
    [[nodiscard]] const std::map<GroupHash, SurveyedGroup>& withheld() const { return withheld_; }
    [[nodiscard]] bool withholds(const GroupHash& group, const LogName& segment) const;
    [[nodiscard]] bool has_write_ahead_log() const { return view_.is_protected(layout::recent); }
    // Of a withheld topic.
    [[nodiscard]] Withholding explain(const std::string& topic) const;
    // Keeps a backup from taking a withheld topic for a deleted one.
    [[nodiscard]] TopicsListed complete(TopicsListed listed) const;

  private:
    void add_newer(const NewerFile& file, Out& out);
    // Null if no newer file withholds the topic.
    [[nodiscard]] const NewerFile* cause_of(const std::string& topic) const;
    void protect(const GroupHash& hash, SurveyedGroup group);
    void release(const GroupHash& hash);
    [[nodiscard]] Status merge_records();
    [[nodiscard]] Status commit(const std::vector<GroupHash>& groups);

    Fallbacks fallbacks_{Fallbacks::merge};
    std::vector<NewerFile> newer_;
    // By topic, the first file that withholds it. The empty name stands for all topics.
    std::map<std::string, NewerFile> causes_;
    std::map<GroupHash, SurveyedGroup> withheld_;
    std::string merge_error_;  // empty: no merge has failed
};

}  // namespace durability::store
