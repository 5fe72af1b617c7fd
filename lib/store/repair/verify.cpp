#include "store/repair/verify.hpp"

#include "base/strings.hpp"
#include "store/log/group_meta.hpp"
#include "store/log/layout.hpp"
#include "store/log/record_file.hpp"
#include "store/log/version_file.hpp"
#include "store/log/writer_policies.hpp"

#include <tuple>

namespace durability::store {
namespace {

// Understands each frame and keeps only what the report wants.
class CheckingSink final : public FrameSink {
  public:
    bool on_frame(std::uint64_t, const FrameHeader& header, ByteView body) override {
        switch (header.kind) {
            case FrameKind::sample: {
                SampleFrame frame;
                if (!decode_sample(header.flags, body, frame)) return false;
                // Arrival numbers ascend within a file; recovery relies on it.
                if (frame.arrival <= last_arrival) return false;
                last_arrival = frame.arrival;
                ++samples;
                return true;
            }
            case FrameKind::marks:
                return decode_marks(body).has_value();
            case FrameKind::writer_qos:
                return WriterPolicies::decode(body).has_value();
            case FrameKind::expiry:
                return decode_expiry(body).has_value();
            case FrameKind::group: {
                const auto meta = decode_group_meta(body);
                if (meta) topic = meta->key.topic;
                return meta.has_value();
            }
            case FrameKind::commit:  // scan_file() has decoded commit and set frames
            case FrameKind::set:
            case FrameKind::checkpoint:
            case FrameKind::unread:
            case FrameKind::version:
            case FrameKind::content:
                return true;
            case FrameKind::linked:
                has_link = true;
                return true;
            case FrameKind::checkpoint_end:
                has_end = true;
                return body.size() == 16;
            case FrameKind::record:
            case FrameKind::record_erased:
                return decode_record(header, body).has_value();
        }
        return false;
    }
    std::uint64_t samples{0};
    bool has_end{false};  // of a checkpoint or version
    bool has_link{false};
    Arrival last_arrival{0};
    std::string topic;
};

class Verifier {
  public:
    Verifier(FileSystem& files, const OnWork& on_work) : files_(files), on_work_(on_work) {}

    Result<VerifyReport> run(const std::string& folder) {
        // For whoever watches, a first walk adds up what there is to read. The second reports
        // errors.
        if (on_work_) std::ignore = walk(folder, 2);
        total_ = std::exchange(report_, {}).bytes;
        if (auto done = walk(folder, 2); !done) return tl::unexpected(std::move(done.error()));
        return std::move(report_);
    }

  private:
    // A state folder holds domain folders, these hold group folders; nothing of ours is deeper.
    Status walk(const std::string& folder, unsigned depth) {
        auto entries = files_.list(folder);
        if (!entries) return tl::unexpected(std::move(entries.error()));
        const std::string own_name = folder.substr(folder.find_last_of('/') + 1);
        auto group = parse_group_folder(own_name);
        if (!group) group = parse_buffer_folder(own_name);
        for (const DirectoryEntry& entry : *entries) {
            if (entry.kind == FileKind::directory && entry.name == layout::index) continue;
            FileReport one;
            one.path = join(folder, entry.name);
            Status done;
            if (entry.kind == FileKind::directory && depth > 0 && is_folder_of_ours(entry.name)) {
                one.role = FileRole::folder;
                done = walk(one.path, depth - 1);
                if (done) continue;
            } else if (entry.kind == FileKind::regular) {
                // A linked segment is checked with its version.
                if (entry.name == layout::lease || parse_payload_link(entry.name)) continue;
                one.role = role_of(entry.name);
                if (is_read(one.role)) done = scan(one, group, parse_log_name(entry.name));
            }
            if (auto added = add(std::move(one), done); !added) return added;
        }
        return {};
    }

    static bool is_folder_of_ours(std::string_view name) {
        return parse_group_folder(name) || parse_buffer_folder(name) || name == layout::versions ||
               parse_integer<std::uint32_t>(name);
    }

    static FileRole role_of(std::string_view name) {
        if (parse_log_name(name)) return FileRole::log;
        if (name == layout::meta) return FileRole::meta;
        if (name == layout::checkpoint) return FileRole::checkpoint;
        if (name == layout::records) return FileRole::records;
        if (name == layout::recent) return FileRole::recent;
        if (parse_version_name(name)) return FileRole::version;
        if (is_unfinished_version(name)) return FileRole::leftover;
        if (is_repaired(name)) return FileRole::repaired;
        if (is_set_aside(name)) return FileRole::set_aside;
        return is_leftover(name) || name == layout::incomplete ? FileRole::leftover
                                                               : FileRole::foreign;
    }
    // Leftovers are half-written by nature, and repaired files are known to be damaged.
    static bool is_read(FileRole role) {
        return role != FileRole::foreign && role != FileRole::leftover &&
               role != FileRole::repaired;
    }

