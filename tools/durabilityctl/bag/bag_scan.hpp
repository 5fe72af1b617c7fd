// Reads the files of a bag once, and notes where the messages lie that make up its latched state
// at one moment. It keeps no payloads.
#pragma once

#include "durabilityctl/bag/bag_metadata.hpp"

#include "base/time.hpp"
#include "exchange/mcap_reader.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::ctl {

struct BagMessage {
    std::shared_ptr<exchange::Source> file;
    exchange::Place place;
    exchange::MessageHeader header;
    std::uint64_t size{0};
};

// The messages of one topic and type.
struct BagStream {
    std::string topic;  // DDS names
    std::string type;
    std::string type_hash;
    std::string obstacle;  // why the messages are of no use; may be empty
    OfferedQos qos;
    // A bag does not tell publishers apart. Of tf_static each message stands for one.
    bool is_static_transforms{false};
    std::vector<BagMessage> messages;  // oldest first
};

struct BagState {
    WallTime moment{};
    std::vector<BagStream> streams;  // by topic; each has messages
};

class BagScan {
  public:
    // `at` is empty for the end of the bag, or valid for parse_moment().
    BagScan(BagMetadata metadata, std::string at)
        : metadata_(std::move(metadata)), at_(std::move(at)) {}

    // In the order of recording. Errors: those of McapReader; resource_limit.
    Status add_file(const std::shared_ptr<exchange::Source>& file);
    // Error: not_found (the moment is before the first message).
    [[nodiscard]] Result<BagState> finish();

  private:
    // Log time, and the number of the message in the bag.
    using Order = std::pair<std::uint64_t, std::uint64_t>;
    struct Candidates {
        std::string name;  // of the topic in the bag
        BagStream stream;
        std::uint64_t depth{0};  // how many messages are noted
        std::map<Order, BagMessage> messages;
        std::map<std::string, Order> last_of_frame;
        std::map<Order, std::size_t> frame_counts;  // of which a message is the last

        void keep_newest(Order order, BagMessage message);
        void keep_by_frame(Order order, const BagMessage& message, ByteView payload);
    };

    Candidates& candidates_of(const exchange::McapReader& reader, std::uint16_t channel_id);
    Status add_message(exchange::McapReader& reader, Candidates& candidates, BagMessage message);
    Status read_embedded_metadata(exchange::McapReader& reader);
    [[nodiscard]] BagStream stream_of(Candidates& candidates) const;

    BagMetadata metadata_;
    std::string at_;
    std::optional<std::uint64_t> until_;  // known from the first message on
    std::uint64_t first_time_{std::numeric_limits<std::uint64_t>::max()};
    std::uint64_t last_time_{0};
    std::uint64_t message_count_{0};
    std::uint64_t noted_{0};  // messages and frames, over all candidates
    std::map<std::pair<std::string, std::string>, Candidates> candidates_;  // by topic and type
};

}  // namespace durability::ctl
