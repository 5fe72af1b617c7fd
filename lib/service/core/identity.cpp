#include "service/core/identity.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "discovery/parameter_walk.hpp"
#include "model/address_codec.hpp"
#include "store/api/commands.hpp"

#include <algorithm>
#include <iterator>

namespace durability::service {
namespace {

// Of a reader in a record of progress_key().
constexpr std::uint8_t flag_begun = 1;
constexpr std::uint8_t flag_prefix = 2;  // its own follows: it is of another participant
constexpr std::uint8_t flag_crossed = 4;
constexpr std::uint8_t flag_entries = 8;
constexpr std::size_t most_entries = 16;
constexpr Guid vetoed_key{{}, {0xfffffffd}};

// The members of Progress that are stored as entries with a GUID and an arrival.
std::map<Guid, Arrival> entries_of(const Guid& reader, const Progress& progress) {
    std::map<Guid, Arrival> entries = progress.join.lacks;
    if (progress.reached != store::max_arrival) entries[reader] = progress.reached;
    if (progress.is_vetoed) entries[vetoed_key] = 0;
    return entries;
}
// No machine has more; a record that claims so is not ours.
constexpr std::size_t max_addresses = 4'096;

Buffer process_key(std::uint8_t kind, EntityId replay_writer, const GuidPrefix& process) {
    Buffer key{kind};
    ByteWriter out(key);
    out.u32(replay_writer.value);
    out.bytes(process.octets);
    return key;
}
// False when the key is of another kind.
bool read_process_key(ByteView key, std::uint8_t kind, EntityId& writer, GuidPrefix& process) {
    ByteReader in(key);
    if (in.u8() != kind) return false;
    writer.value = in.u32();
    process.octets = in.octets<12>();
    return in.ok() && in.remaining() == 0;
}

void write_arrivals(ByteWriter& out, const ArrivalSet& arrivals) {
    out.varint(arrivals.ranges().size());
    Arrival end = 0;
    for (const ArrivalRange& range : arrivals.ranges()) {
        out.varint(range.first - end);
        out.varint(range.last - range.first);
        end = range.last;
    }
}

// False: there are more than `most` ranges, or they do not ascend up to `last`.
bool read_arrivals(ByteReader& in, std::size_t most, Arrival last, ArrivalSet& arrivals) {
    const std::uint64_t count = in.varint();
    arrivals = {};
    Arrival end = 0;
    for (std::uint64_t i = 0; i < count && in.ok(); ++i) {
        const std::uint64_t hole = in.varint();
        const std::uint64_t more = in.varint();
        if (count > most || hole == 0 || hole > last - end || more > last - end - hole)
            return false;
        arrivals.add(ArrivalRange{end + hole, end + hole + more});
        end += hole + more;
    }
    return true;
}

constexpr std::uint16_t pid_sighting = 0xbf00;
constexpr std::uint16_t pid_discovery_server = 0xbf01;  // one for each
constexpr std::uint16_t pid_ipv6_sources = 0xbf02;
constexpr std::uint16_t pid_ipv6_reached = 0xbf03;
constexpr std::size_t sentinel_size = 4;

void append_ipv6_parameter(Buffer& announcement,
                           std::uint16_t id,
                           std::span<const IpAddress> addresses) {
    const Buffer value = encode_ipv6_addresses(addresses);
    if (value.empty()) return;
    announcement.resize(announcement.size() - sentinel_size);
    wire::ParameterListBuilder list(announcement);
    list.octets(id, value);
    list.finish();
}

void append_sighting(Buffer& announcement, const discovery::Sighting& sighting) {
    if (sighting == discovery::Sighting{}) return;
    Buffer value;
    ByteWriter out(value);
    for (const bool flag : {sighting.uses_multicast, sighting.is_local, sighting.predates_network})
        out.u8(flag ? 1 : 0);
    out.align(4);
    out.bytes(encode(sighting.sources));
    announcement.resize(announcement.size() - sentinel_size);
    wire::ParameterListBuilder list(announcement);
    list.octets(pid_sighting, value);
    for (const discovery::ServerId server : sighting.servers)
        list.u32(pid_discovery_server, server);
    list.finish();
}

discovery::Sighting find_sighting(ByteView announcement) {
    discovery::Sighting sighting;
    const auto take = [&](const wire::Parameter& parameter,
                          std::endian order) -> discovery::Complaint {
        ByteReader in(parameter.value, order);
        if (parameter.id == pid_discovery_server) sighting.servers.push_back(in.u32());
        if (parameter.id == pid_ipv6_sources)
            append_ipv6_addresses(parameter.value, sighting.sources);
        if (parameter.id != pid_sighting) return std::nullopt;
        sighting = {in.u8() != 0, in.u8() != 0, in.u8() != 0};
        in.align(4);
        while (in.remaining() >= 4 && sighting.sources.size() < discovery::Sighting::max_sources)
            sighting.sources.push_back(in.u32());
        return std::nullopt;
    };
    if (discovery::walk_parameters(announcement, take)) return {};
    return sighting;
}

template <class T>
std::optional<T> finished(const ByteReader& in, T value) {
    if (!in.ok() || in.remaining() != 0) return std::nullopt;
    return value;
}

}  // namespace

std::string_view name(Side side) {
    return side == Side::ingest ? "ingest" : "replay";
}

Buffer identity_key(Side side) {
    return {letter_of(store::RecordType::participant), static_cast<std::uint8_t>(side)};
}
Buffer addresses_key() {
    return {letter_of(store::RecordType::addresses)};
}
Buffer ipv6_addresses_key() {
    return {letter_of(store::RecordType::ipv6_addresses)};
}
Buffer machine_key() {
    return {letter_of(store::RecordType::machine)};
}
Buffer counter_key(Side side) {
    return {letter_of(store::RecordType::counters), static_cast<std::uint8_t>(side)};
}

Buffer entity_key(Side side, std::string_view description) {
    Buffer key{letter_of(store::RecordType::entity), static_cast<std::uint8_t>(side)};
    std::ranges::copy(description, std::back_inserter(key));
    return key;
}

Buffer numbers_key(EntityId replay_writer, const GuidPrefix& process) {
    return process_key(letter_of(store::RecordType::numbers), replay_writer, process);
}
Buffer progress_key(EntityId replay_writer, const GuidPrefix& process) {
    return process_key(letter_of(store::RecordType::progress), replay_writer, process);
}

Buffer acknowledged_key(EntityId replay_writer, const GuidPrefix& process) {
    return process_key(letter_of(store::RecordType::acknowledged), replay_writer, process);
}

Buffer peer_key(const GuidPrefix& prefix) {
    return {prefix.octets.begin(), prefix.octets.end()};
}

Buffer standpoint_key(Standpoint standpoint, const GuidPrefix& participant) {
    Buffer key;
    ByteWriter out(key);
    out.u8(static_cast<std::uint8_t>(standpoint));
    out.bytes(participant.octets);
    return key;
}

std::optional<std::pair<Standpoint, GuidPrefix>> standpoint_of_key(ByteView key) {
    GuidPrefix prefix;
    if (key.size() != prefix.octets.size() + 1) return std::nullopt;
    const auto standpoint = static_cast<Standpoint>(key[0]);
    if (standpoint != Standpoint::yields_to && standpoint != Standpoint::takes) return std::nullopt;
    std::copy(key.begin() + 1, key.end(), prefix.octets.begin());
    return std::pair{standpoint, prefix};
}

// Behind the announcement come the IPv4 addresses, and how many: a record without them ends with a
// sentinel, whose last octet is 0. The sighting is a vendor-specific parameter of the announcement.
Buffer encode(const RememberedPeer& peer) {
    Buffer bytes = discovery::encode_participant(peer.data);
    append_sighting(bytes, peer.sighting);
    append_ipv6_parameter(bytes, pid_ipv6_sources, peer.sighting.sources);
    append_ipv6_parameter(bytes, pid_ipv6_reached, peer.reaches_us_at);
    const auto count = std::ranges::count_if(peer.reaches_us_at, &IpAddress::is_v4);
    if (count == 0) return bytes;
    ByteWriter out(bytes);
    out.bytes(encode(peer.reaches_us_at));
    out.u8(static_cast<std::uint8_t>(count));
    return bytes;
}

std::optional<RememberedPeer> decode_peer(ByteView bytes, const wire::StringLimits& limits) {
    auto data = discovery::decode_participant(bytes, limits, vendor::unknown);
    if (!data) return std::nullopt;
    return RememberedPeer{std::move(*data), decode_reached(bytes), find_sighting(bytes)};
}

std::vector<IpAddress> decode_reached(ByteView bytes) {
    const std::size_t count = bytes.empty() ? 0 : bytes.back();
    const std::size_t trailer = count * sizeof(std::uint32_t) + 1;
    std::vector<IpAddress> reached;
    if (count != 0 && trailer < bytes.size())
        reached = *decode_addresses(bytes.last(trailer).first(trailer - 1));
    const auto take = [&](const wire::Parameter& parameter, std::endian) -> discovery::Complaint {
        if (parameter.id == pid_ipv6_reached) append_ipv6_addresses(parameter.value, reached);
        return std::nullopt;
    };
    std::ignore = discovery::walk_parameters(bytes, take);
    return reached;
}

Buffer encode(const ParticipantIdentity& identity) {
    Buffer bytes;
    ByteWriter out(bytes);
    out.bytes(identity.prefix.octets);
    out.u16(identity.metatraffic_port);
    out.u16(identity.user_port);
    return bytes;
}

std::optional<ParticipantIdentity> decode_identity(ByteView bytes) {
    ByteReader in(bytes);
    ParticipantIdentity identity;
    identity.prefix.octets = in.octets<12>();
    identity.metatraffic_port = in.u16();
    identity.user_port = in.u16();
    return finished(in, identity);
}

Buffer encode(const Reserved& reserved) {
    Buffer bytes;
    ByteWriter out(bytes);
    out.i64(reserved.sedp_number.value);
    out.i64(reserved.spdp_number.value);
    out.i32(reserved.count);
    return bytes;
}

std::optional<Reserved> decode_reserved(ByteView bytes) {
    ByteReader in(bytes);
    Reserved reserved;
    reserved.sedp_number.value = in.i64();
    reserved.spdp_number.value = in.i64();
    reserved.count = in.i32();
    if (reserved.sedp_number.value < 0 || reserved.spdp_number.value < 0 || reserved.count < 0)
        return std::nullopt;
    return finished(in, reserved);
}

Buffer encode(const GuidPrefix& process, const std::map<Guid, Progress>& readers) {
    Buffer bytes;
    ByteWriter out(bytes);
    for (const auto& [reader, progress] : readers) {
        const bool is_apart = reader.prefix != process;
        const bool is_crossed = progress.join.crossed_after != store::max_arrival;
        const std::map<Guid, Arrival> entries = entries_of(reader, progress);
        out.u32(reader.entity.value);
        out.u8((progress.is_begun ? flag_begun : 0) | (is_apart ? flag_prefix : 0) |
               (is_crossed ? flag_crossed : 0) | (entries.empty() ? 0 : flag_entries));
        if (is_apart) out.bytes(reader.prefix.octets);
        if (is_crossed) out.u64(progress.join.crossed_after);
        if (!entries.empty()) out.varint(entries.size());
        for (const auto& [guid, arrival] : entries) {
            out.bytes(guid.prefix.octets);
            out.u32(guid.entity.value);
            out.u64(arrival);
        }
        out.u64(progress.until);
        write_arrivals(out, progress.missing);
    }
    return bytes;
}

std::optional<ProcessProgress> decode_progress(ByteView key, ByteView bytes) {
    ProcessProgress result;
    if (!read_process_key(
            key, letter_of(store::RecordType::progress), result.replay_writer, result.process))
        return std::nullopt;
    ByteReader in(bytes);
    while (in.ok() && in.remaining() > 0) {
        Guid reader{result.process, EntityId{in.u32()}};
        const std::uint8_t flags = in.u8();
        if ((flags & flag_prefix) != 0) reader.prefix.octets = in.octets<12>();
        Progress& progress = result.readers[reader];
        progress.is_begun = (flags & flag_begun) != 0;
        if ((flags & flag_crossed) != 0) progress.join.crossed_after = in.u64();
        const std::uint64_t entries = (flags & flag_entries) != 0 ? in.varint() : 0;
        if (entries > most_entries) return std::nullopt;
        for (std::uint64_t i = 0; i < entries; ++i) {
            const Guid guid{{in.octets<12>()}, EntityId{in.u32()}};
            const Arrival arrival = in.u64();
            if (guid == Guid{} || guid.entity.is_writer()) progress.join.add_lack(guid, arrival);
            if (guid == reader) progress.reached = arrival;
            if (guid == vetoed_key) progress.is_vetoed = true;
        }
        progress.until = in.u64();
        if (flags > (flag_begun | flag_prefix | flag_crossed | flag_entries) ||
            !read_arrivals(in, Progress::most_missing, progress.until, progress.missing))
            return std::nullopt;
    }
    return finished(in, std::move(result));
}

Buffer encode_acknowledged(const std::map<Guid, Progress>& readers) {
    Buffer bytes;
    ByteWriter out(bytes);
    for (const auto& [reader, progress] : readers) {
        if (progress.acknowledged.empty() && progress.autodisposing.empty()) continue;
        const std::size_t start = bytes.size();
        out.bytes(to_octets(reader));
        write_arrivals(out, progress.acknowledged);
        for (const auto& [writer, after] : progress.autodisposing) {
            out.bytes(to_octets(writer));
            write_arrivals(out, {{after + 1, after + 1}});
        }
        if (bytes.size() > store::max_record_value) bytes.resize(start);
    }
    return bytes;
}

std::optional<ProcessProgress> decode_acknowledged(ByteView key, ByteView bytes) {
    ProcessProgress result;
    if (!read_process_key(
            key, letter_of(store::RecordType::acknowledged), result.replay_writer, result.process))
        return std::nullopt;
    ByteReader in(bytes);
    Progress* reader = nullptr;
    while (in.ok() && in.remaining() > 0) {
        const Guid guid = guid_from_octets(in.octets<16>());
        ArrivalSet arrivals;
        if (!read_arrivals(in, Progress::most_acknowledged, store::max_arrival - 1, arrivals))
            return std::nullopt;
        if (guid.entity.is_writer()) {
            if (reader == nullptr || arrivals.ranges().size() != 1) return std::nullopt;
            reader->autodisposing[guid] = arrivals.first() - 1;
        } else {
            reader = &result.readers[guid];
            reader->acknowledged = std::move(arrivals);
        }
    }
    return finished(in, std::move(result));
}

Buffer encode(std::span<const IpAddress> addresses) {
    Buffer bytes;
    ByteWriter out(bytes);
    const std::size_t first = addresses.size() - std::min(addresses.size(), max_addresses);
    for (const IpAddress address : addresses.subspan(first)) {
        if (address.is_v4()) out.u32(address.v4());
    }
    return bytes;
}

Buffer encode_ipv6_addresses(std::span<const IpAddress> addresses) {
    Buffer bytes;
    ByteWriter out(bytes);
    for (const IpAddress& address : addresses) {
        if (address.is_v6() && bytes.size() + stored_address_size <= store::max_record_value)
            write_address(out, address);
    }
    return bytes;
}

void append_ipv6_addresses(ByteView bytes, std::vector<IpAddress>& addresses) {
    if (bytes.size() % stored_address_size != 0) return;
    for (ByteReader in(bytes); in.remaining() > 0;)
        addresses.push_back(read_address(in));
}

std::optional<std::vector<IpAddress>> decode_addresses(ByteView bytes) {
    if (bytes.size() % 4 != 0 || bytes.size() / 4 > max_addresses) return std::nullopt;
    ByteReader in(bytes);
    std::vector<IpAddress> addresses;
    while (in.remaining() > 0)
        addresses.push_back(in.u32());
    return finished(in, addresses);
}

Buffer encode(EntityId id) {
    Buffer bytes;
    ByteWriter out(bytes);
    out.u32(id.value);
    return bytes;
}

Buffer encode(const rtps::ReplayNumbers& numbers) {
    Buffer bytes;
    ByteWriter out(bytes);
    out.i64(numbers.last().value);
    const std::size_t last_only = bytes.size();
    out.varint(numbers.runs().size());
    for (const auto& run : numbers.runs()) {
        out.varint(static_cast<std::uint64_t>(run.front().number.value));
        out.varint(run.size());
        Arrival end = 0;
        for (const rtps::ReplayNumbers::Piece& piece : run) {
            out.varint(piece.arrival - end);
            out.varint(piece.count);
            end = piece.arrival + piece.count;
        }
        if (bytes.size() > store::max_record_value) {
            bytes.resize(last_only);
            out.varint(0);
            break;
        }
    }
    return bytes;
}

std::optional<ProcessNumbers> decode_numbers(ByteView key, ByteView bytes) {
    ProcessNumbers result;
    if (!read_process_key(
            key, letter_of(store::RecordType::numbers), result.replay_writer, result.process))
        return std::nullopt;

    ByteReader in(bytes);
    const SequenceNumber last{in.i64()};
    std::vector<rtps::ReplayNumbers::Run> runs;
    const std::uint64_t run_count = in.varint();
    SequenceNumber expected{1};
    for (std::uint64_t i = 0; i < run_count && in.ok(); ++i) {
        rtps::ReplayNumbers::Run run;
        SequenceNumber number{static_cast<std::int64_t>(in.varint())};
        const std::uint64_t pieces = in.varint();
        // Each piece takes at least two octets, so a count cannot make us reserve what is not
        // there.
        if (!in.ok() || number < expected || pieces == 0 || pieces > in.remaining() / 2)
            return std::nullopt;
        run.reserve(pieces);
        Arrival end = 0;
        for (std::uint64_t n = 0; n < pieces; ++n) {
            const std::uint64_t hole = in.varint();
            const std::uint64_t count = in.varint();
            const auto room = static_cast<std::uint64_t>(last.value - number.value) + 1;
            if (last < number || count == 0 || count > room || hole > store::max_arrival - end ||
                count > store::max_arrival - end - hole) {
                return std::nullopt;
            }
            run.push_back({number, end + hole, count});
            end += hole + count;
            number.value += static_cast<std::int64_t>(count);
        }
        expected = number;
        runs.push_back(std::move(run));
    }
    if (!in.ok() || in.remaining() != 0 || last.value < 0 || durability::previous(expected) > last)
        return std::nullopt;
    result.numbers = rtps::ReplayNumbers(std::move(runs), last);
    return result;
}

std::optional<EntityId> decode_entity(ByteView bytes) {
    ByteReader in(bytes);
    const EntityId id{in.u32()};
    return finished(in, id);
}

}  // namespace durability::service
