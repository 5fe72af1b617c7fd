// Carries out CloneWriter.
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

}  // namespace durability::store
