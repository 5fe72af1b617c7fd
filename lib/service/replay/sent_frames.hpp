// The tf_static frames that this run has sent one reader, and the live ones that may have crossed
// them. The store keeps only a publisher's latest message, which need not have all of its frames.
// Pure.
#pragma once

#include "model/guid.hpp"
#include "wire/tf_message.hpp"

#include <map>
#include <set>
#include <string>

namespace durability::service {

class SentFrames {
  public:
    void on_sent(const std::string& frame, const Guid& source) { sources_[frame] = source; }
    // The source has published the message before the order of the sent frames was checked.
    void on_crossed(const Guid& source, ByteView message) {
        Buffer& known = crossed_[source];
        known = wire::with_frames_of(message, known);
        std::set<std::string> unsent = wire::placed_frames(known);
        std::erase_if(unsent, [this](const std::string& frame) { return contains(frame); });
        known = wire::without_frames(known, unsent);
    }
    void on_order_checked() { crossed_.clear(); }

    [[nodiscard]] bool empty() const { return sources_.empty(); }
    [[nodiscard]] bool contains(const std::string& frame) const { return sources_.contains(frame); }
    // By frame, whose transform was sent last.
    [[nodiscard]] const std::map<std::string, Guid>& sources() const { return sources_; }
    // A message with the source's transforms that a repeat must restore. Empty: there are none.
    [[nodiscard]] ByteView crossed_by(const Guid& source) const {
        const auto found = crossed_.find(source);
        return found == crossed_.end() ? ByteView{} : ByteView(found->second);
    }

  private:
    std::map<std::string, Guid> sources_;
    std::map<Guid, Buffer> crossed_;
};

}  // namespace durability::service
