// The state of topics, each over all its groups: revisions for `feed`, and snapshots for `get`.
#pragma once

#include "store/log/record_file.hpp"
#include "store/read/snapshot.hpp"
#include "store/tables/segment_table.hpp"

namespace durability::store {

// Without those that are being removed.
[[nodiscard]] std::vector<Group*> groups_of_topic(const GroupTable& groups,
                                                  const std::string& topic);
[[nodiscard]] FeedTopic state_of_topic(const StoreContext& store, const std::string& topic);
// Gives a store that has none its random id.
void ensure_store_id(RecordFile& records);
[[nodiscard]] TopicsListed list_topics(const StoreContext& store,
                                       const RecordFile& records,
                                       std::uint64_t ticket);

// `records` has the publishers' nodes. Errors: unavailable (a group takes no writes, so its files
// may lack samples), and those of Snapshot::make().
[[nodiscard]] Result<std::shared_ptr<Snapshot>> take_snapshot(const StoreContext& store,
                                                              const RecordFile::Table& records,
                                                              const std::string& topic);
[[nodiscard]] ContentRead read_content(const StoreContext& store,
                                       const RecordFile& records,
                                       ReadContent command);

}  // namespace durability::store
