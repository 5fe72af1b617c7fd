#include "store/api/reporter.hpp"

namespace durability::store {

Event Reporter::event_of(EventKind kind, Fields fields) const {
    Event event;
    event.kind = kind;
    event.fields = std::move(fields);
    event.wall = now_.time_since_epoch();
    return event;
}

void Reporter::report(Out& out, EventKind kind, Fields fields) const {
    out.push_back(StoreEvent{event_of(kind, std::move(fields))});
}

}  // namespace durability::store
