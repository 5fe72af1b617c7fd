// A story's writer in the simulator. It works through its actions on its own, and waits and asks
// as the client headers do.
#pragma once

#include "sim/world.hpp"
#include "stories/story.hpp"

#include <deque>

namespace durability::test {

// What the programs of one story share.
struct StoryStage {
    const stories::Story& story;
    World world;
    std::map<WallTime, std::size_t> operations{};  // by source timestamp
    // The ingest and replay participants of all daemons so far.
    std::map<GuidPrefix, GuidPrefix> daemons{};
    std::set<GuidPrefix> running_readers{};

    // The timestamp of an autodispose is just behind that of its value.
    [[nodiscard]] std::size_t operation_at(Timestamp written) const {
        return std::prev(operations.upper_bound(to_wall_time(written) + 1us))->second;
    }
};

class WriterProgram {
  public:
    WriterProgram(StoryStage& stage, const oracle::Writer& writer);

    void tell(const stories::Step& step) { actions_.push_back(step); }
    // Throws std::runtime_error where the header would return an error.
    void step();
    void end(Ending ending);

    [[nodiscard]] bool is_busy() const { return is_running_ && !actions_.empty(); }
    [[nodiscard]] bool is_running() const { return is_running_; }
    [[nodiscard]] const Application& process() const { return process_; }

  private:
    // One call of wait_until_stored.
    struct Wait {
        Now began;
        bool has_asked{false};
        std::set<GuidPrefix> answered{};
        std::optional<MonoTime> reported{};
    };

    // These return whether the action is over.
    [[nodiscard]] bool perform(const stories::Step& step);
    [[nodiscard]] bool find_service();
    [[nodiscard]] bool wait_until_stored();
    [[nodiscard]] bool is_stored(Wait& wait);
    void ask(const std::string& report);
    [[nodiscard]] std::string report(WallTime until) const;

    StoryStage& stage_;
    EndpointChoice choice_;
    Application& process_;
    ModelWriter& writer_;
    std::deque<stories::Step> actions_;
    bool is_running_{true};
    MonoTime asserted_{};
    int question_{0};
    std::optional<Wait> wait_;
    bool has_waited_{false};
    // Matched at the last wait for the service.
    std::set<GuidPrefix> daemons_;
    std::set<Guid> readers_;
    WallTime matched_at_{};
    std::set<Guid> reported_matches_;
};

// The process of a story's writer or reader.
Application& start_story_process(World& world, const oracle::Endpoint& endpoint);
// Adds the USER_DATA, and the liveliness lease of an EXCLUSIVE topic.
[[nodiscard]] EndpointChoice with_client_header(EndpointChoice choice, std::string user_data);

}  // namespace durability::test
