// Bytes as a bag's MCAP file, as a state file, and as the YAML of a bag. Damage is reported with an
// offset, and what passed the check can be read.
#include "state/file/bag_content.hpp"
#include "state/file/bag_metadata.hpp"
#include "state/file/bag_scan.hpp"

#include "exchange/state_file.hpp"
#include "exchange/state_writer.hpp"

#include <cstdlib>

using namespace durability;

namespace {

// Keeps the fuzzer below its own limits of memory and time.
constexpr exchange::ReadLimits fuzz_limits{1U << 20U, 1U << 20U, 4U << 20U};

void require(bool condition) {
    if (!condition) std::abort();
}

void require_offset(const Error& error) {
    require(error.code != Errc::corrupt || error.detail.find("offset") != std::string::npos);
}

// McapReader does not look into messages, so a sound file may have such a message.
bool is_about_compressed_message(const Error& error) {
    return error.detail.starts_with("a compressed message is") ||
           error.detail.starts_with("a message decompresses to");
}

void require_round_trip(ContentSource& content) {
    const auto bytes = exchange::to_state_file(content, WallTime{});
    require(bytes.has_value());
    exchange::MemorySource source(*bytes);
    const auto file = exchange::StateFile::open(source);
    require(file && (*file)->topics().size() == 1);
    require(exchange::to_state_file(*(*file)->content(0), WallTime{}).value_or(Buffer{}) == *bytes);
}

bool is_within_limits(exchange::Source& source) {
    exchange::McapReader reader(source, fuzz_limits);
    while (true) {
        const auto record = reader.next();
        if (!record) require_offset(record.error());
        if (!record || !record->has_value()) return record.has_value();
    }
}

void read_as_state(exchange::Source& source) {
    const auto file = exchange::StateFile::open(source, fuzz_limits);
    if (!file) return require_offset(file.error());
    for (std::size_t i = 0; i < (*file)->topics().size(); ++i)
        require_round_trip(*(*file)->content(i));
}

void read_quickly(exchange::Source& source) {
    const auto file = exchange::StateFile::open_quickly(source, fuzz_limits);
    if (!file) return require_offset(file.error());
    for (std::size_t i = 0; i < (*file)->topics().size(); ++i) {
        if (auto read = exchange::read_through(*(*file)->content(i)); !read)
            require_offset(read.error());
    }
}

void read_as_bag(const std::shared_ptr<exchange::Source>& source) {
    const state::RecordingOptions options;
    state::BagScan scan({}, options);
    if (const auto added = scan.add_file(state::mcap_bag_file(source)); !added)
        return require(is_about_compressed_message(added.error()));
    const auto bag = state::recording_of(scan.finish().value());
    const auto topics = bag->topics().value();
    for (const state::TopicSummary& topic : topics) {
        if (!topic.obstacle.empty()) continue;
        const auto content = bag->content(topic.topic, 0);
        if (content) {
            require_round_trip(**content);
        } else if (!is_about_compressed_message(content.error())) {
            require_offset(content.error());
        }
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size > 0 && data[0] != exchange::mcap_magic[0]) {
        const std::string_view text(reinterpret_cast<const char*>(data), size);
        require(state::parse_offered_qos(text).depth <= state::most_bag_messages);
        for (const auto& file :
             state::parse_bag_metadata(text).value_or(state::BagMetadata{}).files)
            require(file.find('/') == std::string::npos);
        return 0;
    }
    const auto source = std::make_shared<exchange::MemorySource>(ByteView(data, size));
    read_as_state(*source);
    read_quickly(*source);
    if (is_within_limits(*source)) read_as_bag(source);
    return 0;
}
