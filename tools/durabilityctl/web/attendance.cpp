#include "durabilityctl/web/attendance.hpp"

#include <algorithm>

namespace durability::ctl {
namespace {

// Nothing where the daemon no longer keeps the event.
std::optional<WallTime> retired_at(const Guid& writer,
                                   const std::vector<control::EventText>& events) {
    const std::string field = " writer=" + to_string(writer);
    const auto found = std::ranges::find_if(events, [&](const auto& event) {
        return event.name == "WriterRetired" && event.line.find(field) != std::string::npos;
    });
    if (found == events.end()) return std::nullopt;
    return WallTime(Duration(found->wall_ns));
}

}  // namespace

void Attendance::learn(const ServiceStatus& status,
                       const std::vector<control::EventText>& events,
                       WallTime now) {
    const WallTime started{status.started};
    if (runs_.empty() || runs_.back().from != started) runs_.push_back({started, now});
    runs_.back().until = now;
    if (runs_.size() > most_runs) runs_.pop_front();

    for (auto& [key, visit] : visits_)
        visit.is_there = visit.is_listed = false;
    for (const DomainStatus& domain : status.domains) {
        for (const WriterStatus& writer : domain.writers) {
            const Key key{false, domain.domain, writer.topic, writer.guid};
            // After a crash a writer counts as alive until its lease expires.
            Visit& visit = meet(key, writer.owner, writer.alive && writer.owner.end.empty(), now);
            visit.kept = writer.retained_samples;
            visit.owner.end = writer.owner.end;
            visit.owner.ended = writer.owner.ended;
            visit.owner.end_time = writer.owner.end_time;
            visit.owner.exit_status = writer.owner.exit_status;
            visit.owner.signal = writer.owner.signal;
            visit.owner.is_status_unknown = writer.owner.is_status_unknown;
            if (!visit.until && !since_) visit.until = retired_at(writer.guid, events);
        }
        for (const auto* readers : {&domain.departed_readers, &domain.readers}) {
            for (const ReaderStatus& reader : *readers) {
                const Key key{true, domain.domain, reader.topic, reader.guid};
                Visit& visit = meet(key, reader.owner, readers == &domain.readers, now);
                visit.reader = reader;
                if (reader.match_time.count() != 0) visit.from = WallTime(reader.match_time);
            }
        }
    }
    if (!since_) since_ = now;
    forget();
}

Visit& Attendance::meet(const Key& key, const EndpointOwner& owner, bool is_there, WallTime now) {
    const auto [at, is_new] = visits_.try_emplace(key);
    Visit& visit = at->second;
    if (is_new && since_) visit.from = now;
    if (is_new || is_there) visit.owner = owner;
    if (is_there) visit.until = now;
    if (!is_there && owner.end_time.count() != 0) visit.until = WallTime(owner.end_time);
    if (visit.from && visit.until) visit.from = std::min(*visit.from, *visit.until);
    visit.is_there = is_there;
    visit.is_listed = true;
    return visit;
}

void Attendance::forget() {
    std::vector<std::map<Key, Visit>::iterator> gone;
    for (auto at = visits_.begin(); at != visits_.end(); ++at) {
        if (!at->second.is_listed) gone.push_back(at);
    }
    if (gone.size() <= most_gone) return;
    const auto kept = gone.end() - most_gone;
    std::ranges::nth_element(gone, kept, {}, [](const auto& at) { return at->second.until; });
    std::for_each(gone.begin(), kept, [this](const auto& at) { visits_.erase(at); });
}

Attendance::Visits Attendance::find(bool is_reader,
                                    std::uint32_t domain,
                                    const std::string& topic) const {
    Visits found;
    auto at = visits_.lower_bound(Key{is_reader, domain, topic, Guid{}});
    for (; at != visits_.end(); ++at) {
        const Key& key = at->first;
        if (key.is_reader != is_reader || key.domain != domain || key.topic != topic) break;
        found.emplace(key.guid, at->second);
    }
    return found;
}

Attendance::Visits Attendance::publishers(std::uint32_t domain, const std::string& topic) const {
    return find(false, domain, topic);
}

Attendance::Visits Attendance::late_readers(std::uint32_t domain, const std::string& topic) const {
    return find(true, domain, topic);
}

}  // namespace durability::ctl
