#include "service/ros/diagnostics_writer.hpp"

#include "base/byte_writer.hpp"
#include "discovery/matching.hpp"
#include "model/rtps_time.hpp"
#include "wire/cdr.hpp"

namespace durability::service {
namespace {

constexpr Duration period = std::chrono::seconds{1};
// ROS 2 warns of an endpoint without a type hash, from Iron on.
constexpr std::string_view type_hash =
    "typehash=RIHS01_5a8a36efb05fb25070fa0fb3810290c0e6cd4862b54a8fb975a1ee8dc55a333e;";

void write_count(ByteWriter& out, std::size_t count) {
    out.align(4);
    out.u32(static_cast<std::uint32_t>(count));
}

}  // namespace

Buffer encode_diagnostics(std::span<const Diagnostic> diagnostics, WallTime stamp) {
    Buffer payload;
    wire::encode_encapsulation(payload, {wire::encapsulation::cdr_le});
    ByteWriter out(payload);
    const auto seconds = std::chrono::floor<std::chrono::seconds>(stamp);
    out.i32(static_cast<std::int32_t>(seconds.time_since_epoch().count()));
    out.u32(static_cast<std::uint32_t>((stamp - seconds) / std::chrono::nanoseconds{1}));
    wire::write_text(out, "");  // frame_id
    write_count(out, diagnostics.size());
    for (const Diagnostic& diagnostic : diagnostics) {
        out.u8(static_cast<std::uint8_t>(diagnostic.level));
        wire::write_text(out, diagnostic.name);
        wire::write_text(out, diagnostic.message);
        wire::write_text(out, diagnostic.hardware_id);
        write_count(out, diagnostic.values.size());
        for (const auto& [key, value] : diagnostic.values) {
            wire::write_text(out, key);
            wire::write_text(out, value);
        }
    }
    out.align(4);
    return payload;
}

void DiagnosticsWriter::start() {
    if (!context_.config.diagnostics) return;
    const std::string name(entity_name);
    const auto& known = context_.entities.all(Side::replay);
    if (const auto earlier = known.find(name); earlier != known.end()) {
        context_.retract(Side::replay, earlier->second);
        context_.entities.retire(Side::replay, name);
    }
    writer_.participant = participant_.spdp().own().guid;
    writer_.guid = {participant_.prefix(),
                    context_.claim(Side::replay, name, EntityKind::writer_no_key)};
    writer_.vendor = vendor::own;
    writer_.topic = "rt/diagnostics";
    writer_.type = "diagnostic_msgs::msg::dds_::DiagnosticArray_";
    writer_.qos.durability = DurabilityKind::volatile_;
    writer_.qos.reliability = ReliabilityKind::reliable;
    writer_.qos.history = {HistoryKind::keep_last, 1};
    writer_.qos.representations = {representation_xcdr1};
    writer_.qos.user_data.assign(type_hash.begin(), type_hash.end());
    participant_.add_writer(writer_);
}

void DiagnosticsWriter::on_reader_found(const discovery::EndpointData& reader, MonoTime now) {
    if (writer_.topic.empty() || reader.topic != writer_.topic ||
        discovery::match(writer_, reader) != discovery::MismatchReason::none)
        return;
    const discovery::Location location = participant_.spdp().location_of(reader.guid.prefix);
    if (location.is_confined && !location.is_local) return;
    readers_.insert(reader.guid);
    participant_.match_own_writer(reader, now);
}

void DiagnosticsWriter::tick(MonoTime now) {
    if (now < next_deadline()) return;
    due_ = MonoTime::max();
    context_.commands.emplace_back(store::QueryStatus{});
}

void DiagnosticsWriter::publish(std::span<const Diagnostic> diagnostics, Now now) {
    if (due_ != MonoTime::max()) return;  // the participants before these have asked
    due_ = after(now.mono, period);
    rtps::Change change;
    change.payload = encode_diagnostics(diagnostics, now.wall);
    change.source_timestamp = to_timestamp(now.wall);
    change.instance.emplace();
    participant_.say(std::move(change));
}

}  // namespace durability::service
