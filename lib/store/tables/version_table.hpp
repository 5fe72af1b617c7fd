// The versions of all topics: which files exist, which are being saved, and which go first when
// space is needed. It alone removes and renames their files.
#pragma once

#include "store/api/reporter.hpp"
#include "store/log/version_file.hpp"
#include "store/tables/segment_table.hpp"
#include "store/tables/store_tables.hpp"

#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace durability::store {

struct StoredVersion {
    // Takes over what the table needs of the version's content.
    void describe(const TopicDescription& description);
    [[nodiscard]] bool is_readable_pin() const { return name.is_pinned && is_saved && !is_damaged; }
    [[nodiscard]] bool has_sample(const Guid& writer, Arrival arrival) const {
        return !is_damaged && arrival <= revision.newest && writers.contains(writer);
    }
    // A state whose beginning is unknown counts as one that has stood since 1970.
    [[nodiscard]] std::optional<Duration> stood() const {
        return summary.lifetime < std::chrono::years{30} ? std::optional(summary.lifetime)
                                                         : std::nullopt;
    }
    // Whether it may give way when that storage lacks space.
    [[nodiscard]] bool is_spare_in(StorageKind place) const {
        return is_saved && !name.is_pinned && storage == place;
    }

    VersionName name{};  // the number is 0 until the file is begun
    std::string topic{};
    std::string map_type{};  // empty: the topic is no map
    VersionSummary summary{};
    Revision revision{};
    std::uint64_t payload_bytes{0};
    std::set<Guid> writers{};
    // The periods of the topic's contract; a version does not outlive them.
    Duration max_age{infinite_duration};
    Duration cleanup_delay{infinite_duration};
    std::uint64_t file_size{0};  // with its linked segment; an upper bound until it is saved
    bool is_saved{false};        // the file is complete, and on disk also durable
    bool is_damaged{false};      // the file cannot be used; maybe only its name and size are known
    bool is_corrupt{false};      // damaged in its bytes, and not merely unreadable
    // The file was written or read when its state was replaced, so covers() need not read it.
    bool is_confirmed{false};
    StorageKind storage{StorageKind::disk};
};

class VersionTable {
  public:
    using Versions = std::list<StoredVersion>;  // oldest first

    VersionTable(FileSystem& files, const StoreOptions& options, const Reporter& reporter)
        : files_(files), options_(options), reporter_(reporter) {}

    // Reads the front of each file. Unless `is_read_only`, removes unfinished files.
    void load(bool is_read_only, Out& out);

    [[nodiscard]] std::string folder(StorageKind storage = StorageKind::disk) const;
    [[nodiscard]] std::string path_of(const VersionName& name, StorageKind storage) const;
    [[nodiscard]] std::string path_of(const StoredVersion& version) const {
        return path_of(version.name, version.storage);
    }
    [[nodiscard]] const std::map<TopicHash, Versions>& all() const { return topics_; }
    [[nodiscard]] const Versions& of(const std::string& topic) const;
    // Null unless that version is saved.
    [[nodiscard]] const StoredVersion* find(const std::string& topic, std::uint64_t number) const;
    [[nodiscard]] std::uint64_t bytes(StorageKind storage) const { return bytes_[storage]; }
    [[nodiscard]] std::uint64_t pinned_bytes() const { return pinned_bytes_; }
    // Pins never give way, so they leave half of the disk's limit to current data.
    [[nodiscard]] std::uint64_t most_pinned_bytes() const {
        return options_.limits.total_bytes_disk / 2;
    }
    [[nodiscard]] bool has_pin(const std::string& topic, const Digest& values) const;
    // The same after reading the pins with these values.
    [[nodiscard]] bool has_intact_pin(const std::string& topic, const Digest& values);
    // Whether the bounds allow one more pin with a file of that size. Errors: resource_limit.
    [[nodiscard]] Status check_new_pin(const TopicHash& topic, std::uint64_t size) const;
    // Whether the samples of an unsaved version are still needed in the topic's segments.
    [[nodiscard]] bool is_saving(const std::string& topic) const {
        return unsaved_.contains(topic);
    }
    // Whether an intact version has a sample that is being replaced. Reads unconfirmed files.
    [[nodiscard]] bool covers(const std::string& topic, const Guid& writer, Arrival arrival);
    // The same without reading, so an unconfirmed version does not count.
    [[nodiscard]] bool is_known_to_cover(const std::string& topic,
                                         const Guid& writer,
                                         Arrival arrival) const;
    // Whether a version had to be given up after the sample arrived.
    [[nodiscard]] bool has_given_up(const std::string& topic, Arrival arrival) const;

