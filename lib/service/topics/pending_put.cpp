#include "service/topics/pending_put.hpp"

#include "service/rules/static_transforms.hpp"

#include <algorithm>

namespace durability::service {

PendingPut::PendingPut(const store::BeginPut& put,
                       std::string put_origin,
                       std::uint64_t largest_payload,
                       bool is_confined)
    : id(put.id),
      description(put.description),
      origin(std::move(put_origin)),
      is_exact(put.mode == PutMode::exact) {
    for (const ContentWriter& writer : description.writers) {
        publishers.push_back({.origin = Publisher::Origin::put,
                              .end = Publisher::End::exit,
                              .location = {.is_local = !writer.is_remote,
                                           .has_only_loopback = is_confined && !writer.is_remote},
                              .node = writer.node,
                              .program = origin,
                              .vendor = writer.vendor});
    }
    if (std::ranges::any_of(description.groups, is_static_transforms, &GroupMeta::key))
        decoder.emplace(description, largest_payload);
}

// The frames get no timestamp: no clock may rank them above those of a live publisher.
void PendingPut::inspect(ByteView piece) {
    if (!decoder) return;
    decoder->feed(piece);
    for (;;) {
        const auto sample = decoder->next();
        if (!sample) return decoder.reset();
        if (*sample == nullptr) return;
        ++inspected;
        auto& frames = publishers[(*sample)->writer].frames;
        for (const std::string& frame : placed_frames((*sample)->payload)) {
            if (frames.size() < max_transforms || frames.contains(frame))
                frames[frame] = {inspected};
        }
    }
}

bool PendingPut::has_frames() const {
    return std::ranges::any_of(publishers,
                               [](const Publisher& one) { return !one.frames.empty(); });
}

bool PendingPut::shares_frame(const Publisher& other) const {
    const auto is_shared = [&](const auto& frame) { return other.frames.contains(frame.first); };
    return std::ranges::any_of(publishers, [&](const Publisher& own) {
        return std::ranges::any_of(own.frames, is_shared);
    });
}

}  // namespace durability::service
