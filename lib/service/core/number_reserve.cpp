#include "service/core/number_reserve.hpp"

#include <algorithm>
#include <limits>

namespace durability::service {
namespace {

// Numbers and counts are written ahead by this much, so that they need not be written with every
// message. SEDP numbers cost a Fast DDS peer time per skipped one, the others
// cost nothing.
constexpr std::int64_t sedp_reserve = 256;
constexpr std::int64_t spdp_reserve = 100'000;
constexpr std::int32_t count_reserve = 100'000;

}  // namespace

NumberReserve::NumberReserve(Context& context, std::span<const store::Record> records)
    : context_(context) {
    for (const store::Record& record : records) {
        if (!has_type(record, store::RecordType::counters)) continue;
        const auto reserved = decode_reserved(record.value);
        if (reserved && record.key[1] < side_count)
            reserved_[static_cast<Side>(record.key[1])] = *reserved;
    }
}

void NumberReserve::extend(const Participants& participants) {
    for (const Side side : {Side::ingest, Side::replay}) {
        const participant::Participant& participant = *participants[side];
        Reserved& reserved = reserved_[side];
        const std::int64_t sedp = participant.last_builtin_number().value;
        const std::int64_t spdp = participant.spdp().last_number().value;
        const std::int32_t count = participant.last_count();
        const bool sedp_low = sedp + sedp_reserve / 2 > reserved.sedp_number.value;
        const bool spdp_low = spdp + spdp_reserve / 2 > reserved.spdp_number.value;
        const bool count_low = count > reserved.count - count_reserve / 2;
        if (!sedp_low && !spdp_low && !count_low) continue;
        if (sedp_low) reserved.sedp_number = SequenceNumber{sedp + sedp_reserve};
        if (spdp_low) reserved.spdp_number = SequenceNumber{spdp + spdp_reserve};
        if (count_low) {
            constexpr std::int32_t most = std::numeric_limits<std::int32_t>::max() - count_reserve;
            reserved.count = std::min(std::max(count, reserved.count), most) + count_reserve;
        }
        context_.save(store::RecordKind::counter, counter_key(side), encode(reserved));
    }
}

void NumberReserve::check_invariants(const Participants& participants) const {
    for (const Side side : {Side::ingest, Side::replay}) {
        invariant(participants[side]->last_builtin_number() <= reserved_[side].sedp_number &&
                      participants[side]->spdp().last_number() <= reserved_[side].spdp_number &&
                      participants[side]->last_count() <= reserved_[side].count,
                  "every number that a participant has used is reserved");
    }
}

}  // namespace durability::service
