// Constructs the parts that loading a store needs. Store, StoreReader and repair each own one;
// no part refers to it.
#pragma once

#include "store/log/directory_lock.hpp"
#include "store/recovery/recovery.hpp"

namespace durability::store {

struct LoadedStore {
    LoadedStore(FileSystem& file_system, StoreOptions store_options)
        : files(file_system), options(std::move(store_options)) {}
    LoadedStore(const LoadedStore&) = delete;
    LoadedStore& operator=(const LoadedStore&) = delete;

    FileSystem& files;
    StoreOptions options;
    DirectoryLock lock{files, options};
    RecordFile records;
    RecentFile recent;
    Reporter reporter;
    ArrivalCounter arrivals{records};
    GroupTable groups;
    SegmentTable segments{files, options, groups};
    StoreContext context{files, options, reporter, groups, segments};
    CompactionQueue queue{options, segments};
    Evictor evictor{groups, segments, queue};
    VersionTable versions{files, options, reporter};
    Takeovers takeovers{options, segments, versions};
    Recovery recovery{{context, records, recent, arrivals, queue, evictor, versions, takeovers}};
};

}  // namespace durability::store
