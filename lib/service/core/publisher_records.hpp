// Maps a Publisher to its records in the store (store/LOG-FORMAT.md, section 10). Some members
// are in extension records beside the main one. No state.
#pragma once

#include "service/core/context.hpp"
#include "service/core/publisher_life.hpp"

#include <map>

namespace durability::service {

// Saves the main record, and saves or erases the extension records that differ from `before`.
// The import record is only erased here; save_import() writes it.
void save_publisher(Context& context,
                    const Guid& source,
                    const Publisher& before,
                    const Publisher& publisher);
void save_import(Context& context, const Guid& source, Arrival through);
// Erases the records of `removed`, except those that the source has written again since it
// returned as `present`. Null: the source has not returned.
void erase_publisher(Context& context,
                     const Guid& source,
                     const Publisher& removed,
                     const Publisher* present);

// Applies an extension record to its source's row, which it creates. Ignores other records.
void restore_extension(const store::Record& record, std::map<Guid, PublisherLife>& lives);
// Completes a decoded main record with the members of `known` that are in extension records.
[[nodiscard]] Publisher with_extensions(Publisher decoded, const Publisher& known);

}  // namespace durability::service
