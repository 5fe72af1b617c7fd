#include "service/core/event_log.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::service {
namespace {

MonoTime first_due(const auto& subjects) {
    MonoTime due = MonoTime::max();
    for (const auto& [key, subject] : subjects) {
        if (subject.suppressed > 0)
            due = std::min(due, after(subject.reported, EventLog::quiet_time));
    }
    return due;
}

}  // namespace

Event make_event(EventKind kind, EventFields fields) {
    return {kind, std::move(fields)};
}

void report(EventLog& events, const BrokenInvariant& broken, Now now) {
    const std::string place = fmt::format("{}:{}", broken.file, broken.line);
    events.report(make_event(EventKind::InvariantBroken,
                             {{"expected", std::string(broken.expected)},
                              {"place", place},
                              {"times", std::to_string(broken.times)}}),
                  place,
                  now);
}

std::string subject_of(const Event& event) {
    const bool has_node =
        std::ranges::any_of(event.fields, [](const auto& field) { return field.first == "node"; });
    std::string subject;
    for (const auto& [key, value] : event.fields) {
        if (key == "topic" || key == "file" || key == "folder" || key == "limit" || key == "end" ||
            key == (has_node ? "node" : "writer"))
            subject += value + "\x1f";
    }
    return subject;
}

void EventLog::count(EventKind kind) {
    ++counts_[static_cast<std::size_t>(kind)];
    if (kind == EventKind::ConfigReloaded) config_rejected_ = false;
    if (kind == EventKind::ConfigRejected) config_rejected_ = true;
}

void EventLog::emit(Event event) {
    event.number = ++last_number_;
    ring_.push_back(event);
    outgoing_.push_back(std::move(event));
}

void EventLog::report_always(Event event, Now now) {
    event.wall = now.wall.time_since_epoch();
    count(event.kind);
    emit(std::move(event));
}

void EventLog::report(Event event, std::string_view subject, Now now) {
    count(event.kind);
    event.wall = now.wall.time_since_epoch();
    if (now.mono >= after(pruned_, quiet_time)) prune(now.mono);
    std::string key = fmt::format("{}/{}", static_cast<int>(event.kind), subject);
    if (subjects_.size() >= max_subjects && !subjects_.contains(key)) {
        key = fmt::format("{}", static_cast<int>(event.kind));
    }
    auto [entry, added] = subjects_.try_emplace(std::move(key));
    Subject& known = entry->second;
    if (!added && now.mono - known.reported < quiet_time) {
        ++known.suppressed;
        known.last = std::move(event);
        due_ = std::min(due_, after(known.reported, quiet_time));
        return;
    }
    event.suppressed = known.suppressed;
    known = Subject{now.mono, 0, {}};
    if (event.suppressed > 0) due_ = first_due(subjects_);
    emit(std::move(event));
}

void EventLog::tick(Now now) {
    for (auto& [key, subject] : subjects_) {
        if (subject.suppressed == 0 || now.mono - subject.reported < quiet_time) continue;
        Event event = std::move(subject.last);
        event.suppressed = subject.suppressed - 1;  // the event itself is the last of them
        subject = Subject{now.mono, 0, {}};
        emit(std::move(event));
    }
    prune(now.mono);
    due_ = first_due(subjects_);
}

void EventLog::prune(MonoTime now) {
    pruned_ = now;
    std::erase_if(subjects_, [&](const auto& entry) {
        return entry.second.suppressed == 0 && now - entry.second.reported >= quiet_time;
    });
}

std::optional<Event> EventLog::next_event() {
    if (outgoing_.empty()) return std::nullopt;
    Event event = std::move(outgoing_.front());
    outgoing_.pop_front();
    return event;
}

}  // namespace durability::service
