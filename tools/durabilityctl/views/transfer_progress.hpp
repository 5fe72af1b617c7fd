// Progress of the commands that move content: how many bytes have passed.
#pragma once

#include "durabilityctl/views/progress.hpp"

#include "control/transfer_client.hpp"
#include "model/topic_content.hpp"

#include <cstdint>
#include <string>
#include <utility>

namespace durability::ctl {

// Payload bytes over all topics of a command.
struct TransferProgress {
    ProgressLine line;
    std::uint64_t total{0};
    std::uint64_t done{0};
};

// Shows the daemon's disk traffic while a request waits.
[[nodiscard]] inline control::DaemonAddress watched(control::DaemonAddress daemon,
                                                    ProgressLine& progress) {
    daemon.on_progress = std::bind_front(&ProgressLine::add_bytes, &progress);
    return daemon;
}

class WatchedContent final : public ContentSource {
  public:
    WatchedContent(ContentSource& content, std::string name, TransferProgress& progress)
        : content_(content), name_(std::move(name)), progress_(progress) {}

    [[nodiscard]] const TopicDescription& description() const override {
        return content_.description();
    }
    [[nodiscard]] Result<const ContentSample*> next() override {
        auto sample = content_.next();
        if (!sample || *sample == nullptr) return sample;
        progress_.done += (*sample)->payload.size();
        progress_.line.show_bytes(progress_.done, std::max(progress_.total, progress_.done), name_);
        return sample;
    }

  private:
    ContentSource& content_;
    std::string name_;
    TransferProgress& progress_;
};

}  // namespace durability::ctl
