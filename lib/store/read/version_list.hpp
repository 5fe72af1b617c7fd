// Which versions of a topic count, and how `history` shows them. Computed from the tables, so a
// crash between a replacement and the removal of an old version changes nothing.
#pragma once

#include "store/read/topics.hpp"

#include <string>
#include <vector>

namespace durability::store {

// The saved versions of a topic, newest first.
struct VersionList {
    std::vector<const StoredVersion*> kept;
    std::vector<const StoredVersion*> surplus;  // beyond the rule's number, or repeated
    std::vector<const StoredVersion*> current;  // of `kept`, those with the topic's content
};
[[nodiscard]] VersionList list_versions(const StoreContext& store,
                                        const VersionTable& versions,
                                        const std::string& topic);

[[nodiscard]] TopicVersion shown_version(const StoredVersion& version);
[[nodiscard]] TopicHistory history_of_topic(const StoreContext& store,
                                            const RecordFile::Table& records,
                                            const VersionTable& versions,
                                            const std::string& topic);

// Of all topics.
[[nodiscard]] std::vector<DamagedVersion> list_damaged_versions(const StoreContext& store,
                                                                const VersionTable& versions);
// The names of the writers' publishers for people, each once.
[[nodiscard]] std::vector<std::string> source_names(const RecordFile::Table& records,
                                                    const std::set<Guid>& writers);

}  // namespace durability::store
