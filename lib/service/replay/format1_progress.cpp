#include "service/replay/format1_progress.hpp"

#include "base/byte_reader.hpp"

#include <map>
#include <optional>
#include <set>
#include <utility>

namespace durability::service {
namespace {

constexpr std::uint8_t format1_key = letter_of(store::RecordType::format1_progress);

struct Format1Reader {
    Guid guid;
    EntityId replay_writer;
    Covered covered;  // up to the reader's match
};

std::optional<Format1Reader> decode_format1_reader(ByteView value) {
    ByteReader in(value);
    Format1Reader reader;
    reader.guid = guid_from_octets(in.octets<16>());
    reader.replay_writer.value = in.u32();
    const Arrival matched = in.u64();
    const Arrival acknowledged = in.u64();
    std::vector<ArrivalRange> missing;
    if (acknowledged < matched) missing.push_back({acknowledged + 1, matched});
    const std::uint32_t open_ranges = in.remaining() > 0 ? in.u32() : 0;
    for (std::uint32_t i = 0; i < open_ranges && in.ok(); ++i) {
        const ArrivalRange range{in.u64(), in.u64()};
        if (range.first == 0 || range.first > range.last || range.last > matched)
            return std::nullopt;
        missing.push_back(range);
    }
    if (!in.ok() || in.remaining() != 0 || matched == store::max_arrival) return std::nullopt;
    reader.covered.until = matched;
    reader.covered.miss_only(ArrivalSet(std::move(missing)));
    return reader;
}

}  // namespace

Format1Progress convert_format1_progress(std::span<const store::Record> records) {
    Format1Progress result;
    std::map<std::pair<EntityId, Guid>, Covered> readers;
    for (const store::Record& record : records) {
        if (record.kind != store::RecordKind::readers || record.key.empty() ||
            record.key[0] != format1_key)
            continue;
        result.obsolete_keys.push_back(record.key);
        if (auto reader = decode_format1_reader(record.value))
            readers[{reader->replay_writer, reader->guid}] = std::move(reader->covered);
    }
    if (readers.empty()) return result;

    std::set<Buffer> peers;
    for (const store::Record& record : records) {
        if (record.kind == store::RecordKind::peer) peers.insert(record.key);
        if (record.kind != store::RecordKind::readers) continue;
        if (const auto current = decode_covered(record.key, record.value)) {
            for (const auto& [guid, covered] : current->readers)
                readers.erase({current->replay_writer, guid});
        }
    }
    for (auto& [key, covered] : readers) {
        const auto& [writer, guid] = key;
        // A remembered peer was present to the end, and got later samples from their writers. For
        // any other, format 1 does not say when its lease expired, so it may miss all of those.
        if (peers.contains(peer_key(guid.prefix))) {
            covered.come(covered.until);
            covered.is_begun = true;
        }
        result.participants.push_back({writer, guid.prefix, {{guid, std::move(covered)}}});
    }
    return result;
}

}  // namespace durability::service
