#include "model/sample_decoder.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <numeric>

#include <malloc.h>

namespace sample_decoder_test {

using namespace durability;

TopicDescription with_one_writer() {
    TopicDescription description;
    description.writers.resize(1);
    return description;
}

Buffer header_for(std::uint32_t payload_size) {
    Buffer header;
    encode_sample_header({}, header);
    set_payload_size(header, payload_size);
    return header;
}

TEST_CASE("a sample's claimed size reserves no memory before its payload arrives") {
    const TopicDescription description = with_one_writer();
    SampleDecoder decoder(description, unlimited);
    Buffer stream = header_for(2U << 30U);
    stream.resize(stream.size() + 1'000);
    const std::size_t mapped_before = ::mallinfo2().hblkhd;
    decoder.feed(stream);
    CHECK(decoder.next().value() == nullptr);
    CHECK_FALSE(decoder.is_between_samples());
    CHECK(::mallinfo2().hblkhd < mapped_before + (1U << 20U));
}

TEST_CASE("a large sample is decoded from pieces of any size") {
    const std::size_t piece_size = GENERATE(1U, 100U, 1'600U, 65'536U);
    Buffer payload(100'000);
    std::iota(payload.begin(), payload.end(), std::uint8_t{0});
    Buffer stream = header_for(static_cast<std::uint32_t>(payload.size()));
    stream.insert(stream.end(), payload.begin(), payload.end());

    const TopicDescription description = with_one_writer();
    SampleDecoder decoder(description, unlimited);
    const ContentSample* sample = nullptr;
    for (std::size_t at = 0; at < stream.size(); at += piece_size) {
        decoder.feed(ByteView(stream).subspan(at, std::min(piece_size, stream.size() - at)));
        sample = decoder.next().value();
    }
    REQUIRE(sample != nullptr);
    CHECK(std::ranges::equal(sample->payload, payload));
    CHECK(decoder.is_between_samples());
}

}  // namespace sample_decoder_test
