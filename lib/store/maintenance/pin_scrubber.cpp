#include "store/maintenance/pin_scrubber.hpp"

namespace durability::store {

void PinScrubber::on_sweep(MonoTime now) {
    if (now < next_pass_ || work_due()) return;
    next_pass_ = after(now, std::chrono::hours{24});
    for (const auto& [topic, versions] : versions_.all()) {
        for (const StoredVersion& version : versions) {
            if (version.is_readable_pin()) unread_.emplace_back(version.topic, version.name.number);
        }
    }
}

void PinScrubber::do_slice() {
    const auto& [topic, number] = unread_.front();
    // The pin may have been purged since the last slice.
    if (const StoredVersion* const version = versions_.find(topic, number)) {
        Buffer piece;
        const Status done = reader_ ? reader_->read(piece)
                                    : VersionReader::open(files_, versions_.path_of(*version))
                                          .map([this](const auto& opened) { reader_ = opened; });
        if (done && !reader_->at_end()) return;
        if (!done) versions_.note_unreadable(*version, done.error());
    }
    reader_.reset();
    unread_.pop_front();
}

}  // namespace durability::store
