// What `import` and `play` read: a state file of durabilityd, or a bag at one moment.
#pragma once

#include "base/time.hpp"
#include "durability/error.hpp"
#include "model/topic_content.hpp"

#include <memory>
#include <string>
#include <vector>

namespace durability::ctl {

struct RecordedTopic {
    std::string topic;          // the DDS name
    std::string reservation{};  // why it is taken only when named; may be empty
    std::string obstacle{};     // why it cannot be taken; may be empty
};

// All its files were checked for damage.
class Recording {
  public:
    virtual ~Recording() = default;

    // Those that have messages.
    [[nodiscard]] virtual std::vector<RecordedTopic> topics() const = 0;
    // The moment of the state.
    [[nodiscard]] virtual WallTime moment() const = 0;
    // Whether all samples were decoded. If not, content() can still fail on a malformed file.
    [[nodiscard]] virtual bool is_content_checked() const = 0;
    // Of topics()[index], which must have no obstacle. Valid until the next call.
    [[nodiscard]] virtual Result<std::unique_ptr<ContentSource>> content(std::size_t index) = 0;
};

// The error with the name of the file in front.
[[nodiscard]] tl::unexpected<Error> in_file(const std::string& path, Error error);

// Error: not_found, if `at` is before `first`, the earliest time of a recording.
[[nodiscard]] Status check_not_before(WallTime at, WallTime first);

}  // namespace durability::ctl
