// Refuses a store that has a file of a newer format, before anything in it is changed.
#pragma once

#include "store/api/reporter.hpp"
#include "store/api/store_options.hpp"
#include "store/fs/file_system.hpp"

namespace durability::store {

// Reads only the files' headers. Error: version, with the event NewerStoreFormat. What cannot be
// read is left to recovery.
[[nodiscard]] Status check_formats(FileSystem& files,
                                   const StoreOptions& options,
                                   const Reporter& reporter,
                                   Out& out);

}  // namespace durability::store
