#include "service/report/backup_watch.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "base/invariant.hpp"
#include "base/text.hpp"
#include "model/fleet_names.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// A link is silent while it waits for its server, which can take several timeouts.
constexpr Duration longest_link_silence = 6 * backup_report_period;

}  // namespace

void BackupWatch::start(const std::vector<store::Record>& records, MonoTime now) {
    heard_ = now;
    for (const store::Record& record : records) {
        if (!has_type(record, store::RecordType::backup)) continue;
        ByteReader in(record.value);
        has_link_ = true;
        last_sent_ = WallTime{Duration{in.i64()}};
        for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left)
            report_.sent.push_back(read_sized_text(in));
        std::ranges::sort(report_.sent);
    }
}

void BackupWatch::on_report(BackupReport report, Now now) {
    std::ranges::sort(report.sent);
    const bool has_changed = !has_link_ || report.sent != report_.sent;
    if (report.down_reason.empty() && !std::ranges::includes(report_.sent, report.sent))
        last_sent_ = now.wall;
    has_link_ = true;
    report_ = std::move(report);
    heard_ = now.mono;
    if (has_changed) save();
}

void BackupWatch::save() {
    Buffer value;
    ByteWriter out(value);
    out.i64(last_sent_.time_since_epoch().count());
    out.u32(static_cast<std::uint32_t>(report_.sent.size()));
    for (const std::string& mark : report_.sent)
        write_sized_text(out, mark);
    context_.save(
        store::RecordKind::identity, {letter_of(store::RecordType::backup)}, std::move(value));
}

void BackupWatch::dismiss(const std::string& topic, MonoTime now) {
    if (!has_link_ || !is_silent(now) || !copies_.is_sent_to_fleet(topic)) return;
    has_link_ = false;
    report_ = {};
    last_sent_ = {};
    context_.erase(store::RecordKind::identity, {letter_of(store::RecordType::backup)});
}

bool BackupWatch::is_silent(MonoTime now) const {
    return now - heard_ > longest_link_silence;
}

BackupStatus BackupWatch::status(const std::vector<FeedTopic>& own, Now now) const {
    invariant(has_link_, "only a link's report says what the server has");
    BackupStatus status{.down_reason = report_.down_reason, .site = report_.site};
    if (is_silent(now.mono)) {
        status.down_reason =
            "durability-fleet has not reported for " + brief_duration(now.mono - heard_);
        status.is_silent = true;
    } else {
        status.is_overdue = report_.is_overdue;
        status.problems = report_.problems;
    }
    // A clock that was set back says nothing about the age.
    if (last_sent_ != WallTime{} && last_sent_ <= now.wall) status.age = now.wall - last_sent_;
    for (const FeedTopic& topic : own) {
        if (topic.revision.samples == 0 || !copies_.is_sent_to_fleet(topic.topic)) continue;
        if (std::ranges::binary_search(report_.sent, backup_mark(topic.topic, topic.revision)))
            ++status.sent_topics;
        else
            status.unsent.push_back(topic.topic);
    }
    return status;
}

}  // namespace durability::service
