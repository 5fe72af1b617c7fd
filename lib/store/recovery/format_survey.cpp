#include "store/recovery/format_survey.hpp"

#include "base/byte_strings.hpp"
#include "store/log/fallback_view.hpp"
#include "store/log/file_window.hpp"
#include "store/log/group_meta.hpp"
#include "store/log/put_folder.hpp"
#include "store/log/salvage.hpp"
#include "store/log/version_file.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// Skips the frames' bodies, which loading reads. False also for damage, which needs a full scan.
bool has_only_known_frames(File& file, std::uint32_t salt) {
    FileWindow window(file, file.size().value_or(0));
    std::uint64_t offset = file_header_size;
    while (offset + frame_header_size <= window.size()) {
        const std::uint8_t* const bytes = window.bytes(offset, frame_header_size);
        FrameHeader header;
        if (bytes == nullptr || !decode_frame_header(bytes, salt, header) ||
            is_from_newer_version(header))
            return false;
        offset += frame_size(header.payload_length);
    }
    return offset == window.size();
}

class Surveyor {
  public:
    Surveyor(FileSystem& files, const StoreOptions& options, const std::optional<GroupHash>& only)
        : files_(files), options_(options), only_(only) {}

    Result<FormatSurvey> run() {
        for (const StorageKind storage : {StorageKind::disk, StorageKind::memory}) {
            const std::string& root = directory_of(options_, storage);
            if (root.empty()) continue;
            for (const DirectoryEntry& entry : list(root))
                add_entry(join(root, entry.name), entry, storage == StorageKind::disk);
        }
        std::map<std::string, std::size_t> groups_by_topic;
        for (auto& [hash, group] : survey_.groups) {
            identify(hash, group);
            ++groups_by_topic[group.topic];
        }
        for (const auto& [hash, group] : survey_.groups) {
            // A frame that shows only in loading would come after the merge of the fallback, or
            // after another group of the topic has been served.
            bool reads_all = only_ || group.has_fallback || groups_by_topic[group.topic] > 1;
            for (const GroupFile& file : group_files_[hash]) {
                if (!file.is_fallback && inspect({Kind::of_group, file.path, 0, group.topic},
                                                 reads_all || !file.is_segment))
                    reads_all = true;  // loading will not name the group's other files
            }
        }
        if (!outcome_) return tl::unexpected(outcome_.error());
        return std::move(survey_);
    }

  private:
    using Kind = NewerFile::Kind;
    struct GroupFile {
        std::string path;
        bool is_fallback{false};
        bool is_segment{false};
    };

    // Only an error that is not the single file's fails the survey.
    template <class T>
    bool succeeded(const Result<T>& result) {
        if (!result && result.error().code != Errc::not_found && !is_unreadable(result.error()))
            outcome_ = tl::unexpected(result.error());
        return result.has_value();
    }

    std::vector<DirectoryEntry> list(const std::string& folder) {
        auto entries = files_.list(folder);
        return succeeded(entries) ? *std::move(entries) : std::vector<DirectoryEntry>{};
    }

    void add_entry(const std::string& path, const DirectoryEntry& entry, bool on_disk) {
        const std::string_view name = without_fallback(entry.name);
        const auto buffer = parse_buffer_folder(name);
        const auto hash = buffer ? buffer : parse_group_folder(name);
        if (only_ && hash != only_) return;
        if (hash && entry.kind == FileKind::directory)
            return add_folder(*hash, path, on_disk || buffer, name != entry.name);
        if (const auto id = PutFolders::parse_name(entry.name)) return add_put(*id, path, on_disk);
        if (!on_disk) return;
        if (entry.name == layout::records) inspect({Kind::records, path}, true);
        if (entry.name == layout::recent) inspect({Kind::write_ahead_log, path}, true);
        if (entry.name == layout::versions) add_versions(path);
        if (entry.name == fallback_of(layout::records)) survey_.has_fallback_records = true;
    }

