// One file of a bag, whatever its storage: its messages in the order of recording.
#pragma once

#include "exchange/mcap_reader.hpp"
#include "model/group.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::state {

struct BagChannel {
    std::string topic{};  // the next two as well: as the recorder wrote them
    std::string type{};
    std::string encoding{};
    std::string offered_qos{};  // YAML
    std::string type_hash{};
    bool is_secured{false};  // see exchange::secured_key
    MessageDefinition definition{};
};

struct BagEntry {
    const BagChannel* channel{nullptr};  // valid until the file's rest()
    exchange::Place place{};             // in a database, `offset` is the row
    std::uint64_t log_time{0};           // nanoseconds since 1970
    std::uint64_t publish_time{0};       // 0: not recorded
    std::uint64_t size{0};               // as stored, so possibly compressed
};

// Errors: corrupt (with the place), and those of the source.
class BagFile {
  public:
    virtual ~BagFile() = default;

    // Before the first next(), which may then pass over messages of other topics. Returns the
    // earliest and the latest log time of each part that it passes over.
    [[nodiscard]] virtual std::vector<std::uint64_t> narrow(
        const std::function<bool(const std::string& topic)>& /*is_wanted*/) {
        return {};
    }
    // Null after the last whole message. The entry is valid until the next call.
    [[nodiscard]] virtual Result<const BagEntry*> next() = 0;
    // Of the entry that next() gave, at most once. Valid until the next call, as is the next one.
    [[nodiscard]] virtual Result<ByteView> payload() = 0;
    // After the last message.
    [[nodiscard]] virtual Result<ByteView> payload_at(const exchange::Place& place) = 0;
    // The copies of metadata.yaml that the file has shown since the last call.
    [[nodiscard]] virtual std::vector<std::string> take_metadata() = 0;
    // After the last message: where the data ends, if a crash has cut the file short.
    [[nodiscard]] virtual std::optional<std::uint64_t> cut() const = 0;
    // After the last message, and before rest(): all topics, also those without messages.
    [[nodiscard]] virtual std::vector<std::string> declared_topics() = 0;
    // After the last message.
    [[nodiscard]] virtual std::uint64_t attachment_count() const { return 0; }
    // Frees the buffers until the next payload_at().
    virtual void rest() = 0;
};

[[nodiscard]] std::unique_ptr<BagFile> mcap_bag_file(std::shared_ptr<exchange::Source> source);

// `write_ahead_log` is the database's "-wal" file, or null. Further error: unsupported (the
// database is no bag).
[[nodiscard]] Result<std::unique_ptr<BagFile>> sqlite_bag_file(
    std::shared_ptr<exchange::Source> source, std::shared_ptr<exchange::Source> write_ahead_log);

}  // namespace durability::state
