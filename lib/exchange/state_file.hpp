// Reads what StateWriter wrote. The file is checked for damage before any content is handed out.
#pragma once

#include "base/time.hpp"
#include "exchange/mcap_reader.hpp"
#include "model/topic_content.hpp"

#include <cstdint>
#include <memory>
#include <vector>

namespace durability::exchange {

// Looks only at the first record. Errors: those of McapReader.
[[nodiscard]] Result<bool> is_state_file(Source& source);

// Reads the content to its end, for the errors.
[[nodiscard]] Status read_through(ContentSource& content);

class StateFile {
  public:
    // Reads all of `source`, which must outlive the result. Errors: corrupt (with the offset; also
    // for an MCAP file that is no state file), version, and those of the source.
    [[nodiscard]] static Result<std::unique_ptr<StateFile>> open(Source& source,
                                                                 ReadLimits limits = {});

    // As open(), but finds damage by the file's CRC, if it has one, without decompressing.
    // A malformed file with a right CRC fails only in content(), before the end of the bad topic.
    [[nodiscard]] static Result<std::unique_ptr<StateFile>> open_quickly(Source& source,
                                                                         ReadLimits limits = {});

    // Whether all content was decompressed and found sound.
    [[nodiscard]] bool is_content_checked() const { return is_content_checked_; }
    [[nodiscard]] WallTime moment() const { return moment_; }
    // In the order of the file; no name occurs twice.
    [[nodiscard]] const std::vector<TopicDescription>& topics() const { return topics_; }
    [[nodiscard]] const std::map<std::uint16_t, Schema>& schemas() const {
        return reader_.schemas();
    }
    // The content of topics()[index]. It is valid until the next call, and while this file lives.
    [[nodiscard]] std::unique_ptr<ContentSource> content(std::size_t index);

  private:
    StateFile(Source& source, ReadLimits limits) : reader_(source, limits) {}
    Status read_start();
    Status read_topics();

    McapReader reader_;
    bool is_content_checked_{true};
    WallTime moment_{};
    std::vector<TopicDescription> topics_;
    std::vector<std::uint64_t> samples_offsets_;  // by topic: behind its description
};

}  // namespace durability::exchange
