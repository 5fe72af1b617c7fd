#include "service/ingest/standby_writers.hpp"

namespace durability::service {

void StandbyWriters::add(const discovery::EndpointData& writer,
                         const ServedGroup& unopened,
                         MonoTime now) {
    if (!keys_.try_emplace(writer.guid, unopened.meta.key).second) return;
    const EntityId reader = readers_.reader_for(unopened, writer);
    // A new reader begins as an echo of the writer, which would acknowledge everything.
    participant_.unmatch_writer(writer.guid, true);
    participant_.match_writer(reader, writer, {}, now);
    readers_.attach_echoes(writer, reader);
}

void StandbyWriters::remove(const Guid& writer) {
    if (keys_.erase(writer) == 0) return;
    with_data_.erase(writer);
    participant_.unmatch_writer(writer, true);
    has_removed_ = true;
}

bool StandbyWriters::on_sample(const Guid& writer) {
    if (!keys_.contains(writer)) return false;
    with_data_.insert(writer);
    return true;
}

}  // namespace durability::service
