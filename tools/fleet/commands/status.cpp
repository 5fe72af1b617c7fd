// `status`: what the heads say. The site sees every member, and a robot itself and the site.
#include "fleet/commands/command.hpp"
#include "fleet/commands/stream_view.hpp"
#include "fleet/protocol/json.hpp"
#include "fleet/protocol/ownership.hpp"
#include "fleet/provisioning/roster.hpp"

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::fleet {
namespace {

// A running link writes once a minute.
constexpr Duration silence = 3 * heartbeat;

struct MemberRow {
    std::string name;
    std::optional<Head> head;    // empty: it cannot be read
    std::int64_t last_heard{0};  // seconds since 1970, by the server's clock; 0: never
    std::vector<std::string> problems{};
    // The site's topics that it should have in another state, or not at all.
    std::vector<std::string> outdated{};
    bool is_silent{false};  // by this computer's clock
    bool is_revoked{false};
    // Of `outdated`, those of which the site has no trace, as after the loss of its computer.
    std::vector<std::string> lost_at_site{};

    [[nodiscard]] bool is_sound() const {
        return problems.empty() && outdated.empty() && (!is_silent || is_revoked);
    }
};

std::int64_t seconds_of(WallTime time) {
    return std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
}

std::vector<std::string> outdated_topics(const Report& report, const Head& site) {
    const Selection selection{report.receive};
    std::vector<std::string> topics;
    for (const Entry& entry : site.topics) {
        const Report::Received newest{entry.topic, entry.sha256};
        if (std::ranges::count(report.received, newest) == 0 && selection.matches(entry.topic))
            topics.push_back(shown_name(entry.topic));
    }
    for (const Report::Received& received : report.received) {
        if (find_entry(site.topics, received.topic) == nullptr)
            topics.push_back(shown_name(received.topic));
    }
    return topics;
}

// A purge leaves a version.
std::vector<std::string> topics_lost_at_site(const Report& report, const Head& site) {
    std::vector<std::string> topics;
    for (const Report::Received& received : report.received) {
        if (find_entry(site.topics, received.topic) == nullptr &&
            find_entry(site.versions, received.topic) == nullptr)
            topics.push_back(shown_name(received.topic));
    }
    return topics;
}

// A notice that the owner has outlived is of a computer that was switched off.
Result<bool> has_rival(Stream& stream, const std::string& name, const Head& head, WallTime heard) {
    const auto answer = stream.read(rival_subject(name));
    if (!answer) return tl::unexpected(answer.error());
    const auto& notice = *answer;
    return notice && notice->time + silence >= heard && is_rival_notice_for(notice->bytes, head);
}

// The site comes first.
Result<std::vector<MemberRow>> read_rows(Stream& stream, std::vector<std::string> names) {
    std::erase(names, site_name);
    names.emplace(names.begin(), site_name);
    std::vector<MemberRow> rows;
    std::optional<Head> site;
    for (const std::string& name : names) {
        const auto answer = stream.read(head_subject(name));
        if (!answer) return tl::unexpected(answer.error());
        const auto& message = *answer;
        if (!message) continue;
        MemberRow& row = rows.emplace_back(MemberRow{name, {}, seconds_of(message->time)});
        row.is_silent = message->time + silence < system_now().wall;
        auto head = parse_head(message->bytes);
        if (!head) {
            row.problems.push_back("HeadUnreadable: " + head.error().text());
            continue;
        }
        if (name == site_name) site = *head;
        if (site) {
            row.outdated = outdated_topics(head->report, *site);
            row.lost_at_site = topics_lost_at_site(head->report, *site);
        }
        row.problems = head->report.problems;
        const auto is_disputed = has_rival(stream, name, *head, message->time);
        if (!is_disputed) return tl::unexpected(is_disputed.error());
        if (*is_disputed) {
            row.problems.emplace_back(format_advice(
                "NameInUse: a second computer, or a card from an older image, has this name and "
                "sends nothing; give it its own name, or run '{fleet} adopt' on it"));
        }
        row.head = *std::move(head);
    }
    return rows;
}

MemberRow& row_of(std::vector<MemberRow>& rows, const std::string& name) {
    const auto found = std::ranges::find(rows, name, &MemberRow::name);
    if (found != rows.end()) return *found;
    return rows.emplace_back(MemberRow{.name = name, .head = {}, .is_silent = true});
}

// What a revoked member reported last is no longer a problem of the fleet.
void mark_revoked(MemberRow& row, std::int64_t revoked_at) {
    constexpr std::int64_t seconds_to_reload = 30;
    row.is_revoked = true;
    row.outdated.clear();
    row.problems.clear();
    if (!row.is_silent && row.last_heard > revoked_at + seconds_to_reload)
        row.problems.push_back("RevocationIncomplete: was heard after it was revoked; run " +
                               cited(fleet_command("revoke --check", row.name)));
}

void apply_roster(std::vector<MemberRow>& rows, const Roster& roster) {
    for (MemberRow& row : rows) {
        if (roster.revocations.is_revoked(row.name))
            mark_revoked(row, roster.revocations.current(row.name).generation);
    }
    for (const std::string& name : roster.enrolled) {
        if (std::ranges::count(rows, name, &MemberRow::name) == 0)
            row_of(rows, name)
                .problems.emplace_back(
                    "NeverHeard: is enrolled, but the stream has nothing of it; join it and start "
                    "its link, or revoke it");
    }
    for (const std::string& name : roster.readmitted)
        row_of(rows, name)
            .problems.emplace_back(
                format_advice("RevocationIncomplete: the server's configuration admits a revoked "
                              "bundle; '{fleet} enroll site' corrects that"));
}

// Without a roster, the heads are still worth showing.
void apply_local_roster(std::vector<MemberRow>& rows,
                        const Arguments& arguments,
                        const Settings& settings) {
    const auto roster = read_roster(settings);
    if (roster) return apply_roster(rows, *roster);
    if (roster.error().code == Errc::corrupt)
        row_of(rows, settings.policy.name)
            .problems.push_back("RevocationsUnreadable: " + roster.error().text());
    else if (settings.tls && arguments.has("check") && !arguments.has("json"))
        warn("robots that never connected are not checked: " + roster.error().text());
}

Json topics_json(const std::vector<Entry>& entries) {
    Json list = Json::array();
    for (const Entry& entry : entries) {
        Json& item = list.emplace_back();
        item["topic"] = shown_name(entry.topic);
        item["bytes"] = entry.size;
        item["sha256"] = entry.sha256;
    }
    return list;
}

std::string status_json(const std::vector<MemberRow>& rows,
                        const std::optional<JetStream::Info>& info) {
    Json json;
    if (info) {
        json["stream"]["replicas"] = info->shape.replicas;
        json["stream"]["bytes"] = info->bytes;
        json["stream"]["max_bytes"] = info->shape.max_bytes ? Json(*info->shape.max_bytes) : Json();
    }
    json["members"] = Json::array();
    for (const MemberRow& row : rows) {
        const Head head = row.head.value_or(Head{});
        Json& item = json["members"].emplace_back();
        item["name"] = row.name;
        item["last_heard"] = row.last_heard;
        item["unsent_seconds"] = head.unsent_seconds;
        item["topics"] = topics_json(head.topics);
        item["former"] = topics_json(former_states(head));
        item["versions"] = head.versions.size();
        item["silent"] = row.is_silent;
        item["revoked"] = row.is_revoked;
        item["up_to_date"] = row.head && !row.is_revoked && row.outdated.empty();
        item["outdated"] = row.outdated;
        item["problems"] = row.problems;
    }
    return to_text(json) + '\n';
}

std::string age_text(std::int64_t seconds) {
    if (seconds < 120) return fmt::format("{}s", std::max<std::int64_t>(seconds, 0));
    if (seconds < 2 * 3'600) return fmt::format("{}min", seconds / 60);
    return seconds < 2 * 86'400 ? fmt::format("{}h", seconds / 3'600)
                                : fmt::format("{}d", seconds / 86'400);
}

std::string topics_text(const std::vector<Entry>& entries) {
    constexpr std::size_t most_named = 3;
    if (entries.empty()) return "-";
    std::vector<std::string> names;
    std::uint64_t bytes = 0;
    for (const Entry& entry : entries) {
        bytes += entry.size;
        if (names.size() < most_named) names.push_back(printable(shown_name(entry.topic)));
    }
    if (entries.size() > most_named)
        names.push_back(fmt::format("+{}", entries.size() - most_named));
    return fmt::format("{} ({})", fmt::join(names, " "), rounded_size(bytes));
}

std::string notes_of(const MemberRow& row) {
    std::string notes;
    for (const std::string& topic : row.outdated) {
        if (std::ranges::count(row.lost_at_site, topic) == 0)
            notes += fmt::format(
                "{}: lacks the site's newest state of {}\n", row.name, printable(topic));
        else
            notes += fmt::format(
                "{}: has {}, which the site lacks; if the site has lost it, export "
                "it there and import it at the site\n",
                row.name,
                printable(topic));
    }
    if (row.is_revoked)
        notes += fmt::format("{}: is revoked; its backup stays for a replacement\n", row.name);
    else if (row.is_silent && row.last_heard != 0)
        notes += fmt::format("{}: is off, or its link is down\n", row.name);
    if (row.head && !row.head->versions.empty())
        notes += format_advice("{0}: has {1}; see '{fleet} history {0}'\n",
                               row.name,
                               counted(row.head->versions.size(), "earlier version"));
    for (const std::string& problem : row.problems)
        notes += fmt::format("{}: {}\n", row.name, printable(problem, 1'024));
    return notes;
}

std::string status_table(const std::vector<MemberRow>& rows) {
    if (rows.empty()) return "No member has been heard yet.\n";
    const std::int64_t now = seconds_of(system_now().wall);
    std::size_t width = 4;
    for (const MemberRow& row : rows)
        width = std::max(width, row.name.size());
    const auto line = [width](std::string_view name,
                              std::string_view heard,
                              std::string_view unsent,
                              std::string_view site,
                              std::string_view topics) {
        return fmt::format(
            "{:{}}  {:10}  {:6}  {:11}  {}\n", name, width, heard, unsent, site, topics);
    };
    std::string text = line("NAME", "HEARD", "UNSENT", "FROM SITE", "SENT");
    std::string notes;
    for (const MemberRow& row : rows) {
        const Head head = row.head.value_or(Head{});
        const auto unsent = static_cast<std::int64_t>(head.unsent_seconds);
        const char* from_site = head.report.received.empty() ? "-" : "up to date";
        if (row.is_revoked) from_site = "revoked";
        text += line(row.name,
                     row.last_heard == 0 ? "never" : age_text(now - row.last_heard) + " ago",
                     unsent == 0 ? "-" : age_text(unsent + now - row.last_heard),
                     row.outdated.empty() ? from_site : "outdated",
                     topics_text(head.topics));
        notes += notes_of(row);
    }
    return notes.empty() ? text : text + '\n' + notes;
}

Status check_rows(const std::vector<MemberRow>& rows, const std::string& own_name) {
    std::vector<std::string> names;
    for (const MemberRow& row : rows) {
        if (!row.is_sound()) names.push_back(row.name);
    }
    if (std::ranges::count(rows, own_name, &MemberRow::name) == 0)
        return fail(Errc::unavailable, fmt::format("{} has never been heard", own_name));
    if (names.empty()) return {};
    return fail(Errc::unavailable,
                fmt::format("there are problems with {}", fmt::join(names, ", ")));
}

}  // namespace

Status show_status(const Arguments& arguments, const Settings& settings) {
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    Result<std::vector<std::string>> names = std::vector{settings.policy.name};
    Result<std::optional<JetStream::Info>> info = std::nullopt;
    if (settings.policy.name == site_name) {
        info = stream.info();
        if (!info) return tl::unexpected(info.error());
        names = stream.members();
        if (!names) return tl::unexpected(names.error());
    }
    auto rows = read_rows(stream, *names);
    if (!rows) return tl::unexpected(rows.error());
    if (settings.policy.name == site_name) apply_local_roster(*rows, arguments, settings);
    if (arguments.has("json")) {
        print(status_json(*rows, *info));
    } else {
        if (const auto& found = *info) print(describe(*found) + "\n\n");
        print(status_table(*rows));
    }
    return arguments.has("check") ? check_rows(*rows, settings.policy.name) : Status{};
}

}  // namespace durability::fleet
