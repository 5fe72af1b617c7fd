// The types that the `data` of a reply can have. durabilityctl(1) describes their JSON members.
#pragma once

#include "durability/event.hpp"
#include "model/explanation.hpp"
#include "model/reload.hpp"
#include "model/shown_topic.hpp"
#include "model/status.hpp"
#include "model/topic_history.hpp"
#include "model/transfer.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace durability::control {

// Written as {}. A client that needs only success or failure may read any reply as this type.
using NoData = std::monostate;

struct GroupCount {
    std::uint64_t groups{0};
};

struct MetricsPage {
    std::string text;
};

struct PendingOptions {
    std::vector<std::string> options;  // changed in the files, but in force only after a restart
};

struct TopicRules {
    std::vector<RuleForTopic> rules;
};

// An event as text, so that a client can show the kinds of a newer daemon.
struct EventText {
    std::uint64_t number{0};
    std::int64_t wall_ns{0};
    std::string name{};
    std::string severity{};
    std::string line{};
    std::uint64_t suppressed{0};
    std::vector<std::pair<std::string, std::string>> details{};  // Event::fields; only written
    std::string topic{};  // only read: the detail "topic", or empty
    std::string json{};   // only read: the whole row
};

struct EventPage {
    std::string run;  // identifies the daemon's run; event numbers start again in each run
    std::vector<EventText> events;

    // The highest event number, or 0.
    [[nodiscard]] std::uint64_t newest() const;
};
[[nodiscard]] EventPage event_page(const std::vector<Event>& events, std::string run);

// The raw bytes that may follow one line: samples, or a topic's description.
inline constexpr std::size_t largest_piece = 1U << 20U;
inline constexpr std::size_t largest_description = 16U << 20U;

struct PieceHeader {
    std::size_t bytes{0};
    bool more{false};
};

class Visitor;
enum class Command : std::uint8_t;

// status_fields.cpp. `command` selects the tables that are written; all that are present are read.
void fields(const Visitor& v, ServiceStatus& status, Command command);
void fields(const Visitor& v, ServiceStatus& status);

// replies.cpp
void fields(const Visitor& v, NoData& nothing);
void fields(const Visitor& v, GroupCount& count);
void fields(const Visitor& v, MetricsPage& page);
void fields(const Visitor& v, PendingOptions& pending);
void fields(const Visitor& v, EventPage& page);
void fields(const Visitor& v, PurgeOutcome& outcome);
void fields(const Visitor& v, CompactionOutcome& outcome);
void fields(const Visitor& v, ReloadVerdict& verdict);

// topic_fields.cpp
void fields(const Visitor& v, InstanceList& list);
void fields(const Visitor& v, Explanation& explanation);
void fields(const Visitor& v, Shown& shown);
void fields(const Visitor& v, TopicRules& rules);

// transfer_fields.cpp
void fields(const Visitor& v, Feed& feed);
void fields(const Visitor& v, PieceHeader& header);
void fields(const Visitor& v, PutOutcome& outcome);
void fields(const Visitor& v, Histories& histories);

}  // namespace durability::control
