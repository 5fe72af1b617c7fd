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
    auto& [commands, frame] = group->second;
    for (; !commands.empty(); commands.pop_front()) {
        frame = reader_.open_large(commands.front());
        if (frame) return commands.front().arrivals.resize(1);
        out.push_back(reader_.read(commands.front(), out));
    }
    groups_.erase(group);
}

void LargeReads::do_slice(Out& out) {
    invariant(work_due(), "a command waits for a slice");
    auto group = groups_.upper_bound(last_);
    if (group == groups_.end()) group = groups_.begin();
    last_ = group->first;
    auto& [commands, frame] = group->second;
    LargeFrame checked;
    const Status done =
        frame->read_slice([](const FrameHeader& header) { return header.payload_length; },
                          [&](std::uint64_t /*offset*/, const FrameHeader& header, Buffer& body) {
                              checked = {header, std::move(body)};
                          });
    if (done && !frame->at_end()) return;
    // After an error the reader tries for itself, and reports what it finds.
    out.push_back(reader_.read(commands.front(), out, std::move(checked)));
    commands.pop_front();
    advance(group, out);
}

}  // namespace durability::store
