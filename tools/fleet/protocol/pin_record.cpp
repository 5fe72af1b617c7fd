#include "fleet/protocol/pin_record.hpp"

#include "fleet/protocol/transfer.hpp"

#include "base/advice.hpp"
#include "base/invariant.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {
namespace {

constexpr Duration pin_check_period = std::chrono::hours{1};
constexpr Duration pin_conflict_delay = std::chrono::milliseconds{200};
constexpr Duration pin_refusal_delay = std::chrono::seconds{10};

}  // namespace

Due PinRecord::step(const Entry* upload, MonoTime now) {
    if (!ownership_.has_head()) return never;
    if (now >= read_due_) {
        if (auto done = read(now); !done) return tl::unexpected(done.error());
    }
    if (!may_write(now)) return now < write_due_ ? std::min(write_due_, read_due_) : read_due_;
    const auto at_once = [now](auto... /*outcome*/) { return now; };
    // The head was lost, and the list was not.
    if (list_.last_number() > ownership_.head().last_number) return write(list_, now).map(at_once);
    for (const Entry& place : list_.spent) {
        if (upload != nullptr && upload->has_place_of(place)) continue;
        return is_confirmed_ ? empty_next_part(place, now).map(at_once)
                             : write(list_, now).map(at_once);
    }
    if (to_check_.empty() && now >= check_due_) {
        check_due_ = now + pin_check_period;
        lost_.clear();
        for (const Pin& pin : list_.pins)
            to_check_.push_back(pin.entry);
    }
    if (to_check_.empty()) return std::min(read_due_, check_due_);
    return check_next_part().map(at_once);
}

void PinRecord::read_again() {
    is_read_ = false;
    is_confirmed_ = false;
    read_due_ = {};
}

Status PinRecord::read(MonoTime now) {
    const std::string& name = context_.policy.name;
    const auto answer = context_.stream.read(pin_list_subject(name));
    if (!answer) return tl::unexpected(answer.error());
    const auto& message = *answer;
    read_due_ = now + heartbeat;
    auto list = message ? parse_pin_list(message->bytes) : Result<PinList>(PinList{});
    is_read_ = list.has_value();
    if (!list) {
        const std::string fix = format_advice(
            "; to start afresh, run '{fleet} forget {0} --former --pinned' at the site", name);
        context_.problems.raise(
            "PinsUnreadable",
            {},
            list.error().text() + (list.error().code == Errc::corrupt ? fix : ""));
        return {};
    }
    context_.problems.clear("PinsUnreadable", {});
    sequence_ = message ? message->sequence : 0;
    is_confirmed_ = is_confirmed_ && *list == list_;
    list_ = *std::move(list);
    return {};
}

std::uint64_t PinRecord::next_number() const {
    return std::max(list_.last_number(), ownership_.head().last_number) + 1;
}

bool PinRecord::has_lost_part(const Pin& pin) const {
    return std::ranges::count(lost_, pin.entry) > 0;
}

// The head is written first, which shows that no other computer has taken the name.
Result<bool> PinRecord::write(PinList next, MonoTime now) {
    if (!invariant(may_write(now), "only the owner writes the pins, and after reading them"))
        return false;
    auto reserved = ownership_.reserve_numbers(next.last_number(), now);
    if (!reserved) return reserved;
    if (!*reserved) {
        if (ownership_.is_owner()) write_due_ = now + pin_refusal_delay;
        return false;
    }
    const auto sequence = context_.stream.write(
        pin_list_subject(context_.policy.name), encode_pin_list(next), sequence_);
    if (sequence) {
        list_ = std::move(next);
        sequence_ = *sequence;
        is_confirmed_ = true;
        emptying_ = {};
        return true;
    }
    if (sequence.error().code == Errc::resource_limit) {
        context_.problems.raise("StreamFull", {}, sequence.error().text());
        write_due_ = now + pin_refusal_delay;
        return false;
    }
    read_again();
    if (sequence.error().code != Errc::in_use) return tl::unexpected(sequence.error());
    read_due_ = now + pin_conflict_delay;
    return false;
}

Status PinRecord::empty_next_part(const Entry& place, MonoTime now) {
    if (std::exchange(emptying_, place) != place) emptied_parts_ = 0;
    if (emptied_parts_ == place.parts()) {
        PinList next = list_;
        std::erase(next.spent, place);
        return write(std::move(next), now).map([](bool /*is_written*/) {});
    }
    const auto written =
        context_.stream.write(part_subject(context_.policy.name, place, emptied_parts_), {}, {});
    if (written) {
        ++emptied_parts_;
    } else if (written.error().code == Errc::resource_limit) {
        write_due_ = now + pin_refusal_delay;
    } else {
        return tl::unexpected(written.error());
    }
    return {};
}

Status PinRecord::check_next_part() {
    const Entry& entry = to_check_.back();
    if (std::ranges::count(list_.pins, entry, &Pin::entry) > 0) {
        const auto is_there =
            has_part(context_.stream, context_.policy.name, entry, checked_parts_);
        if (!is_there) return tl::unexpected(is_there.error());
        if (*is_there && ++checked_parts_ < entry.parts()) return {};
        if (!*is_there) {
            lost_.push_back(entry);
            context_.host.report(pin_event("PartLost", Severity::warning, entry));
        }
    }
    checked_parts_ = 0;
    to_check_.pop_back();
    return {};
}

LinkEvent pin_event(std::string_view name, Severity severity, const Entry& pin) {
    return {name,
            severity,
            {{"topic", shown_name(pin.topic)},
             {"version", std::to_string(pin.number)},
             {"bytes", std::to_string(pin.size)}}};
}

}  // namespace durability::fleet
