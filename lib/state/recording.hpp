// What `import` and `play` read: a state file of durabilityd, a bag at one moment, or a map.
#pragma once

#include "state/state_source.hpp"

#include "base/time.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::state {

// The two generations of Nav2's map_server, which read some images differently.
enum class MapLoader : std::uint8_t {
    humble,  // Nav2 up to 1.3.6
    current  // since Nav2 1.3.7, a Jazzy release of May 2025
};

struct RecordingOptions {
    // The wanted moment of a recording that begins at `start`. Empty: its end.
    std::function<std::optional<WallTime>(WallTime start)> moment{};
    // By DDS name. Other topics may be incomplete or missing in the recording. Empty: all are
    // wanted.
    std::function<bool(const std::string& topic)> is_wanted{};
    // Words a time for an error.
    std::function<std::string(WallTime)> time_text{};
    // Hears how far a file has been checked. May be empty.
    std::function<void(std::uint64_t done, std::uint64_t total, std::string_view file)> progress{};
    // For a Nav2 map: the DDS name of its topic, and the time in its message.
    std::string map_topic{"rt/map"};
    WallTime now{};
    MapLoader map_loader{MapLoader::current};
    std::string map_loader_reason{};            // "ROS_DISTRO is jazzy"
    std::uint64_t largest_message{UINT64_MAX};  // limits.sample_size, for any kind of file
    // Hears what is left out of a file, or is ambiguous in it.
    std::function<void(const std::string& file, const std::string& text)> warn{
        [](const std::string& /*file*/, const std::string& /*text*/) {}};

    // Error: not_found, if the wanted moment `at` is before `first`, a recording's earliest time.
    [[nodiscard]] Status check_not_before(WallTime at, WallTime first) const;
};

// Where a bag ends that its recorder did not finish.
struct RecordingCut {
    std::string file;
    std::uint64_t offset{0};
    std::optional<WallTime> last_message{};  // the log time of the newest whole one
};

// What it needs of its files was checked for damage. It has no versions.
class Recording : public StateSource {
  public:
    // The moment of the state.
    [[nodiscard]] virtual WallTime moment() const = 0;
    // Whether all samples were decoded. If not, content() can still fail on a malformed file.
    [[nodiscard]] virtual bool is_content_checked() const { return true; }
    [[nodiscard]] virtual std::optional<RecordingCut> cut() const { return std::nullopt; }
    // The topics that topics() lacks, because they have no message by moment(). Each has an
    // obstacle.
    [[nodiscard]] virtual std::vector<TopicSummary> empty_topics() const { return {}; }

    Result<std::unique_ptr<ContentSource>> content(const std::string& topic,
                                                   std::uint64_t version) final;
    Result<TopicHistory> history(const std::string& topic) final;

  private:
    // Null if the recording lacks the topic.
    [[nodiscard]] virtual Result<std::unique_ptr<ContentSource>> find(const std::string& topic) = 0;
};

// The error with the name of the file in front.
[[nodiscard]] tl::unexpected<Error> in_file(const std::string& path, Error error);

// The group of a latched ROS 2 publisher that keeps `depth` messages. Both names are those of DDS.
[[nodiscard]] GroupMeta latched_group(const std::string& topic,
                                      const std::string& type,
                                      std::uint64_t depth,
                                      std::int16_t representation);

}  // namespace durability::state
