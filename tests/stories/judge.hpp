// Compares what a story's readers and its operator saw with what its writers did. It shares no
// code with the daemon or the application headers, and excuses nothing.
#pragma once

#include "stories/story.hpp"

#include <map>
#include <set>

namespace stories {

// A sample that has passed the reader's filter.
struct Taken {
    int key{0};
    bool has_value{true};
    std::optional<std::size_t> operation{};  // that wrote the value; nothing: it is damaged
    bool is_disposed{false};
    // The filter calls it a correction and no news. A table applies it, and a log skips it.
    bool restores{false};
};

// What durabilityctl says, and the events of all runs of the daemon.
struct Status {
    std::vector<std::string> topic_states;                       // one for each group
    std::map<std::string, std::set<std::string>> reader_states;  // by GUID
    std::size_t publishers{0};
    std::size_t retained_samples{0};
    std::set<std::string> events;

    void add_reader(const std::string& guid, std::string state, const std::string& reason);
};

struct Observation {
    std::size_t steps{0};                     // how many have been played
    std::vector<std::vector<Taken>> readers;  // those that have been started
    std::optional<Status> status;
    // By reader: how many samples it had when its wait for the history succeeded. Nothing: it
    // waits.
    std::map<std::size_t, std::optional<std::size_t>> histories{};
    // Each reader that has started over 50 ms before an ended writer's datagram reached a daemon,
    // with that writer. To the daemon, the two seem to have met.
    std::set<std::pair<std::size_t, std::size_t>> seem_to_have_met{};
};

enum class Flaw : std::uint8_t {
    lost_sample,
    duplicate,
    wrong_state,
    false_status,
    program_failed,
    early_answer
};

struct Finding {
    Flaw flaw{};
    std::string text;
};
using Findings = std::vector<Finding>;

[[nodiscard]] Findings judge(const Story& story, const Observation& observation);

[[nodiscard]] std::set<Flaw> flaws_of(const Findings& findings);
// One line for each finding.
[[nodiscard]] std::string describe(const Findings& findings);

}  // namespace stories