    void add_folder(const GroupHash& hash,
                    const std::string& path,
                    bool on_disk,
                    bool is_fallback) {
        SurveyedGroup& group = survey_.groups[hash];
        group.on_disk = group.on_disk || on_disk;
        group.has_fallback = group.has_fallback || is_fallback;
        for (const auto& [name, kind] : list(path)) {
            if (kind == FileKind::regular) add_file(hash, name, {join(path, name), is_fallback});
        }
    }

    void add_file(const GroupHash& hash, std::string_view name, GroupFile file) {
        const bool is_quarantined = awaits_repair(name);
        const auto segment = parse_log_name(is_quarantined ? name_before(name) : name);
        if (segment && !file.is_fallback)
            survey_.groups[hash].segments.push_back({*segment, 0, is_quarantined});
        file.is_segment = segment && !is_quarantined;
        if (!file.is_segment && name != layout::meta && name != layout::checkpoint) return;
        std::vector<GroupFile>& all = group_files_[hash];
        all.insert(name == layout::meta ? all.begin() : all.end(), std::move(file));
    }

    void add_put(std::uint64_t id, const std::string& folder, bool on_disk) {
        const bool is_committed = PutFolders(options_, id).is_committed(files_).value_or(true);
        for (const DirectoryEntry& entry : list(folder)) {
            const auto staged = PutFolders::parse_staged_name(entry.name);
            if (!staged) continue;
            const std::string path = join(folder, entry.name);
            if (is_committed) {
                SurveyedGroup& group = survey_.groups[staged->group];
                group.on_disk = group.on_disk || on_disk;
                group.puts.insert(id);
                add_file(staged->group, staged->name, {path});
            } else if (inspect({Kind::uncommitted, path}, true)) {
                survey_.newer_puts.insert(id);
            }
        }
    }

    void add_versions(const std::string& folder) {
        for (const DirectoryEntry& entry : list(folder)) {
            const std::string path = join(folder, entry.name);
            if (parse_version_name(entry.name) && !VersionReader::open(files_, path))
                inspect({Kind::version, path}, true);
        }
    }

    // Every format begins a group frame with the topic's name. The folder's name proves a key.
    void identify(const GroupHash& hash, SurveyedGroup& group) {
        for (const GroupFile& candidate : group_files_[hash]) {
            const auto file = files_.open(candidate.path, OpenMode::read_only);
            if (!succeeded(file)) continue;
            Buffer frame;
            const auto found = salvage(**file, [&](auto, const FrameHeader& header, ByteView body) {
                if (header.kind == FrameKind::group && frame.empty())
                    frame.assign(body.begin(), body.end());
                return true;
            });
            if (!succeeded(found) || frame.empty()) continue;
            if (auto meta = decode_group_meta(frame); meta && hash_of(meta->key) == hash) {
                group.topic = meta->key.topic;
                group.meta = std::move(meta);
                return;
            }
            ByteReader in(frame);
            if (found->header.group == hash) group.topic = read_sized_text(in);
        }
    }

    // True if the file is of a newer format.
    bool inspect(NewerFile candidate, bool reads_frames) {
        const auto file = files_.open(candidate.path, OpenMode::read_only);
        const auto front = file ? read_header(**file) : tl::unexpected(file.error());
        if (!succeeded(front)) return false;
        bool is_newer = front->verdict == HeaderVerdict::newer;
        if (front->verdict == HeaderVerdict::good && reads_frames &&
            !has_only_known_frames(**file, front->header.salt)) {
            const auto scan = scan_file(**file, [](auto, const auto&, auto) { return true; });
            is_newer = succeeded(scan) && scan->verdict == TailVerdict::newer;
        }
        candidate.format = front->header.version;
        if (is_newer) survey_.newer.push_back(std::move(candidate));
        return is_newer;
    }

    FileSystem& files_;
    const StoreOptions& options_;
    std::optional<GroupHash> only_;
    std::map<GroupHash, std::vector<GroupFile>> group_files_;  // metadata first
    FormatSurvey survey_;
    Status outcome_;
};

}  // namespace

Result<FormatSurvey> survey_formats(FileSystem& files,
                                    const StoreOptions& options,
                                    const std::optional<GroupHash>& only) {
    return Surveyor(files, options, only).run();
}

}  // namespace durability::store
