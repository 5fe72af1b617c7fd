#include "security/link/replay_guard.hpp"

#include <type_traits>

namespace durability::security {

Freshness ReplayGuard::accept(const EndpointPair& pair, const wire::Submessage& submessage) {
    const auto judge = [&]<class Part>(const Part& part) {
        if constexpr (std::is_same_v<Part, wire::Gap>) {
            return Freshness::unproven;
        } else if constexpr (std::is_same_v<Part, wire::Data> ||
                             std::is_same_v<Part, wire::DataFrag>) {
            SequenceNumber& highest = highest_numbers_[pair];
            if (part.number <= highest) return Freshness::unproven;
            highest = part.number;
            return Freshness::fresh;
        } else {
            return accept_count({pair, submessage.index()}, part.count);
        }
    };
    return std::visit(judge, submessage);
}

Freshness ReplayGuard::accept_count(const Stream& stream, std::int32_t count) {
    const auto found = windows_.find(stream);
    // Each pre-emptive ACKNACK of Cyclone DDS has the count 0.
    if (count == 0) return found == windows_.end() ? Freshness::unproven : Freshness::duplicate;
    if (found == windows_.end()) {
        windows_.try_emplace(stream, window_, static_cast<std::uint32_t>(count));
        return Freshness::fresh;
    }
    const ReplayWindow::Verdict verdict = found->second.accept(static_cast<std::uint32_t>(count));
    if (verdict == ReplayWindow::Verdict::fresh) return Freshness::fresh;
    return verdict == ReplayWindow::Verdict::duplicate ? Freshness::duplicate : Freshness::too_old;
}

void ReplayGuard::erase_if(const PeerKeys::Filter& is_obsolete) {
    std::erase_if(windows_, [&](const auto& entry) { return is_obsolete(entry.first.pair); });
    std::erase_if(highest_numbers_, [&](const auto& entry) { return is_obsolete(entry.first); });
}

ReplayGuard::Stream ReplayGuard::key_acknowledgements() {
    return {{wire::secure_entity::key_reader, wire::secure_entity::key_writer},
            wire::Submessage(wire::AckNack{}).index()};
}

void ReplayGuard::write(ByteWriter& out) const {
    const auto found = windows_.find(key_acknowledgements());
    out.u32(found == windows_.end() ? 0 : found->second.highest());
}

void ReplayGuard::read(ByteReader& in) {
    if (const std::uint32_t count = in.u32(); count != 0)
        windows_.try_emplace(key_acknowledgements(), window_, count);
}

}  // namespace durability::security
