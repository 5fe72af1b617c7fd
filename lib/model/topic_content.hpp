// The retained state of one topic, as it leaves and enters a store: a description, and then the
// samples one by one in arrival order. Values and their encoding; no I/O.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "durability/error.hpp"
#include "model/group.hpp"
#include "model/sample.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability {

// Equal revisions of one topic in one store mean equal content, also across restarts.
struct Revision {
    Arrival newest{0};  // of the retained samples
    std::uint64_t samples{0};
    friend bool operator==(const Revision&, const Revision&) = default;
};
// "1207:1"
[[nodiscard]] std::string to_string(const Revision& revision);
[[nodiscard]] std::optional<Revision> parse_revision(std::string_view text);

// The QoS of one writer that decides what is retained of its samples.
struct WriterQos {
    QosDuration lifespan{infinite_qos_duration};
    std::int32_t ownership_strength{0};
    // The writer's own history, which replaces that of the contract. Empty: the contract's holds.
    std::optional<History> history{};
    friend bool operator==(const WriterQos&, const WriterQos&) = default;
};

// A source writer with retained samples.
struct ContentWriter {
    std::uint32_t group{0};          // index into TopicDescription::groups
    Guid guid{};                     // a put ignores it and makes a new one
    std::string node{};              // of ROS 2; empty: not known
    std::optional<WriterQos> qos{};  // empty: the group's QoS holds
    VendorId vendor{vendor::unknown};
    // It ran on another host than the daemon, so confined readers did not get its samples. Only a
    // restore keeps that. Encoded only with `qos`.
    bool is_remote{false};
    friend bool operator==(const ContentWriter&, const ContentWriter&) = default;
};

// A put takes key, QoS and type descriptions from a group; contract and storage are the receiver's.
// For a topic that was never recorded, set key.topic, key.type, key.durability and qos.
struct TopicDescription {
    std::string topic{};  // the DDS name, equal to key.topic of every group
    std::vector<GroupMeta> groups{};
    std::vector<ContentWriter> writers{};
    // A put ignores these two.
    Revision revision{};
    std::uint64_t payload_bytes{0};
    friend bool operator==(const TopicDescription&, const TopicDescription&) = default;

    // Whether any group was recorded under DDS Security.
    [[nodiscard]] bool is_protected() const;
};

struct ContentSample {
    std::uint32_t writer{0};  // index into TopicDescription::writers
    Arrival arrival{0};       // a put ignores it
    // A put ignores meta.id and numbers each writer's samples from 1. Consecutive samples of a
    // writer with equal coherent_set stay one set.
    SampleMeta meta{};
    WallTime received{};  // a put sets it to the time of the put
    ByteView payload{};   // with its encapsulation header; borrowed
};

// A topic's content at one moment, from a daemon or from a stopped store.
class ContentSource {
  public:
    ContentSource() = default;
    ContentSource(const ContentSource&) = delete;
    ContentSource& operator=(const ContentSource&) = delete;
    virtual ~ContentSource() = default;

    [[nodiscard]] virtual const TopicDescription& description() const = 0;
    // Null after the last of description().revision.samples samples. The sample and its payload are
    // valid until the next call. After an error the content is incomplete.
    [[nodiscard]] virtual Result<const ContentSample*> next() = 0;
    // In place of all calls of next(): the first sample, perhaps with only the beginning of its
    // payload. That is checked only if the content is a version's, whose pieces have checksums.
    [[nodiscard]] virtual Result<const ContentSample*> front() { return next(); }
};

// The encodings are stable: files contain them. The encoders append to `out`.
void encode_description(const TopicDescription& description, Buffer& out);
// Nothing for malformed bytes, an index out of range, or a group of another topic.
[[nodiscard]] std::optional<TopicDescription> decode_description(ByteView bytes);

// An encoded sample is a header of at most this size, and then the payload.
inline constexpr std::size_t largest_sample_header = 128;
// The header has all but the payload's bytes and meta.id.writer, which `writer` implies.
void encode_sample_header(const ContentSample& sample, Buffer& out);
// For a header that was encoded before its payload was read.
void set_payload_size(std::span<std::uint8_t> header, std::uint32_t size);
struct SampleHeader {
    ContentSample sample;  // without payload and meta.id.writer
    std::size_t size{0};   // of the header
    std::uint32_t payload_size{0};
};
// Of the header at the start of `bytes`. Nothing: malformed or incomplete.
[[nodiscard]] std::optional<SampleHeader> decode_sample_header(ByteView bytes);
// Removes a header and its payload from the start of `bytes`. Returns false if they are malformed
// or incomplete, or name no writer of the description.
[[nodiscard]] bool take_sample(ByteView& bytes,
                               const TopicDescription& description,
                               ContentSample& sample);

}  // namespace durability
