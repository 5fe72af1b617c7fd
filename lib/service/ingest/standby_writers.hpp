// The writers that limits.served_groups refuses while groups without samples hold its places. Each
// is matched, but never acknowledged. Its first sample shows that it has data, and it then gets the
// place of such a group. No I/O.
#pragma once

#include "service/ingest/reader_table.hpp"

#include <map>
#include <set>
#include <utility>

namespace durability::service {

class StandbyWriters {
  public:
    StandbyWriters(participant::Participant& participant, ReaderTable& readers)
        : participant_(participant), readers_(readers) {}

    // `unopened` is the group that the writer would get.
    void add(const discovery::EndpointData& writer, const ServedGroup& unopened, MonoTime now);
    // Does nothing for another writer.
    void remove(const Guid& writer);
    // False: the sample is of another writer.
    bool on_sample(const Guid& writer);

    [[nodiscard]] const std::set<Guid>& with_data() const { return with_data_; }
    [[nodiscard]] const std::map<Guid, GroupKey>& all() const { return keys_; }
    // Whether a writer was removed since the last call, so that its reader may be unused.
    [[nodiscard]] bool take_removed() { return std::exchange(has_removed_, false); }

  private:
    participant::Participant& participant_;
    ReaderTable& readers_;
    std::map<Guid, GroupKey> keys_;
    std::set<Guid> with_data_;
    bool has_removed_{false};
};

}  // namespace durability::service
