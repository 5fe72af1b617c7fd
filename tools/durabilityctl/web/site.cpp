#include "durabilityctl/web/site.hpp"

#include "durabilityctl/web/files.hpp"
#include "durabilityctl/web/messages.hpp"
#include "durabilityctl/web/token.hpp"
#include "state/store_sources.hpp"

#include "base/strings.hpp"

#include <fmt/format.h>

namespace durability::ctl {
namespace {

constexpr std::string_view json_type = "application/json";

WebAnswer refusal(unsigned status, std::string text) {
    WebAnswer answer;
    answer.status = status;
    answer.body = std::move(text) + "\n";
    return answer;
}

WebAnswer json_answer(std::string json) {
    return {200, json_type, std::move(json)};
}

// Without its port.
std::string_view name_of(std::string_view host) {
    if (host.starts_with('[')) return host.substr(0, host.find(']') + 1);
    return host.substr(0, host.find(':'));
}

bool names_this_machine(std::string_view host) {
    // Host names ignore case, and a fully qualified one may end with a dot.
    std::string name = lower_case(name_of(host));
    if (name.ends_with('.')) name.pop_back();
    const bool is_number = name.find_first_not_of("0123456789.") == std::string_view::npos;
    return name == "localhost" || name == "[::1]" || (is_number && name.starts_with("127."));
}

// The rest of the target behind `prefix`, when it begins so and names a topic. It is a query, since
// browsers shorten paths with "..", which a topic may be called.
std::optional<TopicId> topic_behind(std::string_view prefix, std::string_view target) {
    if (!target.starts_with(prefix)) return std::nullopt;
    return parse_topic_path(split(target.substr(prefix.size()), "&").front());
}

// From "PATH&NAME=VALUE&...". An option that cannot be read counts as absent.
MessagesQuery query_in(std::string_view target, const TopicId& id) {
    MessagesQuery query{id.topic};
    for (const std::string_view option : split(target, "&")) {
        const std::string_view name = option.substr(0, option.find('=') + 1);
        const std::string value = percent_decoded(option.substr(name.size())).value_or("");
        if (name == "find=") query.find = value;
        if (name == "stamp=") query.stamp = value;
        if (name == "count=") query.count = parse_integer<std::size_t>(value).value_or(query.count);
        if (name == "picture=") query.picture = parse_integer<std::uint64_t>(value);
    }
    return query;
}

}  // namespace

void Site::learn(const Result<control::StatusReply>& status,
                 Overview overview,
                 std::vector<control::EventText> events,
                 WallTime now) {
    seen_.trouble = status ? "" : status.error().text();
    seen_.asked = now;
    if (!status) return;
    seen_.overview = std::move(overview);
    seen_.status = status->data;
    seen_.events = std::move(events);
    seen_.attendance.learn(seen_.status, seen_.events, now);
    seen_.at = now;
}

std::variant<WebAnswer, Site::Later> Site::answer(const WebRequest& request, WallTime now) const {
    if (is_local_ && !names_this_machine(request.host)) {
        return refusal(421, "This page is for this machine only: http://localhost, or --listen.");
    }
    if (request.method != "GET" && request.method != "HEAD")
        return refusal(405, "This page is read-only: it accepts GET and HEAD.");
    if (!has_secret_path(request.target, secret_path_ + '/'))
        return refusal(
            403,
            "Open the whole address that durabilityctl web has printed. It is new at each start.");
    const std::string target = request.target.substr(secret_path_.size());
    // Links from other programs often carry a query, which the page does not need.
    const std::string path = target.substr(0, target.find('?'));
    for (const PageFile& file : page_files) {
        if (file.path == path) return WebAnswer{200, file.type, std::string(file.text)};
    }
    if (path == "/api/overview") return json_answer(overview_json(seen_));
    if (const auto id = topic_behind("/api/topic?", target))
        return json_answer(topic_json(seen_, *id));
    if (const auto id = topic_behind("/api/messages?", target)) {
        const state::DomainFolder folder{
            id->domain,
            fmt::format("{}/{}", seen_.status.store_directory, id->domain),
            fmt::format("{}/{}", seen_.status.runtime_directory, id->domain)};
        MessagesQuery query = query_in(target, *id);
        query.shows_protected = shows_protected_;
        if (seen_.status.domains.size() > 1) query.domain = id->domain;
        return [socket = socket_, folder, query, now] {
            const auto source =
                state::daemon_state({socket, folder.domain}, [&folder] { return folder; });
            return json_answer(messages_json(*source, query, now));
        };
    }
    return refusal(404, "There is no such page.");
}

}  // namespace durability::ctl
