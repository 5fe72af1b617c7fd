#include "store/recovery/newer_formats.hpp"

#include "base/byte_strings.hpp"
#include "base/invariant.hpp"
#include "base/md5.hpp"
#include "store/log/put_folder.hpp"
#include "store/recovery/fallback_merge.hpp"
#include "store/recovery/fallback_records.hpp"
#include "store/recovery/withheld_versions.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::store {
namespace {

const char* effect_of(const NewerFile& file) {
    switch (file.kind) {
        case NewerFile::Kind::records:
            return "the daemon has a new identity, and does not know the publishers of earlier "
                   "samples";
        case NewerFile::Kind::write_ahead_log:
            return "the earlier samples of all topics on disk are withheld; new ones are served";
        case NewerFile::Kind::version:
            return "the version cannot be used";
        case NewerFile::Kind::uncommitted:
            return "none: the file belongs to an import that was not completed";
        case NewerFile::Kind::of_group:
            break;
    }
    return file.topic.empty()
               ? "its topic is unknown, so all earlier samples are withheld; new ones are served"
               : "the earlier samples of the topic are withheld; new ones are served";
}

}  // namespace

Status NewerFormats::survey(bool is_read_only, Out& out) {
    if (auto done = finish_merges(view_.real(), options_, is_read_only); !done) return done;
    auto found = survey_formats(view_.real(), options_);
    if (!found) return tl::unexpected(found.error());
    for (const NewerFile& file : found->newer)
        add_newer(file, out);
    for (const std::uint64_t id : found->newer_puts)
        view_.protect(PutFolders::name_of(id));
    if (found->has_fallback_records) view_.protect(std::string(layout::records));

    const auto log = std::ranges::find(newer_, NewerFile::Kind::write_ahead_log, &NewerFile::kind);
    std::set<std::string> with_fallback;
    for (const auto& [hash, group] : found->groups) {
        if (log != newer_.end() && group.on_disk && !group.topic.empty())
            causes_.try_emplace(group.topic, *log);
        if (group.has_fallback && fallbacks_ != Fallbacks::ignore)
            with_fallback.insert(group.topic);
    }
    for (auto& [hash, group] : found->groups) {
        if (cause_of(group.topic) != nullptr || with_fallback.contains(group.topic))
            protect(hash, std::move(group));
    }
    return {};
}

void NewerFormats::add_newer(const NewerFile& file, Out& out) {
    using Kind = NewerFile::Kind;
    newer_.push_back(file);
    if (file.kind == Kind::records) view_.protect(std::string(layout::records));
    if (file.kind == Kind::write_ahead_log) view_.protect(std::string(layout::recent));
    if (file.kind == Kind::version) view_.refuse(file.path, newer_format_text(file.format));
    if (file.kind == Kind::of_group) causes_.try_emplace(file.topic, file);
    Fields fields{{"file", file.path},
                  {"reason", newer_format_reason(file.format)},
                  {"effect", effect_of(file)},
                  {"cure", std::string(newer_format_cure)}};
    if (!file.topic.empty()) fields.emplace_back("topic", file.topic);
    reporter_.report(out, EventKind::NewerStoreFormat, std::move(fields));
}

const NewerFile* NewerFormats::cause_of(const std::string& topic) const {
    auto cause = causes_.find(topic);
    if (cause == causes_.end()) cause = causes_.find("");
    return cause == causes_.end() ? nullptr : &cause->second;
}

void NewerFormats::protect(const GroupHash& hash, SurveyedGroup group) {
    view_.protect(group_folder_name(hash));
    view_.protect(buffer_folder_name(hash));
    for (const std::uint64_t id : group.puts)
        view_.protect(PutFolders::name_of(id));
    if (!withheld_.contains(hash)) withheld_[hash] = std::move(group);
}

void NewerFormats::release(const GroupHash& hash) {
    view_.release(group_folder_name(hash));
    view_.release(buffer_folder_name(hash));
    for (const std::uint64_t id : withheld_.at(hash).puts)
        view_.release(PutFolders::name_of(id));
    withheld_.erase(hash);
}

bool NewerFormats::begin_records() {
    if (!view_.is_protected(layout::records)) return false;
    begin_fallback_records(view_.real(), records_.path(), records_);
    arrivals_.restore_ceiling();
    // An earlier fallback, which is lost, may have gone beyond that ceiling.
    arrivals_.skip_lost(reporter_.now());
    return true;
}

Status NewerFormats::merge_fallbacks(bool is_read_only, Out& out) {
    std::vector<GroupHash> groups;
    for (const auto& [hash, group] : withheld_) {
        if (cause_of(group.topic) == nullptr) groups.push_back(hash);
    }
    const auto report_unmerged = [&] {
        const Withholding why = explain("");
        reporter_.report(out,
                         EventKind::NewerStoreFormat,
                         {{"file", options_.disk_directory},
                          {"reason", why.reason},
                          {"effect", "what was withheld stays withheld"},
                          {"cure", why.cure}});
        return Status{};
    };
    if (is_read_only || fallbacks_ != Fallbacks::merge)
        return groups.empty() ? Status{} : report_unmerged();
    Status merged = merge_records();
    if (merged && !groups.empty()) merged = commit(groups);
    if (!merged) {
        merge_error_ = merged.error().text();
        return report_unmerged();
    }
    if (groups.empty()) return {};
    if (auto done = finish_merges(view_.real(), options_, false); !done) return done;
    for (const GroupHash& hash : groups) {
        erase_withheld_purges(records_, withheld_.at(hash).topic);
        release(hash);
    }
    return {};
}

