#include "sim/run_digest.hpp"

#include "base/crc32c.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <string>

namespace durability::test {
namespace {

std::uint32_t crc_of_text(const std::string& text, std::uint32_t crc) {
    return crc32c({reinterpret_cast<ByteView::const_pointer>(text.data()), text.size()}, crc);
}

}  // namespace

std::unique_ptr<RunDigest> RunDigest::if_requested(const FaultyFileSystem& files) {
    if (std::getenv("DURABILITYD_SIM_DIGEST") == nullptr) return nullptr;
    return std::make_unique<RunDigest>(files);
}

// The files need another hash function: a CRC cannot tell apart frames that end with their own CRC.
RunDigest::~RunDigest() {
    std::uint32_t stored = 0;
    for (const std::string& path : files_.files()) {
        const Buffer content = files_.content(path).value();
        const std::size_t hash = std::hash<std::string_view>{}(
            {reinterpret_cast<const char*>(content.data()), content.size()});
        stored = crc_of_text(path + std::to_string(hash), stored);
    }
    fmt::print("digest datagrams={:08x} events={:08x} files={:08x}\n", datagrams_, events_, stored);
}

void RunDigest::add(const rtps::Transmit& transmit, MonoTime now) {
    std::string envelope = std::to_string(now.time_since_epoch().count());
    for (const Locator& to : transmit.to)
        envelope += to_string(to);
    datagrams_ = crc32c(transmit.datagram, crc_of_text(envelope, datagrams_));
}

void RunDigest::add(const Event& event) {
    events_ = crc_of_text(to_line(event), events_);
}

}  // namespace durability::test
