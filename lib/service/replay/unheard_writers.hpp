// The writers that may have given one reader values that the daemon never gets. Those on a remote
// reader's own host can do so while the link is down, and any writer while the daemon is down. Only
// the writer's answer afterwards shows whether it has done so. Pure.
#pragma once

#include "base/time.hpp"
#include "model/guid.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace durability::service {

// What may have given a reader such values, as far as a round is concerned.
struct Unheard {
    std::map<Guid, MonoTime> ends{};  // by writer or source, the latest time of such a value
    MonoTime link_returned{MonoTime::min()};  // after an outage with a writer beside the reader

    [[nodiscard]] bool empty() const { return ends.empty() && link_returned == MonoTime::min(); }
    void add(const Unheard& other) {
        for (const auto& [writer, end] : other.ends) {
            MonoTime& known = ends.try_emplace(writer, end).first->second;
            known = std::max(known, end);
        }
        link_returned = std::max(link_returned, other.link_returned);
    }
};

class UnheardWriters {
  public:
    // The writer was cut off if the reader's next answer ends an outage. `exited`: when the daemon
    // got the writer's goodbye, if it did.
    void suspect(const Guid& writer, MonoTime exited = MonoTime::max()) {
        suspects_[writer] = exited;
        unlocated_.erase(writer);
    }
    // Likewise for a writer that had no samples in the daemon's last run. Its host is not recorded.
    void suspect_from_last_run(const Guid& writer) {
        suspects_[writer] = MonoTime::max();
        unlocated_.insert(writer);
    }
    void on_no_outage() { suspects_.clear(); }
    // The link has returned within `probe_interval` before `end`. An earlier goodbye shows that
    // only the reader was silent, or that the writer had ended before the outage.
    void on_outage(MonoTime end, Duration probe_interval = {}) {
        for (const auto& [writer, exited] : std::exchange(suspects_, {})) {
            if (exited >= end - probe_interval) unanswered_[writer] = end;
        }
        if (unanswered_.size() > most_writers) unanswered_ = {{Guid{}, end}};
    }
    // True: this is the writer's first answer since an outage. A reader's record may name the
    // writer by its persistence GUID, `source`.
    bool on_answer(const Guid& writer, const Guid& source) {
        return unanswered_.erase(writer) + unanswered_.erase(source) + ended_.erase(writer) != 0;
    }
    // A writer on any host has ended before the daemon had caught up with it.
    void on_unheard_end(const Guid& writer, MonoTime last_heard) {
        ended_[writer] = last_heard;
        if (ended_.size() > most_writers) ended_ = {{Guid{}, latest(ended_)}};
    }
    // When each of those writers was last heard.
    [[nodiscard]] const std::map<Guid, MonoTime>& ended() const { return ended_; }

    // The suspects that have ended without a goodbye, and the writers that have not answered.
    [[nodiscard]] std::vector<Guid> vanished() const {
        std::vector<Guid> writers;
        for (const auto& [writer, exited] : suspects_) {
            if (exited == MonoTime::max()) writers.push_back(writer);
        }
        for (const auto& [writer, end] : unanswered_)
            writers.push_back(writer);
        return writers;
    }
    // By writer, the end of the outage since which it has not answered.
    [[nodiscard]] const std::map<Guid, MonoTime>& unanswered() const { return unanswered_; }
    // Whether one of these writers is known to have been behind the reader's link.
    [[nodiscard]] bool has_cut_off_writer() const {
        return std::ranges::any_of(
            unanswered_, [this](const auto& one) { return !unlocated_.contains(one.first); });
    }
    // Whether one of them was matched with the reader, without samples, in the daemon's last run.
    [[nodiscard]] bool has_writer_of_last_run() const {
        return std::ranges::any_of(
            unanswered_, [this](const auto& one) { return unlocated_.contains(one.first); });
    }
    // The end of the last outage after which a writer has not answered. min(): all have.
    [[nodiscard]] MonoTime link_returned() const { return latest(unanswered_); }

  private:
    [[nodiscard]] static MonoTime latest(const std::map<Guid, MonoTime>& times) {
        MonoTime last = MonoTime::min();
        for (const auto& [writer, time] : times)
            last = std::max(last, time);
        return last;
    }

    // More writers become one entry, which no answer removes.
    static constexpr std::size_t most_writers = 256;

    std::map<Guid, MonoTime> suspects_;
    std::map<Guid, MonoTime> unanswered_;
    std::set<Guid> unlocated_;
    std::map<Guid, MonoTime> ended_;
};

}  // namespace durability::service
