#include "base/crc32c.hpp"

#include <boost/crc.hpp>

#include <array>
#include <cstring>

#if defined(__x86_64__)
#include <nmmintrin.h>
#elif defined(__aarch64__)
#include <arm_acle.h>
#include <sys/auxv.h>
#endif

namespace durability {
namespace {

#if defined(__x86_64__)
#define DURABILITY_CRC_TARGET __attribute__((target("sse4.2")))
bool have_instruction() {
    return __builtin_cpu_supports("sse4.2") != 0;
}
using State = std::uint64_t;  // as the instruction gives it; the upper half is zero
DURABILITY_CRC_TARGET inline State take_word(State state, std::uint64_t word) {
    return _mm_crc32_u64(state, word);
}
DURABILITY_CRC_TARGET inline State take_half(State state, std::uint32_t half) {
    return _mm_crc32_u32(static_cast<std::uint32_t>(state), half);
}
DURABILITY_CRC_TARGET inline State take_octet(State state, std::uint8_t octet) {
    return _mm_crc32_u8(static_cast<std::uint32_t>(state), octet);
}
#elif defined(__aarch64__)
#define DURABILITY_CRC_TARGET __attribute__((target("+crc")))
bool have_instruction() {
    return (::getauxval(AT_HWCAP) & (1UL << 7U)) != 0;
}  // HWCAP_CRC32
using State = std::uint32_t;
DURABILITY_CRC_TARGET inline State take_word(State state, std::uint64_t word) {
    return __crc32cd(state, word);
}
DURABILITY_CRC_TARGET inline State take_half(State state, std::uint32_t half) {
    return __crc32cw(state, half);
}
DURABILITY_CRC_TARGET inline State take_octet(State state, std::uint8_t octet) {
    return __crc32cb(state, octet);
}
#endif

#if defined(DURABILITY_CRC_TARGET)
DURABILITY_CRC_TARGET inline State take_word_at(State state, const std::uint8_t* at) {
    std::uint64_t word = 0;
    std::memcpy(&word, at, 8);
    return take_word(state, word);
}

// The instruction can begin a word in each cycle, and needs three for its result. So three blocks
// are taken side by side; what the first ones come to is moved over the blocks behind them.
constexpr std::size_t block = 1'024;

// What becomes of a state over a block of zeros, by octets of the state. The state is a polynomial
// and this is linear: the parts are put together with XOR.
class Shift {
  public:
    DURABILITY_CRC_TARGET Shift() {
        for (std::size_t octet = 0; octet < parts_.size(); ++octet) {
            for (std::uint32_t value = 0; value < 256; ++value) {
                State state = value << (8 * octet);
                for (std::size_t i = 0; i < block; i += 8)
                    state = take_word(state, 0);
                parts_[octet][value] = state & 0xffff'ffffU;
            }
        }
    }
    [[nodiscard]] State operator()(State state) const {
        return parts_[0][state & 0xffU] ^ parts_[1][(state >> 8U) & 0xffU] ^
               parts_[2][(state >> 16U) & 0xffU] ^ parts_[3][state >> 24U];
    }

  private:
    std::array<std::array<std::uint32_t, 256>, 4> parts_{};
};

DURABILITY_CRC_TARGET std::uint32_t of_short(ByteView bytes, State state) {
    const std::uint8_t* at = bytes.data();
    std::size_t left = bytes.size();
    for (; left >= 8; at += 8, left -= 8)
        state = take_word_at(state, at);
    if (left >= 4) {
        std::uint32_t half = 0;
        std::memcpy(&half, at, 4);
        state = take_half(state, half);
        at += 4;
        left -= 4;
    }
    for (; left > 0; ++at, --left)
        state = take_octet(state, *at);
    return ~state & 0xffff'ffffU;
}

[[gnu::noinline]] DURABILITY_CRC_TARGET std::uint32_t of_long(ByteView bytes, State state) {
    static const Shift shift;
    for (; bytes.size() >= 3 * block; bytes = bytes.subspan(3 * block)) {
        const std::uint8_t* const at = bytes.data();
        State second = 0;
        State third = 0;
        for (std::size_t i = 0; i < block; i += 8) {
            state = take_word_at(state, at + i);
            second = take_word_at(second, at + block + i);
            third = take_word_at(third, at + 2 * block + i);
        }
        state = shift(shift(state) ^ second) ^ third;
    }
    return of_short(bytes, state);
}

// Most bodies are short: for them nothing is put on the stack.
DURABILITY_CRC_TARGET std::uint32_t with_instruction(ByteView bytes, std::uint32_t crc) {
    const State state = ~crc;
    return bytes.size() < 3 * block ? of_short(bytes, state) : of_long(bytes, state);
}
#endif

std::uint32_t reflected(std::uint32_t value) {
    std::uint32_t result = 0;
    for (unsigned bit = 0; bit < 32; ++bit)
        result |= ((value >> bit) & 1U) << (31U - bit);
    return result;
}

}  // namespace

std::uint32_t crc32c_portable(ByteView bytes, std::uint32_t crc) {
    // Boost wants the remainder before the final inversion and reflection; both are involutions.
    using Crc = boost::crc_optimal<32, 0x1edc6f41, 0xffffffff, 0xffffffff, true, true>;
    Crc state(reflected(~crc));
    state.process_bytes(bytes.data(), bytes.size());
    return state.checksum();
}

std::uint32_t crc32c(ByteView bytes, std::uint32_t crc) {
#if defined(DURABILITY_CRC_TARGET)
    static const bool instruction = have_instruction();
    if (instruction) return with_instruction(bytes, crc);
#endif
    return crc32c_portable(bytes, crc);
}

}  // namespace durability
