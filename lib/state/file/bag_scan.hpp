// Reads the files of a bag once, and notes where the messages lie that make up its latched state
// at one moment. It keeps no payloads.
#pragma once

#include "state/file/bag_file.hpp"
#include "state/file/bag_metadata.hpp"
#include "state/recording.hpp"

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace durability::state {

struct BagMessage {
    std::shared_ptr<BagFile> file;
    exchange::Place place;
    std::uint64_t time{0};  // of its publication, or else of its recording
    std::uint64_t size{0};  // as stored
};

// The messages of one topic and type.
struct BagStream {
    std::string topic;  // DDS names
    std::string type;
    std::string type_hash;
    MessageDefinition definition;
    std::string obstacle;  // why the messages are of no use; may be empty
    OfferedQos qos;
    // A bag does not tell publishers apart. Of tf_static each message stands for one.
    bool is_static_transforms{false};
    std::vector<BagMessage> messages;  // oldest first
    std::uint64_t recorded{0};         // all messages up to the moment
};

struct BagState {
    WallTime moment{};
    std::vector<BagStream> streams;  // by topic; each has messages
    std::optional<RecordingCut> cut;
    std::vector<TopicSummary> empty_topics;
    std::uint64_t largest_message{UINT64_MAX};  // see RecordingOptions
};

class BagScan {
  public:
    // `options` must outlive the scan.
    BagScan(BagMetadata metadata, const RecordingOptions& options)
        : metadata_(std::move(metadata)), options_(options) {}

    // In the order of recording. Errors: those of BagFile; resource_limit.
    Status add_file(const std::shared_ptr<BagFile>& file);
    // The bag ends here, because a later file would leave a gap in the state.
    void end_at_cut(const std::string& file, std::uint64_t offset);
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

    Candidates& candidates_of(const BagChannel& channel);
    void note_time(std::uint64_t log_time);
    Status add_message(const std::shared_ptr<BagFile>& file,
                       Candidates& candidates,
                       const BagEntry& entry);
    [[nodiscard]] BagStream stream_of(Candidates& candidates) const;
    [[nodiscard]] std::vector<TopicSummary> empty_topics() const;

    BagMetadata metadata_;
    const RecordingOptions& options_;
    std::set<std::string> declared_;  // the topics of all files, by their names in the bag
    std::optional<RecordingCut> cut_;
    std::optional<std::uint64_t> until_;  // known from the first message on
    std::uint64_t first_time_{std::numeric_limits<std::uint64_t>::max()};
    std::uint64_t last_time_{0};
    std::uint64_t message_count_{0};
    std::uint64_t noted_{0};  // messages and frames, over all candidates
    std::map<std::pair<std::string, std::string>, Candidates> candidates_;  // by topic and type
};

}  // namespace durability::state
