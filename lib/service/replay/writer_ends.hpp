// The ended writers whose last samples the daemon may not have heard. They are remembered apart
// from their groups, because a writer without stored samples can have given a reader a value too.
// Pure.
#pragma once

#include "service/core/source_table.hpp"
#include "service/core/writer_news.hpp"

#include <cstddef>
#include <deque>
#include <map>
#include <string>

namespace durability::service {

// What is known of a writer that has ended, or does not answer.
struct WriterEnd {
    Guid source;
    discovery::Location location{};
    MonoTime last_heard{};
    MonoTime given_up{};  // when the daemon first missed an answer, or learned of the end
    // The daemon had not caught up with the writer at `last_heard`, which for an end during a
    // downtime is the daemon's start.
    bool is_unheard{false};
    bool has_exited{false};
    bool is_of_earlier_boot{false};  // of the daemon's host
    bool has_true_clock{false};      // so the timestamp of a reader on its host tells an age
};

class WriterEnds {
  public:
    struct Entry {
        Guid writer;
        discovery::EndpointData offered;  // the topic and QoS of the writer's group
        WriterEnd end;
    };

    explicit WriterEnds(const SourceTable& sources) : sources_(sources) {}

    // Adds the group's writers of an earlier run.
    void on_opened(const ServedGroup& group);
    // Discovery has lost the writer.
    void on_removed(const EndedWriter& ended, MonoTime now);
    void on_found(const SourceWriter& writer);

    [[nodiscard]] const std::deque<Entry>& of_topic(const std::string& topic) const;
    void forget_topic(const std::string& topic) { topics_.erase(topic); }

  private:
    // For each topic. The oldest entry gives way, because a later one outdates the same values.
    static constexpr std::size_t most_writers = 32;
    void add(const ServedGroup& group, const Guid& writer, const WriterEnd& end);

    const SourceTable& sources_;
    std::map<std::string, std::deque<Entry>> topics_;
};

}  // namespace durability::service