    // Reads the whole file of a saved version. Errors: those of VersionReader, which also go to
    // note_unreadable().
    [[nodiscard]] Status verify(const StoredVersion& version);
    // Marks the version as damaged and reports it, unless the error says nothing about the file.
    void note_unreadable(const StoredVersion& version, const Error& error);

    void set_limit(GroupHandle group, std::uint64_t versions) { limits_[group] = versions; }
    void forget_group(GroupHandle group) { limits_.erase(group); }
    // Nothing: no command has said how many versions the group keeps.
    [[nodiscard]] std::optional<std::uint64_t> limit_of(const Group& group) const;
    // Whether the samples of that writer become a version when they are replaced. In memory only
    // maps do.
    [[nodiscard]] bool is_versioned(const Group& group, const SourceWriter& writer) const;

    // A version is planned, gets its number, and is saved. The reference is valid until remove().
    [[nodiscard]] const StoredVersion& plan(const TopicDescription& description,
                                            bool is_pinned,
                                            StorageKind storage = StorageKind::disk);
    void begin(const StoredVersion& version, VersionSummary summary, std::uint64_t size);
    // Removes the files of a version that was not saved. It keeps its number for the next begin().
    void undo(const StoredVersion& version);
    void set_saved(const StoredVersion& version, VersionSummary summary, std::uint64_t size);
    // The version has a durable copy on disk now. Removes its file in memory.
    void set_on_disk(const StoredVersion& version);
    // These two leave the folder to be synced.
    [[nodiscard]] Status set_pinned(const StoredVersion& version, bool is_pinned);
    [[nodiscard]] Status remove(const StoredVersion& version);
    // Reports that a state up to that arrival is no version, and does not try it again.
    void note_lost(const std::string& topic,
                   Arrival newest,
                   StorageKind storage,
                   const std::string& reason,
                   Fields more = {});

    // Removes the oldest unpinned versions until they have freed `bytes`. False if they are too
    // small for that; none is removed then.
    [[nodiscard]] bool give_way(StorageKind storage, std::uint64_t bytes, std::string_view limit);
    // The bytes of the versions that can give way.
    [[nodiscard]] std::uint64_t spare_bytes(StorageKind storage) const;
    void report(Out& out);
    void check_invariants() const;

  private:
    void load_folder(StorageKind storage, bool is_read_only, Out& out);
    void load_file(const VersionName& name, StorageKind storage, Out& out);
    // Leaves no number to both a version on disk and one in memory.
    void resolve_clashes(Versions& versions, bool is_read_only);
    [[nodiscard]] Versions::iterator locate(const StoredVersion& version);
    void remove_link(const StoredVersion& version);
    void end_saving(const std::string& topic);
    void set_damaged(StoredVersion& version, const Error& error, Out& out);
    void set_size(StoredVersion& version, std::uint64_t size);
    [[nodiscard]] std::uint64_t take_number(const TopicHash& topic);

    FileSystem& files_;
    const StoreOptions& options_;
    const Reporter& reporter_;
    std::map<TopicHash, Versions> topics_;  // none is empty
    std::map<TopicHash, std::uint64_t> last_numbers_;
    std::multiset<std::string> unsaved_;  // a topic for each version that is not saved
    std::map<std::string, Arrival> lost_through_;
    std::map<GroupHandle, std::uint64_t> limits_;
    ByStorage<std::uint64_t> bytes_;
    std::uint64_t pinned_bytes_{0};
    bool is_unlisted_{false};  // the folder may have files that the table lacks
    Out events_;
};

}  // namespace durability::store
