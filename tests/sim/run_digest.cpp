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

// Only the size of a file counts, because logs have random salts.
RunDigest::~RunDigest() {
    std::uint32_t stored = records_;
    for (const std::string& path : files_.files())
        stored =
            crc_of_text(fmt::format("{} {}", path, files_.content(path).value().size()), stored);
    fmt::print("digest datagrams={:08x} events={:08x} files={:08x}\n", datagrams_, events_, stored);
}

void RunDigest::add(const store::Command& command) {
    const auto add_record = [this](const char* verb, const auto& record, ByteView value) {
        const std::string heading =
            fmt::format("{} {} {}", verb, static_cast<int>(record.kind), record.key.size());
        records_ = crc32c(value, crc32c(record.key, crc_of_text(heading, records_)));
    };
    if (const auto* save = std::get_if<store::SaveRecord>(&command))
        add_record("save", *save, save->value);
    if (const auto* erase = std::get_if<store::EraseRecord>(&command))
        add_record("erase", *erase, {});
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
