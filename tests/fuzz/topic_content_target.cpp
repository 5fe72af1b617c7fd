// The raw bytes of a put: a length, a description of that length, and samples. What is accepted can
// be written and read again, and the samples do not depend on where the pieces end.
#include "base/byte_reader.hpp"
#include "model/sample_decoder.hpp"

#include <algorithm>
#include <cstdlib>

using namespace durability;

namespace {

void require(bool condition) {
    if (!condition) std::abort();
}

// The samples up to the first error, encoded again.
Buffer decode_in_pieces(const TopicDescription& description, ByteView bytes, std::size_t size) {
    constexpr std::uint64_t largest_payload = 4'096;
    SampleDecoder decoder(description, largest_payload);
    Buffer again;
    for (;;) {
        const auto sample = decoder.next();
        if (!sample || (*sample == nullptr && bytes.empty())) return again;
        if (*sample == nullptr) {
            const ByteView piece = bytes.first(std::min(size, bytes.size()));
            bytes = bytes.subspan(piece.size());
            decoder.feed(piece);
            continue;
        }
        const ByteView payload = (*sample)->payload;
        require((*sample)->writer < description.writers.size() &&
                payload.size() <= largest_payload);
        encode_sample_header(**sample, again);
        again.insert(again.end(), payload.begin(), payload.end());
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    ByteReader in({data, size});
    const auto description = decode_description(in.take(in.u16()));
    if (!description) return 0;
    Buffer encoded;
    encode_description(*description, encoded);
    require(decode_description(encoded) == description);
    const ByteView samples = in.rest();
    const Buffer whole = decode_in_pieces(*description, samples, size);
    require(whole.size() <= samples.size() &&
            std::equal(whole.begin(), whole.end(), samples.begin()));
    for (const std::size_t piece : {1U, 50U})
        require(decode_in_pieces(*description, samples, piece) == whole);
    return 0;
}
