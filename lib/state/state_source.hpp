// The topics of one domain and their content. A running daemon, a stopped store and a file each
// offer this interface, and every command that shows or copies samples reads through it.
#pragma once

#include "model/topic_content.hpp"
#include "model/topic_history.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace durability::state {

// A topic over all its groups.
struct TopicSummary {
    std::string topic;  // the DDS name
    std::uint64_t payload_bytes{0};
    bool is_ros{true};
    bool is_keyed{false};
    bool is_damaged{false};
    // Of a file's topic: why it is imported only when named, and why it cannot be; may be empty.
    std::string reservation{};
    std::string obstacle{};
    // Of a file's topic: which messages its content lacks, if any, and the DDS names of its types.
    std::string omission{};
    std::vector<std::string> types{};
};

class StateSource {
  public:
    virtual ~StateSource() = default;

    // Those that have samples or damage. With a daemon, the cost grows with all its topics.
    [[nodiscard]] virtual Result<std::vector<TopicSummary>> topics() = 0;
    // Version 0 is the current state. The content must not outlive this object, and that of a file
    // is valid until the next call. Error: not_found (no such version; no such topic in a file).
    [[nodiscard]] virtual Result<std::unique_ptr<ContentSource>> content(const std::string& topic,
                                                                         std::uint64_t version) = 0;
    // An unknown topic is no error.
    [[nodiscard]] virtual Result<TopicHistory> history(const std::string& topic) = 0;
    // The damage that was passed over so far, as event lines.
    [[nodiscard]] virtual std::vector<std::string> remarks() const { return {}; }
};

}  // namespace durability::state
