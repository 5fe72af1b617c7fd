// A line on the control socket: what is taken for a request is one that can be written and read
// again. The same line as a reply, which a client reads.
#include "control/protocol.hpp"

#include <concepts>
#include <cstdlib>
#include <string_view>

using namespace durability;
using namespace durability::control;

namespace {

void require(bool condition) {
    if (!condition) std::abort();
}

// What is read as a reply can be written and read again.
template <class Data, class... Others>
void read_as(std::string_view line) {
    if (const auto reply = decode_reply<Data>(line)) {
        const auto again = decode_reply<Data>(encode_reply(encode_data(reply->data)));
        require(again.has_value());
        if constexpr (std::equality_comparable<Data>) require(again->data == reply->data);
    }
    (read_as<Others>(line), ...);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view line(reinterpret_cast<const char*>(data), size);
    const auto request = decode_request(line);
    if (request) {
        const auto again = decode_request(encode(*request));
        require(again && *again == *request);
    } else {
        // The refusal goes back to whoever sent the line, whatever it contained.
        const auto reply = decode_reply(encode_reply(request.error()));
        require(!reply && !reply.error().text().empty());
    }
    // Printed by durabilityctl.
    if (const auto reply = decode_reply(line))
        require(decode_reply(encode_reply(reply->json)).has_value());
    read_as<ServiceStatus, EventPage, PurgeOutcome, CompactionOutcome, InstanceList, Explanation>(
        line);
    read_as<ReloadVerdict, Shown, MetricsPage, TopicRules, GroupCount, PendingOptions>(line);
    read_as<Histories, Feed, PutOutcome>(line);
    if (const auto header = decode_reply<PieceHeader>(line))
        require(header->data.bytes <= largest_description);
    return 0;
}