    // `read` is the outcome of reading the file or folder. If it alone is unreadable, the others
    // can be checked.
    Status add(FileReport one, const Status& read) {
        if (!read) {
            // Beside a running daemon files and folders come and go.
            if (read.error().code == Errc::not_found) return {};
            if (!is_unreadable(read.error())) return read;
            one.unreadable = true;
            one.verdict = TailVerdict::damaged;
            one.reason = read.error().text();
        } else if (one.role == FileRole::foreign) {
            one.verdict = TailVerdict::foreign;
            one.reason = "not a file of this store";
        }
        report_.bytes += one.bytes;
        report_.samples += one.samples;
        const TailVerdict verdict =
            one.role == FileRole::set_aside ? TailVerdict::damaged : one.verdict;
        if (verdict == TailVerdict::torn) ++report_.torn;
        if (verdict == TailVerdict::foreign) ++report_.foreign;
        if (verdict == TailVerdict::damaged || verdict == TailVerdict::newer) ++report_.damaged;
        report_.files.push_back(std::move(one));
        return {};
    }

    // These files, and the header of records.log, are synced before they get their names.
    static bool is_cut_short(const FileReport& one,
                             const ScanResult& scan,
                             const CheckingSink& sink) {
        if (scan.verdict != TailVerdict::clean && scan.verdict != TailVerdict::torn) return false;
        const bool is_torn = scan.verdict == TailVerdict::torn;
        if (one.role == FileRole::meta) return is_torn || scan.frames == 0;
        if (one.role == FileRole::checkpoint || one.role == FileRole::version)
            return is_torn || !sink.has_end;
        return one.role == FileRole::records && !scan.header_read;
    }

    void check_linked_payload(FileReport& version) {
        const Status read = check_version(files_, version.path);
        if (read || read.error().code == Errc::not_found) return;
        version.verdict = TailVerdict::damaged;
        version.reason = read.error().text();
    }

    // `group` is what the name of the folder says, and `name` what that of the file says.
    Status scan(FileReport& one,
                const std::optional<GroupHash>& group,
                const std::optional<LogName>& name) {
        const auto file = files_.open(one.path, OpenMode::read_only);
        if (!file) return tl::unexpected(file.error());
        if (!total_) {
            one.bytes = (*file)->size().value_or(0);
            return {};
        }
        CheckingSink sink;
        WatchedFile watched(**file, on_work_, {report_.bytes, *total_, one.path});
        const auto scanned = scan_file(watched, sink);
        if (!scanned) return tl::unexpected(scanned.error());
        one.verdict = scanned->verdict;
        one.bytes = scanned->file_size;
        one.frames = scanned->frames;
        one.samples = sink.samples;
        one.offset = scanned->good_end;
        one.reason = std::string(scanned->reason);
        if (one.verdict == TailVerdict::newer)
            one.reason = newer_format_text(scanned->header.version);
        // Behind its last frame is what was there before.
        if (one.role == FileRole::recent && one.verdict == TailVerdict::torn)
            one.verdict = TailVerdict::clean;
        if (is_cut_short(one, *scanned, sink)) {
            one.verdict = TailVerdict::damaged;
            if (one.reason.empty()) one.reason = "the file is incomplete";
        }
        if (sink.has_link && one.verdict == TailVerdict::clean) check_linked_payload(one);
        one.topic = sink.topic;
        if (!scanned->header_read) return {};
        if (scanned->header.type == FileType::log) one.writer = scanned->header.writer;
        if (name && (!group || is_misplaced(scanned->header, *group, *name))) {
            // Renamed or copied here: not served, not touched.
            one.verdict = TailVerdict::foreign;
            one.offset = 0;
            one.reason =
                "the file header names another writer, segment or topic than the file name";
        }
        return {};
    }

    FileSystem& files_;
    const OnWork& on_work_;
    std::optional<std::uint64_t> total_;  // bytes; empty during the first walk
    VerifyReport report_;
};

}  // namespace

std::string_view name(FileRole role) {
    switch (role) {
        case FileRole::log:
            return "log";
        case FileRole::meta:
            return "meta";
        case FileRole::checkpoint:
            return "checkpoint";
        case FileRole::records:
            return "records";
        case FileRole::recent:
            return "recent";
        case FileRole::version:
            return "version";
        case FileRole::set_aside:
            return "set aside";
        case FileRole::repaired:
            return "repaired";
        case FileRole::leftover:
            return "leftover";
        case FileRole::folder:
            return "folder";
        case FileRole::foreign:
            return "foreign";
    }
    return "?";
}

Result<VerifyReport> verify(FileSystem& files, const std::string& folder, const OnWork& on_work) {
    return Verifier(files, on_work).run(folder);
}

}  // namespace durability::store
