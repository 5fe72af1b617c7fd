// The JSON of events, and of the replies that report what a command has done.
#include "control/replies.hpp"

#include "control/visitor.hpp"

#include <algorithm>
#include <array>

namespace durability::control {

void fields(const Visitor& v, NoData& /*nothing*/) {
    v.check(v.json().is_object(), "the data is not an object");
}

void fields(const Visitor& v, GroupCount& count) {
    v.field("groups", count.groups);
}

void fields(const Visitor& v, MetricsPage& page) {
    v.field("text", page.text);
}

void fields(const Visitor& v, PendingOptions& pending) {
    v.field("restart_pending", pending.options);
}

std::uint64_t EventPage::newest() const {
    std::uint64_t number = 0;
    for (const EventText& event : events)
        number = std::max(number, event.number);
    return number;
}

EventPage event_page(const std::vector<Event>& events, std::string run) {
    EventPage page{std::move(run), {}};
    for (const Event& event : events) {
        page.events.push_back({.number = event.number,
                               .wall_ns = event.wall.count(),
                               .name = std::string(name(event.kind)),
                               .severity = std::string(name(severity(event.kind))),
                               .line = to_line(event),
                               .suppressed = event.suppressed,
                               .details = {event.fields.begin(), event.fields.end()}});
    }
    return page;
}

static void event_details(const Visitor& v, EventText& event) {
    if (v.is_reading()) return v.name("topic", event.topic);
    v.set(Json::object());
    for (auto& [key, value] : event.details)
        v.name(key.c_str(), value);
}

static void fields(const Visitor& v, EventText& event) {
    v.field("number", event.number);
    v.field("event", event.name);
    v.field("severity", event.severity);
    v.field("time_ns", event.wall_ns);
    v.field("suppressed", event.suppressed, or_default);
    v.field("fields", event, event_details);
    v.field("line", event.line);
    if (v.is_reading()) event.json = to_text(v.json());
}

void fields(const Visitor& v, EventPage& page) {
    v.field("run", page.run);
    v.field("events", page.events);
}

void fields(const Visitor& v, PurgeOutcome& outcome) {
    v.field("groups", outcome.groups);
    v.field("samples", outcome.samples);
    v.field("latched", outcome.latched);
    v.field("damaged_files", outcome.damaged_files);
    v.field("writer_known", outcome.writer_known);
    v.field("keyed", outcome.keyed);
    v.field("versions", outcome.versions);
    v.field("pinned_versions", outcome.pinned_versions);
    v.optional("kept_pins", outcome.kept_pins);
}

void fields(const Visitor& v, CompactionOutcome& outcome) {
    v.field("groups", outcome.groups);
    v.field("files", outcome.files);
    v.field("disk_bytes", outcome.disk_bytes);
    v.field("dead_bytes", outcome.dead_bytes);
}

static void warning_or_error(const Visitor& v, bool& is_error) {
    v.word(is_error, std::to_array<std::string_view>({"warning", "error"}));
}

static void fields(const Visitor& v, ReloadProblem& problem) {
    v.field("severity", problem.is_error, warning_or_error);
    v.name("file", problem.file);
    v.field("line", problem.line);
    v.field("column", problem.column);
    v.name("path", problem.path);
    v.name("message", problem.message);
    v.name("hint", problem.hint);
    v.name("text", problem.text);
}

static void fields(const Visitor& v, OptionChange& change) {
    v.field("option", change.option);
    v.name("before", change.before);
    v.name("now", change.now);
}

static void fields(const Visitor& v, TopicEffect& effect) {
    v.field("domain", effect.domain);
    v.name("topic", effect.topic);
    v.name("type", effect.type);
    v.field("effect", effect.kind, enum_up_to<TopicEffect::Kind::to_memory>);
}

static void rule_counts(const Visitor& v, ReloadVerdict& verdict) {
    v.field("in_force", verdict.rules);
    v.field("added", verdict.rules_added);
    v.field("removed", verdict.rules_removed);
    v.field("changed", verdict.rules_changed);
    v.field("reordered", verdict.rules_reordered);
}

void fields(const Visitor& v, ReloadVerdict& verdict) {
    v.field("accepted", verdict.accepted);
    v.field("problems", verdict.problems);
    v.field("files", verdict.files, names_in("name"));
    v.field("applied", verdict.applied);
    v.field("needs_restart", verdict.restart);
    v.field("rules", verdict, rule_counts);
    v.field("effects", verdict.topics);
}

}  // namespace durability::control
