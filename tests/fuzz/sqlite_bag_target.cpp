// Bytes as a bag's SQLite database, also compressed with zstd as a file or as one message.
#include "state/file/bag_content.hpp"
#include "state/file/bag_scan.hpp"
#include "state/file/zstd_data.hpp"

#include <cstdlib>

using namespace durability;

namespace {

constexpr std::uint64_t largest_unpacked = 1U << 20U;

void read_as_bag(const std::shared_ptr<exchange::Source>& source) {
    auto file = state::sqlite_bag_file(source, nullptr);
    const state::RecordingOptions options;
    state::BagScan scan({}, options);
    if (!file || !scan.add_file(*std::move(file))) return;
    const auto bag = state::recording_of(scan.finish().value());
    const auto topics = bag->topics().value();
    for (const state::TopicSummary& topic : topics) {
        if (!topic.obstacle.empty()) continue;
        const auto content = bag->content(topic.topic, 0);
        while (content && (*content)->next().value_or(nullptr) != nullptr) {
        }
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const ByteView bytes(data, size);
    const auto source = std::make_shared<exchange::MemorySource>(bytes);
    if (!state::is_zstd(bytes)) {
        read_as_bag(source);
        return 0;
    }
    Buffer space;
    const auto message = state::unpack_message(bytes, largest_unpacked, space);
    if (message && message->size() > largest_unpacked) std::abort();
    if (!message && message.error().code == Errc::resource_limit) return 0;
    if (const auto file = state::unpack_file(*source)) read_as_bag(file->content);
    return 0;
}
