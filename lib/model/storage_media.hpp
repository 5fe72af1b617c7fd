// Where a domain's two directories really are. The default is what their options intend.
#pragma once

namespace durability {

struct StorageMedia {
    bool is_store_in_memory{false};  // a reboot empties store.directory
    bool is_runtime_on_disk{false};  // writes to store.runtime_directory wear a disk
};

}  // namespace durability
