#include "service/replay/lost_writers.hpp"

#include <algorithm>

namespace durability::service {
namespace {

bool is_lost_beside(const LostWriters::Entry& entry,
                    const SourceWriter& writer,
                    MonoTime since,
                    MonoTime until) {
    return since < entry.lost && entry.lost <= until && entry.offered.topic == writer.data.topic &&
           discovery::have_same_host(entry.location, writer.location);
}

}  // namespace

void LostWriters::on_removed(const EndedWriter& ended, MonoTime now) {
    if (ended.location.is_on_this_machine()) return;
    for (Entry& entry : entries_) {
        if (const auto witness = entry.witnesses.extract(ended.writer))
            entry.link_returned = std::max(entry.link_returned, witness.mapped());
    }
    if (ended.has_exited) return;
    if (entries_.size() == most_writers) entries_.pop_front();
    entries_.push_back({ended.writer, ended.group->replay, ended.location, ended.last_heard, now});
}

void LostWriters::on_found(const SourceWriter& writer, MonoTime unheard_since, MonoTime now) {
    if (const auto back = std::ranges::find(entries_, writer.data.guid, &Entry::writer);
        back != entries_.end()) {
        const MonoTime since = back->last_heard;
        entries_.erase(back);
        return on_outage(writer, since, now);
    }
    // After a reboot with a clock that is behind, a new writer looks the same. So its first values
    // are held back only once it has ended.
    for (Entry& entry : entries_) {
        if (is_lost_beside(entry, writer, unheard_since, now))
            entry.witnesses[writer.data.guid] = now;
    }
}

void LostWriters::on_outage(const SourceWriter& writer, MonoTime since, MonoTime until) {
    for (Entry& entry : entries_) {
        if (is_lost_beside(entry, writer, since, until)) entry.link_returned = until;
    }
}

}  // namespace durability::service
