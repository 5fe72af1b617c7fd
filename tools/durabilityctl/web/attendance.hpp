// Who published a topic, who read it late, and when the daemon ran, since somebody looks: a daemon
// remembers only a part of that. Pure and bounded.
#pragma once

#include "base/time.hpp"
#include "control/protocol.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace durability::ctl {

// One publisher or late reader of a topic.
struct Visit {
    EndpointOwner owner;  // as it was when it was there
    // Nothing: it was there before anybody looked.
    std::optional<WallTime> from;
    // Nothing: it went before anybody looked, and no event says when.
    std::optional<WallTime> until;
    bool is_there{false};
    bool is_listed{false};  // the daemon told of it the last time
    std::uint64_t kept{0};  // of a publisher: messages
    ReaderStatus reader;    // of a late reader
};

struct Run {
    WallTime from;
    WallTime until;  // when the daemon answered last
};

class Attendance {
  public:
    // Of those that the daemon tells nothing of any more, as many are remembered.
    static constexpr std::ptrdiff_t most_gone = 1'024;
    static constexpr std::size_t most_runs = 64;

    void learn(const ServiceStatus& status,
               const std::vector<control::EventText>& events,
               WallTime now);

    // When the first look was.
    [[nodiscard]] std::optional<WallTime> since() const { return since_; }
    using Visits = std::map<Guid, Visit>;
    [[nodiscard]] Visits publishers(std::uint32_t domain, const std::string& topic) const;
    [[nodiscard]] Visits late_readers(std::uint32_t domain, const std::string& topic) const;
    [[nodiscard]] const std::deque<Run>& runs() const { return runs_; }

  private:
    struct Key {
        bool is_reader;
        std::uint32_t domain;
        std::string topic;
        Guid guid;
        friend auto operator<=>(const Key&, const Key&) = default;
    };
    Visit& meet(const Key& key, const EndpointOwner& owner, bool is_there, WallTime now);
    [[nodiscard]] Visits find(bool is_reader, std::uint32_t domain, const std::string& topic) const;
    void forget();

    std::map<Key, Visit> visits_;
    std::deque<Run> runs_;
    std::optional<WallTime> since_;
};

}  // namespace durability::ctl
