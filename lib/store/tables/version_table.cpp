#include "store/tables/version_table.hpp"

#include "base/advice.hpp"
#include "base/invariant.hpp"
#include "base/text.hpp"
#include "model/map_topics.hpp"
#include "model/pins.hpp"
#include "model/version_rotation.hpp"
#include "store/log/folders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <tuple>

namespace durability::store {

void StoredVersion::describe(const TopicDescription& description) {
    topic = description.topic;
    revision = description.revision;
    payload_bytes = description.payload_bytes;
    for (const ContentWriter& writer : description.writers)
        writers.insert(writer.guid);
    for (const GroupMeta& group : description.groups) {
        if (is_map(group.key)) map_type = group.key.type;
        max_age = std::min(max_age, group.contract.max_age);
        cleanup_delay = std::min(cleanup_delay, delay_after_writer(group.contract));
    }
}

void VersionTable::load(bool is_read_only, Out& out) {
    load_folder(StorageKind::disk, is_read_only, out);
    load_folder(StorageKind::memory, is_read_only, out);
    for (auto& [topic, versions] : topics_) {
        resolve_clashes(versions, is_read_only);
        versions.sort([](const auto& a, const auto& b) { return a.name.number < b.name.number; });
    }
}

// A crash during a move leaves two copies. A run that did not see the memory folder may have given
// the number to another state.
void VersionTable::resolve_clashes(Versions& versions, bool is_read_only) {
    for (auto next = versions.begin(); next != versions.end();) {
        const auto at = next++;
        if (at->storage == StorageKind::disk) continue;
        const auto twin = std::find_if(versions.begin(), at, [&](const StoredVersion& one) {
            return one.name.number == at->name.number;
        });
        if (twin == at) continue;
        if (!is_read_only && twin->summary.digest != at->summary.digest) {
            const VersionName name{at->name.topic, take_number(at->name.topic)};
            if (files_.rename(path_of(*at), path_of(name, at->storage))) {
                at->name = name;
                continue;
            }
        } else if (!is_read_only && files_.sync_directory(folder()) &&
                   files_.sync_directory(options_.disk_directory)) {
            std::ignore = files_.remove(path_of(*at));
        }
        set_size(*at, 0);
        versions.erase(at);
    }
}

void VersionTable::load_folder(StorageKind storage, bool is_read_only, Out& out) {
    if (directory_of(options_, storage).empty()) return;
    const std::string path = folder(storage);
    const auto entries = files_.list(path);
    if (!entries) {
        if (entries.error().code == Errc::not_found) return;
        is_unlisted_ = true;
        return reporter_.report(
            out, EventKind::CorruptLog, {{"file", path}, {"reason", entries.error().text()}});
    }
    const auto is_listed = [&](const VersionName& name) {
        return std::ranges::binary_search(
            *entries, version_file_name(name), {}, &DirectoryEntry::name);
    };
    for (const auto& [file, kind] : *entries) {
        const auto linking = parse_payload_link(file);
        if (linking && (is_listed(*linking) || is_listed({linking->topic, linking->number, true})))
            continue;
        const auto name = kind == FileKind::regular ? parse_version_name(file) : std::nullopt;
        if (name) {
            load_file(*name, storage, out);
        } else if (!linking && !is_unfinished_version(file)) {
            reporter_.report(out, EventKind::ForeignFile, {{"file", join(path, file)}});
        } else if (!is_read_only) {
            std::ignore = files_.remove(join(path, file));
        }
    }
}

void VersionTable::load_file(const VersionName& name, StorageKind storage, Out& out) {
    StoredVersion version{.name = name, .is_saved = true, .storage = storage};
    const auto reader = VersionReader::open(files_, path_of(version));
    // Beside a daemon a file may go between listing and opening.
    if (!reader && reader.error().code == Errc::not_found) return;
    if (reader && hash_of_topic((*reader)->description().topic) != name.topic) {
        return reporter_.report(
            out,
            EventKind::ForeignFile,
            {{"file", path_of(version)}, {"reason", "the file is a version of another topic"}});
    }
    if (reader) {
        version.describe((*reader)->description());
        version.summary = (*reader)->summary();
        version.file_size = (*reader)->file_size();
    } else {
        if (const auto file = files_.open(path_of(version), OpenMode::read_only))
            version.file_size = (*file)->size().value_or(0);
        set_damaged(version, reader.error(), out);
    }
    bytes_[storage] += version.file_size;
    if (name.is_pinned) pinned_bytes_ += version.file_size;
    last_numbers_[name.topic] = std::max(last_numbers_[name.topic], name.number);
    topics_[name.topic].push_back(std::move(version));
}

std::string VersionTable::folder(StorageKind storage) const {
    return join(directory_of(options_, storage), layout::versions);
}

std::string VersionTable::path_of(const VersionName& name, StorageKind storage) const {
    return join(folder(storage), version_file_name(name));
}

const VersionTable::Versions& VersionTable::of(const std::string& topic) const {
    static const Versions none;
    const auto found = topics_.find(hash_of_topic(topic));
    return found == topics_.end() ? none : found->second;
}

const StoredVersion* VersionTable::find(const std::string& topic, std::uint64_t number) const {
    for (const StoredVersion& version : of(topic)) {
        if (version.is_saved && version.name.number == number) return &version;
    }
    return nullptr;
}

bool VersionTable::covers(const std::string& topic, const Guid& writer, Arrival arrival) {
    if (is_known_to_cover(topic, writer, arrival)) return true;
    for (const StoredVersion& version : of(topic)) {
        if (version.has_sample(writer, arrival) && verify(version))
            return locate(version)->is_confirmed = true;
    }
    return false;
}

bool VersionTable::is_known_to_cover(const std::string& topic,
                                     const Guid& writer,
                                     Arrival arrival) const {
    return std::ranges::any_of(of(topic), [&](const StoredVersion& version) {
        return version.has_sample(writer, arrival) && (version.is_confirmed || !version.is_saved);
    });
}

bool VersionTable::has_given_up(const std::string& topic, Arrival arrival) const {
    const auto lost = lost_through_.find(topic);
    return lost != lost_through_.end() && arrival <= lost->second;
}

Status VersionTable::verify(const StoredVersion& version) {
    invariant(version.is_saved, "only a complete file is read");
    Status done = check_version(files_, path_of(version));
    if (!done) note_unreadable(version, done.error());
    return done;
}

void VersionTable::note_unreadable(const StoredVersion& version, const Error& error) {
    const bool is_about_file = error.code == Errc::corrupt || error.code == Errc::not_found ||
                               error.code == Errc::permission || error.sys_errno == EIO;
    if (is_about_file && !version.is_damaged) set_damaged(*locate(version), error, events_);
}

void VersionTable::set_damaged(StoredVersion& version, const Error& error, Out& out) {
    version.is_damaged = true;
    version.is_corrupt = error.code == Errc::corrupt || error.code == Errc::not_found;
    reporter_.report(out,
                     EventKind::CorruptLog,
                     {{"file", path_of(version)},
                      {"reason", error.text()},
                      {"action", "the version cannot be used, and may be deleted"}});
}

std::optional<std::uint64_t> VersionTable::limit_of(const Group& group) const {
    const auto found = limits_.find(group.handle);
    return found == limits_.end() ? std::nullopt : std::optional(found->second);
}

bool VersionTable::is_versioned(const Group& group, const SourceWriter& writer) const {
    return (group.on_disk() || is_map(group.meta.key)) &&
           limit_of(group).value_or(options_.versions) > 0 &&
           writer.policies.contract(group.meta).history == ContractHistory::keep_last;
}

bool VersionTable::has_pin(const std::string& topic, const Digest& values) const {
    return std::ranges::any_of(of(topic), [&](const StoredVersion& version) {
        return version.is_readable_pin() && version.summary.digest == values;
    });
}

bool VersionTable::has_intact_pin(const std::string& topic, const Digest& values) {
    return std::ranges::any_of(of(topic), [&](const StoredVersion& version) {
        return version.is_readable_pin() && version.summary.digest == values &&
               verify(version).has_value();
    });
}

Status VersionTable::check_new_pin(const TopicHash& topic, std::uint64_t size) const {
    std::size_t of_domain = 0;
    std::size_t of_topic = 0;
    for (const auto& [hash, versions] : topics_) {
        const auto pins = static_cast<std::size_t>(std::ranges::count_if(
            versions, [](const auto& one) { return one.name.is_pinned && one.name.number != 0; }));
        of_domain += pins;
        if (hash == topic) of_topic = pins;
    }
    const auto too_many = [](std::string_view owner, std::size_t most) {
        return fail(Errc::resource_limit,
                    fmt::format("a {} can have at most {} pins; unpin one first", owner, most));
    };
    if (of_topic >= most_pins_of_topic) return too_many("topic", most_pins_of_topic);
    if (of_domain >= most_pins) return too_many("domain", most_pins);
    if (pinned_bytes_ + size <= most_pinned_bytes()) return {};
    return fail(
        Errc::resource_limit,
        fmt::format("pins would take {}, which is more than half of limits.total_bytes_disk; "
                    "unpin one, or raise that limit",
                    rounded_size(pinned_bytes_ + size)));
}

const StoredVersion& VersionTable::plan(const TopicDescription& description,
                                        bool is_pinned,
                                        StorageKind storage) {
    invariant(!is_pinned || storage == StorageKind::disk, "a pin is on disk");
    const TopicHash topic = hash_of_topic(description.topic);
    StoredVersion& version = topics_[topic].emplace_back();
    version.name = {topic, 0, is_pinned};
    version.storage = storage;
    version.describe(description);
    unsaved_.insert(version.topic);
    return version;
}

VersionTable::Versions::iterator VersionTable::locate(const StoredVersion& version) {
    Versions& versions = topics_.at(version.name.topic);
    return std::ranges::find_if(versions,
                                [&](const StoredVersion& one) { return &one == &version; });
}

void VersionTable::set_size(StoredVersion& version, std::uint64_t size) {
    if (version.name.is_pinned) pinned_bytes_ += size - version.file_size;
    bytes_[version.storage] += size - std::exchange(version.file_size, size);
}

// A new file must not replace one that load() could not list.
std::uint64_t VersionTable::take_number(const TopicHash& topic) {
    std::uint64_t& number = last_numbers_[topic];
    const auto exists = [&](bool is_pinned) {
        return files_
            .open(path_of({topic, number, is_pinned}, StorageKind::disk), OpenMode::read_only)
            .has_value();
    };
    ++number;
    while (is_unlisted_ && (exists(true) || exists(false)))
        ++number;
    return number;
}

void VersionTable::begin(const StoredVersion& version, VersionSummary summary, std::uint64_t size) {
    invariant(!version.is_saved, "a version is begun before it is saved");
    StoredVersion& row = *locate(version);
    if (row.name.number == 0) {
        // It overtakes the versions that were planned earlier and still wait for their numbers.
        Versions& versions = topics_.at(row.name.topic);
        const auto is_planned = [](const StoredVersion& one) { return one.name.number == 0; };
        versions.splice(std::ranges::find_if(versions, is_planned), versions, locate(version));
        row.name.number = take_number(row.name.topic);
    }
    row.summary = std::move(summary);
    set_size(row, size);
}

void VersionTable::end_saving(const std::string& topic) {
    unsaved_.erase(unsaved_.find(topic));
}

void VersionTable::set_saved(const StoredVersion& version,
                             VersionSummary summary,
                             std::uint64_t size) {
    invariant(version.name.number != 0 && !version.is_saved, "a begun version is saved once");
    StoredVersion& row = *locate(version);
    row.summary = std::move(summary);
    set_size(row, size);
    row.is_saved = true;
    row.is_confirmed = !row.name.is_pinned;
    end_saving(row.topic);
}

void VersionTable::set_on_disk(const StoredVersion& version) {
    invariant(version.is_saved && version.storage == StorageKind::memory, "a version moves once");
    // The next start removes a file that stays.
    std::ignore = files_.remove(path_of(version));
    bytes_.memory -= version.file_size;
    bytes_.disk += version.file_size;
    locate(version)->storage = StorageKind::disk;
}

Status VersionTable::set_pinned(const StoredVersion& version, bool is_pinned) {
    const VersionName next{version.name.topic, version.name.number, is_pinned};
    if (version.name.is_pinned == is_pinned) return {};
    if (version.storage == StorageKind::memory)
        return fail(Errc::configuration,
                    format_advice("the version is in memory; run '{ctl} keep TOPIC' first"));
    Status done = is_pinned ? check_new_pin(next.topic, version.file_size) : Status{};
    if (done) done = files_.rename(path_of(version), path_of(next, version.storage));
    if (!done) return done;
    locate(version)->name = next;
    locate(version)->is_confirmed = false;
    pinned_bytes_ =
        is_pinned ? pinned_bytes_ + version.file_size : pinned_bytes_ - version.file_size;
    return {};
}

// The next start removes a link that stays.
void VersionTable::remove_link(const StoredVersion& version) {
    if (version.file_size >= large_value || version.is_damaged)
        std::ignore = files_.remove(payload_link_of(path_of(version)));
}

void VersionTable::undo(const StoredVersion& version) {
    invariant(!version.is_saved, "a saved version is only removed");
    // After a failed save the file may have either name. The next start removes what stays.
    if (version.name.number != 0) {
        std::ignore = files_.remove(path_of(version) + std::string(layout::temporary_suffix));
        std::ignore = files_.remove(path_of(version));
        remove_link(version);
    }
    set_size(*locate(version), 0);
}

Status VersionTable::remove(const StoredVersion& version) {
    if (version.is_saved) {
        if (auto removed = remove_if_present(files_, path_of(version)); !removed) return removed;
        remove_link(version);
        set_size(*locate(version), 0);
    } else {
        end_saving(version.topic);
        undo(version);
    }
    const auto topic = topics_.find(version.name.topic);
    topic->second.erase(locate(version));
    if (topic->second.empty()) topics_.erase(topic);
    return {};
}

void VersionTable::note_lost(const std::string& topic,
                             Arrival newest,
                             StorageKind storage,
                             const std::string& reason,
                             Fields more) {
    lost_through_[topic] = std::max(lost_through_[topic], newest);
    more.insert(more.begin(), {{"topic", topic}, {"reason", reason}});
    reporter_.report(events_, EventKind::VersionLost, std::move(more));
    if (storage == StorageKind::disk) events_.push_back(VersionDropped{topic, reason});
}

std::uint64_t VersionTable::spare_bytes(StorageKind storage) const {
    std::uint64_t sum = 0;
    for (const auto& [topic, versions] : topics_) {
        for (const StoredVersion& version : versions)
            sum += version.is_spare_in(storage) ? version.file_size : 0;
    }
    return sum;
}

bool VersionTable::give_way(StorageKind storage, std::uint64_t bytes, std::string_view limit) {
    if (bytes == 0) return true;
    std::vector<const StoredVersion*> candidates;
    std::uint64_t available = 0;
    for (const auto& [topic, versions] : topics_) {
        for (const StoredVersion& version : versions) {
            if (!version.is_spare_in(storage)) continue;
            candidates.push_back(&version);
            available += version.file_size;
        }
    }
    if (available < bytes) return false;
    std::ranges::sort(candidates, {}, [](const StoredVersion* version) {
        const VersionSummary& summary = version->summary;
        return std::pair(std::clamp(summary.lifetime, brief_lifetime, long_lifetime),
                         summary.saved_in);
    });
    for (const StoredVersion* const version : candidates) {
        const StoredVersion gone = *version;
        if (!remove(*version)) continue;
        note_lost(gone.topic,
                  gone.revision.newest,
                  storage,
                  "its space is needed for newer data",
                  {{"version", std::to_string(gone.name.number)}, {"limit", std::string(limit)}});
        if (gone.file_size >= bytes) return true;
        bytes -= gone.file_size;
    }
    return false;
}

void VersionTable::report(Out& out) {
    for (Completion& event : std::exchange(events_, {}))
        out.push_back(std::move(event));
}

void VersionTable::check_invariants() const {
    ByStorage<std::uint64_t> sum;
    std::uint64_t pinned = 0;
    std::size_t unsaved = 0;
    for (const auto& [topic, versions] : topics_) {
        for (const StoredVersion& version : versions) {
            sum[version.storage] += version.file_size;
            pinned += version.name.is_pinned ? version.file_size : 0;
            unsaved += version.is_saved ? 0U : 1U;
        }
    }
    invariant(sum.disk == bytes_.disk && sum.memory == bytes_.memory && pinned == pinned_bytes_ &&
                  unsaved == unsaved_.size(),
              "the totals are those of the versions");
}

}  // namespace durability::store
