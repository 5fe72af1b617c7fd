#include "participant/writer_liveliness.hpp"

#include "wire/security_message.hpp"

#include <variant>

namespace durability::participant {
namespace {

// The application's writer that has written, or has asserted its liveliness.
std::optional<EntityId> active_writer(const wire::Submessage& submessage) {
    const auto* const heartbeat = std::get_if<wire::Heartbeat>(&submessage);
    const bool is_active = std::holds_alternative<wire::Data>(submessage) ||
                           std::holds_alternative<wire::DataFrag>(submessage) ||
                           (heartbeat != nullptr && heartbeat->liveliness);
    const EntityId writer = std::visit([](const auto& one) { return one.writer; }, submessage);
    return is_active && !writer.is_builtin() ? std::optional(writer) : std::nullopt;
}

// The strictest kind that a ParticipantMessageData asserts (RTPS 2.5, 9.6.3.1).
std::optional<LivelinessKind> asserted_kind(const wire::Data& data) {
    if (data.writer != entity::participant_message_writer &&
        data.writer != wire::secure_entity::liveliness_writer)
        return std::nullopt;
    // The encapsulation header and the GUID prefix precede the four octets of the kind.
    constexpr std::size_t kind_octet = 19;
    constexpr std::uint8_t manual = 2;
    return data.payload.size() > kind_octet && data.payload[kind_octet] == manual
               ? LivelinessKind::manual_by_participant
               : LivelinessKind::automatic;
}

}  // namespace

void WriterLiveliness::note(const wire::Submessage& submessage,
                            const wire::ReceiverState& state,
                            MonoTime now) {
    const auto* const data = std::get_if<wire::Data>(&submessage);
    const auto active = active_writer(submessage);
    const auto message = data != nullptr ? asserted_kind(*data) : std::nullopt;
    const bool is_announcement = data != nullptr && data->writer == entity::spdp_writer &&
                                 state.destination == unknown_prefix;
    for (auto at = writers_.lower_bound({state.source, {}});
         at != writers_.end() && at->first.prefix == state.source;
         ++at) {
        Watched& writer = at->second;
        const LivelinessKind kind = writer.kind.value_or(LivelinessKind::automatic);
        if (active == at->first.entity || (message && kind <= *message) ||
            (is_announcement && !writer.kind)) {
            writer.signs = {now, now};
        } else if (kind == LivelinessKind::automatic ||
                   (active && kind == LivelinessKind::manual_by_participant)) {
            writer.signs.renewed = now;
        }
    }
}

}  // namespace durability::participant
