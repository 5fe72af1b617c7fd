// What the service remembers of a put between its beginning and its end. A plain value, which
// outlives a change of participants.
#pragma once

#include "model/publisher.hpp"
#include "model/sample_decoder.hpp"
#include "store/api/commands.hpp"

#include <optional>
#include <string>
#include <vector>

namespace durability::service {

struct PendingPut {
    // `largest_payload`: limits.sample_size. `is_confined`: no other host gets the samples.
    PendingPut(const store::BeginPut& put,
               std::string put_origin,
               std::uint64_t largest_payload,
               bool is_confined = false);
    PendingPut(const PendingPut&) = delete;
    PendingPut& operator=(const PendingPut&) = delete;
    ~PendingPut() = default;

    // Notes the frames in the next piece of the samples, on a tf_static topic. The store refuses
    // what is malformed.
    void inspect(ByteView piece);
    // Whether the samples so far have any frame.
    [[nodiscard]] bool has_frames() const;
    // Whether the publisher has published one of the put's frames.
    [[nodiscard]] bool shares_frame(const Publisher& other) const;

    std::uint64_t id;
    TopicDescription description;
    std::string origin;
    bool is_exact;  // PutMode::exact
    // By writer. Until the commit, the order of frames counts from the put's first sample.
    std::vector<Publisher> publishers;
    std::uint64_t inspected{0};          // samples
    std::vector<ArrivalRange> arrivals;  // of the samples that the store has taken so far
    std::uint64_t samples_taken{0};      // of the topic, when the commit began
    MonoTime commit_began{};             // or just before a first sample that still waited then
    std::optional<SampleDecoder> decoder;
};

}  // namespace durability::service
