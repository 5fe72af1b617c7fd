#include "service/ingest/resuming_writers.hpp"

namespace durability::service {

void ResumingWriters::note(const Guid& writer, const Publisher& seen) {
    Names& names = names_[writer];
    if (!seen.node.empty()) names.node = seen.node;
    if (!seen.program.empty()) names.program = seen.program;
}

void ResumingWriters::complete(const Guid& writer, Publisher& seen) const {
    const auto names = names_.find(writer);
    if (names == names_.end()) return;
    if (seen.node.empty()) seen.node = names->second.node;
    if (seen.program.empty()) seen.program = names->second.program;
}

void ResumingWriters::on_matched(const Guid& writer) {
    if (!ends_.contains(writer)) names_.erase(writer);
}

void ResumingWriters::erase(const Guid& writer) {
    names_.erase(writer);
    ends_.erase(writer);
}

}  // namespace durability::service
