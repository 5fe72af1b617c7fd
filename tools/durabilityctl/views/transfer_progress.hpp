// Progress of export and import: wrappers that show how many bytes have passed through them.
#pragma once

#include "durabilityctl/views/progress.hpp"

#include "exchange/stream.hpp"
#include "model/topic_content.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

namespace durability::ctl {

// Shows the offset that is being read, until stop().
class WatchedSource final : public exchange::Source {
  public:
    WatchedSource(std::unique_ptr<exchange::Source> source, std::string name, ProgressLine& line)
        : source_(std::move(source)), name_(std::move(name)), line_(&line) {}

    void stop() { line_ = nullptr; }
    [[nodiscard]] std::uint64_t size() const override { return source_->size(); }
    Status read(std::uint64_t offset, std::span<std::uint8_t> out) override {
        if (line_ != nullptr) line_->show_bytes(offset, size(), name_);
        return source_->read(offset, out);
    }

  private:
    std::unique_ptr<exchange::Source> source_;
    std::string name_;
    ProgressLine* line_;
};

// Payload bytes over all topics of a command.
struct TransferProgress {
    ProgressLine line;
    std::uint64_t total{0};
    std::uint64_t done{0};
};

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
