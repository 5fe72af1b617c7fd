// What a late reader carries across a restart of the daemon: from its stored record into a
// LateReader, and back. No I/O.
#pragma once

#include "service/replay/delivery_facts.hpp"

#include <optional>

namespace durability::service {

// Whether the source sends late readers its history. It need not be discovered any more.
[[nodiscard]] bool may_keep_history(const ServedGroup& group, const Guid& source);

// Applies the record of a reader that was served before. Returns what is in doubt by that record.
[[nodiscard]] std::optional<action::CheckOrder> recognize(LateReader& reader,
                                                          const Covered& known,
                                                          const ServedGroup& group);

// The writers of the last run may have sent the reader their histories while the daemon was down.
// `is_new`: the reader has no record.
void add_earlier_writers(LateReader& reader,
                         bool is_new,
                         const ServedGroup& group,
                         const DeliveryFacts& facts,
                         MonoTime now);

// Keeps in the reader's record what the next run of the daemon has to make up for, if this one ends
// now. True: the record has changed.
bool record_pending(const LateReader& reader,
                    const DeliveryKey& key,
                    const ServedGroup& group,
                    ReaderProgress& progress);

}  // namespace durability::service
