// Writes the content of topics as a state file: an MCAP file that any viewer reads, and from which
// StateFile gets the content back exactly. Equal arguments give equal bytes.
#pragma once

#include "base/time.hpp"
#include "exchange/mcap_writer.hpp"
#include "model/topic_content.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace durability::exchange {

using SchemaFinder = std::function<Schema(const GroupMeta&)>;

struct StateFileOptions {
    // The log time of every message. A sample whose lifespan had ended by then is no message.
    WallTime moment{};
    // Declares the profile "ros2". Only for files in which every topic passes is_ros_topic().
    bool is_ros_only{false};
    // Without it, schemas have a name and no definition.
    SchemaFinder find_schema{};
};

// For a sample that was stored before its type was known, and so without its key hash.
using MissingKeyFinder = std::function<std::optional<InstanceKey>(const ContentSample&)>;

struct DisposedInstances {
    MissingKeyFinder find_key{};            // may be empty
    std::map<KeyHash, Arrival> disposes{};  // the last of each instance

    // Whether a later dispose has ended the sample's instance.
    [[nodiscard]] bool covers(const ContentSample& sample) const;
};
// Reads `content` to its end.
[[nodiscard]] Result<DisposedInstances> find_disposed(ContentSource& content,
                                                      MissingKeyFinder find_key = {});

struct WrittenChannel {
    Channel channel;
    std::string type;  // the schema's name
    std::uint64_t messages{0};
};

// After an error the file is unusable.
class StateWriter {
  public:
    StateWriter(Sink& sink, StateFileOptions options);

    // Reads `content` to its end. Samples of `disposed` instances are stored, but not as messages.
    // Errors: those of the source and the sink; invalid_argument (the topic was added before).
    Status add(ContentSource& content, const DisposedInstances& disposed = {});
    Status finish();

    // One for each topic and type.
    [[nodiscard]] const std::vector<WrittenChannel>& channels() const { return channels_; }

  private:
    Status write_start();
    // The channel id for each group.
    Result<std::vector<std::uint16_t>> add_channels(const TopicDescription& topic);
    Status add_as_message(const ContentSample& sample, std::uint16_t channel_id);
    Status add_inline(const ContentSample& sample);
    // Writes `record_` and `tail` as a private record.
    Status write_record(ByteView tail = {});
    Status end_samples(ByteView tail = {});

    StateFileOptions options_;
    McapWriter mcap_;
    bool is_started_{false};
    Buffer record_;  // the private record that is being filled
    std::set<std::string> topics_;
    std::vector<WrittenChannel> channels_;  // by id, which starts at 1
};

// One topic as a state file in memory. Its profile follows from the topic.
[[nodiscard]] Result<Buffer> to_state_file(ContentSource& content,
                                           WallTime moment,
                                           SchemaFinder find_schema = {});

}  // namespace durability::exchange
