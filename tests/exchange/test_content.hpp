// The content of a topic as a value.
#pragma once

#include "exchange/state_writer.hpp"
#include "model/topic_content.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace durability::test {

struct OwnedSample {
    std::uint32_t writer{0};
    Arrival arrival{0};
    SampleMeta meta{};
    WallTime received{};
    Buffer payload{};
    friend bool operator==(const OwnedSample&, const OwnedSample&) = default;
};

struct Content {
    TopicDescription description;
    std::vector<OwnedSample> samples;
    friend bool operator==(const Content&, const Content&) = default;

    // A latched topic with one writer, and no samples yet.
    explicit Content(const std::string& topic,
                     const std::string& type = "std_msgs::msg::dds_::String_") {
        description.topic = topic;
        GroupMeta& group = description.groups.emplace_back();
        group.key.topic = topic;
        group.key.type = type;
        group.qos.durability = DurabilityKind::transient_local;
        group.qos.reliability = ReliabilityKind::reliable;
        description.writers.emplace_back().guid.entity.value = 0x103;
    }

    explicit Content(ContentSource& source) : description(source.description()) {
        while (true) {
            const auto next = source.next();
            if (!next) FAIL(next.error().text());
            if (*next == nullptr) return;
            const auto& [writer, arrival, meta, received, payload] = **next;
            samples.push_back({writer, arrival, meta, received, {payload.begin(), payload.end()}});
        }
    }

    OwnedSample& add(Buffer payload, std::uint32_t writer = 0) {
        description.revision = {samples.size() + 1, samples.size() + 1};
        description.payload_bytes += payload.size();
        SampleMeta meta;
        meta.id = {description.writers.at(writer).guid,
                   SequenceNumber{static_cast<std::int64_t>(samples.size()) + 1}};
        meta.source_timestamp = {1'700'000'000, static_cast<std::uint32_t>(samples.size())};
        return samples.emplace_back(
            OwnedSample{writer, samples.size() + 1, meta, {}, std::move(payload)});
    }

    [[nodiscard]] std::vector<Buffer> payloads() const {
        std::vector<Buffer> all(samples.size());
        std::ranges::transform(samples, all.begin(), &OwnedSample::payload);
        return all;
    }
};

class ContentReader final : public ContentSource {
  public:
    explicit ContentReader(const Content& content) : content_(content) {}

    [[nodiscard]] const TopicDescription& description() const override {
        return content_.description;
    }
    [[nodiscard]] Result<const ContentSample*> next() override {
        if (next_ == content_.samples.size()) return nullptr;
        const auto& [writer, arrival, meta, received, payload] = content_.samples[next_++];
        sample_ = {writer, arrival, meta, received, payload};
        return &sample_;
    }

  private:
    const Content& content_;
    std::size_t next_{0};
    ContentSample sample_;
};

inline constexpr WallTime test_moment{std::chrono::seconds{1'700'000'100}};

inline Buffer state_file_of(const std::vector<Content>& topics) {
    exchange::MemorySink sink;
    exchange::StateWriter writer(sink, {test_moment});
    for (const Content& topic : topics) {
        ContentReader first_pass(topic);
        ContentReader second_pass(topic);
        REQUIRE(writer.add(second_pass, exchange::find_disposed(first_pass).value()));
    }
    REQUIRE(writer.finish());
    return sink.take();
}

// A serialized std_msgs/String, padded to four bytes.
inline Buffer string_message(std::string_view text) {
    Buffer bytes{0, 1, 0, 0};
    ByteWriter out(bytes);
    out.u32(static_cast<std::uint32_t>(text.size() + 1));
    out.bytes(bytes_of(text));
    out.u8(0);
    out.align(4);
    return bytes;
}

// A CDR header and bytes that do not compress.
inline Buffer noise(std::size_t size, std::uint64_t seed) {
    Buffer bytes(size);
    for (std::size_t at = 4; at + 4 <= size; at += 4) {
        seed = seed * 6'364'136'223'846'793'005ULL + 1;
        const auto word = static_cast<std::uint32_t>(seed >> 32U);
        std::memcpy(bytes.data() + at, &word, 4);
    }
    return bytes;
}

}  // namespace durability::test
