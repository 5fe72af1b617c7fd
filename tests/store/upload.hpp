// A put into the topic "t" of a StoreWorld, and the way back out.
#pragma once

#include "store_world.hpp"

#include "model/put_writer.hpp"
#include "model/sample_decoder.hpp"

#include <algorithm>

namespace durability::test {

template <class Answer>
auto last_result(StoreWorld& world) -> decltype(Answer::result) {
    for (auto at = world.out.rbegin(); at != world.out.rend(); ++at) {
        if (const auto* answer = std::get_if<Answer>(&*at)) return answer->result;
    }
    return fail(Errc::internal, "no answer");
}

// One writer for each group; the samples go to the writers in turn.
struct Upload {
    Upload(StoreWorld& target,
           std::uint64_t put_id,
           std::vector<GroupMeta> groups,
           PutMode mode = PutMode::replace,
           Revision revision = {},
           std::uint64_t payload_bytes = 0)
        : world(target), id(put_id), writers(static_cast<std::uint32_t>(groups.size())) {
        store::BeginPut begin{.id = id, .description = {"t", std::move(groups)}, .mode = mode};
        for (std::uint32_t i = 0; i < writers; ++i)
            begin.description.writers.push_back({i, put_writer_guid(id, i, false)});
        begin.description.revision = revision;
        begin.description.payload_bytes = payload_bytes;
        begin.now = wall_at(1'800'000'000);
        world.store->execute(std::move(begin), world.out);
    }
    // With `keyed`, sample N is of instance N.
    Upload& add(const std::vector<Buffer>& samples,
                std::size_t piece_size = 1'000,
                bool keyed = false) {
        Buffer bytes;
        for (std::uint32_t i = 0; i < samples.size(); ++i) {
            ContentSample sample{.writer = i % writers, .payload = samples[i]};
            if (keyed) sample.meta.key = InstanceKey{key_of(i)};
            encode_sample_header(sample, bytes);
            bytes.insert(bytes.end(), samples[i].begin(), samples[i].end());
        }
        for (ByteView rest = bytes; !rest.empty() && outcome;) {
            const ByteView piece = rest.first(std::min(piece_size, rest.size()));
            rest = rest.subspan(piece.size());
            world.store->execute(store::PutSamples{1, id, {piece.begin(), piece.end()}}, world.out);
            if (syncs) world.sync();
            outcome = last_result<store::PutAnswered>(world);
        }
        return *this;
    }
    Result<PutOutcome::Kind> commit(std::set<Guid> live = {}) {
        if (!outcome) return tl::unexpected(outcome.error());
        world.out.clear();
        world.store->execute(store::CommitPut{1, id, std::move(live)}, world.out);
        world.work();
        return last_result<store::PutAnswered>(world).map(
            [](const store::PutResult& result) { return result.kind; });
    }

    StoreWorld& world;
    std::uint64_t id;
    std::uint32_t writers;
    bool syncs{true};  // after each piece
    Result<store::PutResult> outcome{store::PutResult{}};
};

inline Result<std::vector<Buffer>> read_all(ContentSource& content) {
    std::vector<Buffer> all;
    for (;;) {
        const auto sample = content.next();
        if (!sample) return tl::unexpected(sample.error());
        if (*sample == nullptr) return all;
        all.emplace_back((*sample)->payload.begin(), (*sample)->payload.end());
    }
}

}  // namespace durability::test
