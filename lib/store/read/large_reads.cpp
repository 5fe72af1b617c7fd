#include "store/read/large_reads.hpp"

#include "base/invariant.hpp"

#include <utility>

namespace durability::store {

void LargeReads::read(ReadSamples command, Out& out) {
    const auto [group, is_first] = groups_.try_emplace(command.group);
    group->second.commands.push_back(std::move(command));
    if (is_first) advance(group, out);
}

void LargeReads::advance(Groups::iterator group, Out& out) {
    auto& [commands, reading] = group->second;
    for (; !commands.empty(); commands.pop_front()) {
        if (auto frame = reader_.open_large(commands.front())) {
            reading = std::make_shared<Reading>(Reading{*std::move(frame)});
            return commands.front().arrivals.resize(1);
        }
        out.push_back(reader_.read(commands.front(), out));
    }
    groups_.erase(group);
}

void LargeReads::answer_early(const Waiting& group, Out& out) {
    const ReadSamples& command = group.commands.front();
    Reading& reading = *group.reading;
    if (!command.answers_early) return;
    if (!reading.early) reading.early = reader_.read_early(command, reading.frame);
    if (!reading.early) return;
    const auto present = static_cast<std::size_t>(std::to_address(reading.frame.front().end()) -
                                                  reading.early->payload.data());
    out.emplace_back(SamplesRead{command.ticket,
                                 command.group,
                                 {*reading.early},
                                 {group.reading, &reading.unused},
                                 present});
}

void LargeReads::do_slice(Out& out) {
    invariant(work_due(), "a command waits for a slice");
    auto group = groups_.upper_bound(last_);
    if (group == groups_.end()) group = groups_.begin();
    last_ = group->first;
    auto& [commands, reading] = group->second;
    LargeFrame checked;
    const Status done = reading->frame.read_slice(
        [](const FrameHeader& header) { return header.payload_length; },
        [&](std::uint64_t /*offset*/, const FrameHeader& header, Buffer& body) {
            checked = {header, std::move(body)};
        });
    if (done && !reading->frame.at_end()) return answer_early(group->second, out);
    // After an error the reader tries for itself, and reports what it finds.
    SamplesRead last = reader_.read(commands.front(), out, &checked);
    // The body is still here if the sample was evicted meanwhile.
    reading->unused.push_back(std::move(checked.body));
    reading->last_bytes = last.bytes;
    out.emplace_back(std::move(last));
    commands.pop_front();
    advance(group, out);
}

}  // namespace durability::store
