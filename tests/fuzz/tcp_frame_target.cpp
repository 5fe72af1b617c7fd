// The bytes of a TCP connection: frames, and the control messages in them.
#include "wire/tcp_frame.hpp"

#include <cstdlib>

using namespace durability;
using namespace durability::wire;

namespace {

void require(bool condition) {
    if (!condition) std::abort();
}

// An answer is exactly one control frame.
void check_control(ByteView body) {
    Buffer answer;
    const auto control = answer_tcp_control(body, answer);
    if (answer.empty()) return;
    require(control == TcpControl::none);
    const auto frame = decode_tcp_frame(answer).value_or(std::nullopt);
    require(frame && frame->logical_port == 0 &&
            tcp_header_size + frame->body.size() == answer.size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    ByteView stream(data, size);
    while (const auto frame = decode_tcp_frame(stream).value_or(std::nullopt)) {
        const std::size_t length = tcp_header_size + frame->body.size();
        require(frame->body.size() <= max_tcp_body_size && length <= stream.size());
        // A part of a frame is incomplete, never an error.
        const auto part = decode_tcp_frame(stream.first(length - 1));
        require(part && !*part);
        if (frame->logical_port == 0) check_control(frame->body);
        stream = stream.subspan(length);
    }
    return 0;
}