Status NewerFormats::merge_records() {
    if (!view_.is_protected(layout::records) ||
        std::ranges::count(newer_, NewerFile::Kind::records, &NewerFile::kind) > 0)
        return {};
    Status done = merge_older_records(view_.real(), records_.path(), records_);
    if (done) done = view_.real().rename(fallback_of(records_.path()), records_.path());
    if (!done) return done;
    view_.release(std::string(layout::records));
    return view_.sync_directory(options_.disk_directory);
}

Status NewerFormats::commit(const std::vector<GroupHash>& groups) {
    FileSystem& files = view_.real();
    std::set<std::string> used;
    std::set<std::string> replaced;
    for (const GroupHash& hash : groups) {
        const SurveyedGroup& group = withheld_.at(hash);
        Status done;
        for (const std::uint64_t id : group.puts)
            done = done ? PutFolders(options_, id).resume(files) : done;
        FallbackMerge merge(files, options_, hash);
        if (done) done = merge.prepare();
        if (!done) return tl::unexpected(done.error());
        if (merge.was_used()) used.insert(group.topic);
        if (merge.lists_samples()) replaced.insert(group.topic);
    }
    for (const auto& [hash, group] : withheld_) {
        if (!used.contains(group.topic)) continue;
        for (const UnreadSegment& segment : group.segments)
            end_crash_cover(records_, segment.name.writer);
    }
    const VersionSummary date{.saved_in = arrivals_.next(), .saved = reporter_.now()};
    Status done = records_.sync();
    if (done) done = save_withheld_versions(files, options_, records_.table(), replaced, date);
    return done ? commit_merges(files, options_, groups) : done;
}

bool NewerFormats::withhold_late(const GroupHash& hash, Out& out) {
    if (withheld_.contains(hash)) return false;
    auto found = survey_formats(view_.real(), options_, hash);
    if (!found || found->newer.empty()) return false;
    invariant(found->groups.size() == 1, "a survey of one group finds no other");
    for (const NewerFile& file : found->newer)
        add_newer(file, out);
    protect(hash, std::move(found->groups[hash]));
    return true;
}

void NewerFormats::admit(const GroupMeta& meta) {
    const std::string& topic = meta.key.topic;
    const bool is_withheld =
        cause_of(topic) != nullptr ||
        (has_write_ahead_log() && meta.storage == StorageKind::disk) ||
        std::ranges::any_of(withheld_, [&](const auto& one) { return one.second.topic == topic; });
    if (!is_withheld) return;
    // A group that is in use stays where it is.
    const GroupHash hash = hash_of(meta.key);
    if (view_.list(folder_of(options_, hash, StorageKind::disk)) ||
        view_.list(folder_of(options_, hash, StorageKind::memory)))
        return;
    SurveyedGroup group;
    group.topic = topic;
    protect(hash, std::move(group));
}

Status NewerFormats::admit(const BeginPut& put) {
    const std::string& topic = put.description.topic;
    const auto may_be_newer = [&](const auto& one) {
        const SurveyedGroup& group = one.second;
        return (group.topic == topic || group.topic.empty()) && !group.segments.empty();
    };
    if (put.mode == PutMode::restore && std::ranges::any_of(withheld_, may_be_newer)) {
        const Withholding why = explain(topic);
        return fail(Errc::version,
                    fmt::format("the store may have a newer state: {}; {}", why.reason, why.cure));
    }
    for (const GroupMeta& meta : put.description.groups)
        admit(meta);
    return {};
}

bool NewerFormats::withholds(const GroupHash& group, const LogName& segment) const {
    const auto found = withheld_.find(group);
    return found != withheld_.end() &&
           std::ranges::count(found->second.segments, segment, &UnreadSegment::name) > 0;
}

Withholding NewerFormats::explain(const std::string& topic) const {
    if (const NewerFile* const cause = cause_of(topic))
        return {cause->path + ": " + newer_format_reason(cause->format),
                std::string(newer_format_cure)};
    if (merge_error_.empty())
        return {"the files that an older release wrote are not merged yet",
                "start the daemon once"};
    return {"the files that an older release wrote cannot be merged: " + merge_error_,
            "free space or repair the disk, then restart the daemon"};
}

TopicsListed NewerFormats::complete(TopicsListed listed) const {
    if (!listed.result) return listed;
    Feed& feed = *listed.result;
    // Nothing says which topic is missing, so the store passes for another one.
    if (causes_.contains("")) feed.store = to_hex(md5(bytes_of(feed.store)));
    for (const auto& [hash, group] : withheld_) {
        if (group.topic.empty() || group.segments.empty()) continue;
        auto topic = std::ranges::lower_bound(feed.topics, group.topic, {}, &FeedTopic::topic);
        if (topic == feed.topics.end() || topic->topic != group.topic)
            topic = feed.topics.insert(topic, FeedTopic{group.topic});
        topic->is_damaged = true;
    }
    return listed;
}

}  // namespace durability::store
