// Stores a writer's samples a second time: carries out CloneWriter and CopyWriter.
#pragma once

#include "store/maintenance/writer_lifecycle.hpp"
#include "store/read/sample_reader.hpp"
#include "store/tables/quota.hpp"

namespace durability::store {

struct WriterCloneParts : StoreContext {
    Quota& quota_;
    SampleReader& reader_;
    WriterLifecycle& writers_;
};

void clone_writer(const WriterCloneParts& store, const CloneWriter& command, Out& out);
[[nodiscard]] WriterCopied copy_writer(const WriterCloneParts& store,
                                       const ArrivalCounter& arrivals,
                                       const CopyWriter& command,
                                       Out& out);

}  // namespace durability::store
