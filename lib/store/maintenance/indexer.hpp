// Keeps the index files of the segments on disk, and checks the frames that a start has taken from
// an index instead of reading them. Works in slices, which begin at a sweep.
#pragma once

#include "store/log/folders.hpp"
#include "store/log/frame_stream.hpp"
#include "store/tables/quota.hpp"

#include <deque>
#include <optional>
#include <string>

namespace durability::store {

class Indexer : private StoreContext {
  public:
    Indexer(const StoreContext& context, const Quota& quota)
        : StoreContext(context), quota_(quota) {}

    // The checks begin only at the second sweep, which leaves the disk to the starting robot.
    void on_sweep();
    // Leaves only the work that shortens the next start.
    void on_close();
    [[nodiscard]] bool work_due() const { return !queue_.empty(); }
    void do_slice(Out& out);
    // Of all index files.
    [[nodiscard]] std::uint64_t bytes() const;

  private:
    struct Task {
        LogId id{0};
        std::uint64_t serial{0};
    };
    struct Pass {
        FrameStream frames;
        IndexPart part;
        bool writes{true};  // false for the rest of the pass, once the index takes no more
    };

    void review(bool checks);
    [[nodiscard]] bool is_indexable(const Segment& segment) const;
    [[nodiscard]] IndexSubject subject_of(const Segment& segment) const;
    [[nodiscard]] std::string name_of(const Segment& segment) const;
    Status begin_pass(const Segment& segment);
    Status continue_pass(Segment& segment);
    void write_part(Segment& segment);
    void on_damage(Segment& segment, const Error& error, Out& out);

    const Quota& quota_;
    const std::string folder_{index_folder_of(options_)};
    bool has_swept_{false};
    std::deque<Task> queue_;
    std::optional<Pass> pass_;  // of the first task
};

}  // namespace durability::store
