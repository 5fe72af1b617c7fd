// The state of topics, each over all its groups: revisions for `feed`, and snapshots for `get`.
#pragma once

#include "model/publisher.hpp"
#include "store/log/record_file.hpp"
#include "store/read/snapshot.hpp"
#include "store/tables/segment_table.hpp"
#include "store/tables/version_table.hpp"

#include <set>

namespace durability::store {

// Without those that are being removed.
[[nodiscard]] std::vector<Group*> groups_of_topic(const GroupTable& groups,
                                                  const std::string& topic);
[[nodiscard]] FeedTopic state_of_topic(const StoreContext& store, const std::string& topic);
// The same without the samples of some writers.
[[nodiscard]] FeedTopic state_without(const StoreContext& store,
                                      const std::string& topic,
                                      const std::set<Guid>& writers);
// The topic's writers that have samples and are displaced; see Publisher::is_displaced.
[[nodiscard]] std::set<Guid> displaced_writers(const StoreContext& store,
                                               const RecordFile::Table& records,
                                               const std::string& topic);
// The state without displaced samples, and without the copies from other daemons.
[[nodiscard]] FeedTopic own_state_of_topic(const StoreContext& store,
                                           const RecordFile::Table& records,
                                           const std::string& topic);
// Gives a store that has none its random id.
void ensure_store_id(RecordFile& records);
[[nodiscard]] TopicsListed list_topics(const StoreContext& store,
                                       const RecordFile& records,
                                       const ListTopics& command);

// `records` has the publishers' nodes. The snapshot includes samples that a failing disk has not
// taken. Errors: unavailable (a group is being loaded or moved), and those of Snapshot::make().
[[nodiscard]] Result<std::shared_ptr<Snapshot>> take_snapshot(const StoreContext& store,
                                                              const RecordFile::Table& records,
                                                              const std::string& topic);
// The same without the samples of some writers.
[[nodiscard]] Result<std::shared_ptr<Snapshot>> snapshot_without(const StoreContext& store,
                                                                 const RecordFile::Table& records,
                                                                 const std::string& topic,
                                                                 const std::set<Guid>& writers);
// The same of chosen samples, which ascend by arrival and need not be retained any more.
[[nodiscard]] Result<std::shared_ptr<Snapshot>> take_snapshot(
    const StoreContext& store,
    const RecordFile::Table& records,
    const std::string& topic,
    std::span<const SampleIndex::Entry> entries);
// The current state for version 0. Further errors: not_found, and those of VersionReader.
[[nodiscard]] Result<std::shared_ptr<ContentStream>> open_content(const StoreContext& store,
                                                                  const RecordFile::Table& records,
                                                                  const VersionTable& versions,
                                                                  const std::string& topic,
                                                                  std::uint64_t version);
[[nodiscard]] ContentRead read_content(const StoreContext& store,
                                       const RecordFile& records,
                                       const VersionTable& versions,
                                       ReadContent command);

// Nothing if the records do not describe the writer's publisher.
[[nodiscard]] std::optional<Publisher> find_publisher(const RecordFile::Table& records,
                                                      const Guid& writer);
[[nodiscard]] tl::unexpected<Error> no_such_version(std::uint64_t number);

}  // namespace durability::store
