// `history` and `rollback`: the versions that the server keeps.
#include "fleet/commands/command.hpp"
#include "fleet/commands/stream_view.hpp"
#include "fleet/local/socket_daemon.hpp"
#include "fleet/protocol/json.hpp"

#include "base/calendar.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ctime>

namespace durability::fleet {
namespace {

// By topic: the current state, if any, and then the versions and the pins, each newest first.
using StatesByTopic = std::map<std::string, std::vector<Entry>>;

StatesByTopic states_of(const Head& head) {
    StatesByTopic topics;
    for (const Entry& entry : head.topics)
        topics[entry.topic].push_back(entry);
    for (auto version = head.versions.rbegin(); version != head.versions.rend(); ++version)
        topics[version->topic].push_back(*version);
    return topics;
}

// A ROS 2 name may lack its slash.
StatesByTopic::const_iterator find_topic(const StatesByTopic& topics, const std::string& typed) {
    const auto exact = topics.find(typed);
    if (exact != topics.end()) return exact;
    return topics.find(dds_topic_of_ros(typed.starts_with('/') ? typed : '/' + typed));
}

tl::unexpected<Error> no_such_topic(const StatesByTopic& topics,
                                    const std::string& name,
                                    const std::string& typed) {
    std::vector<std::string> names;
    for (const auto& [topic, states] : topics)
        names.push_back(shown_name(topic));
    const std::vector<std::string_view> known(names.begin(), names.end());
    const auto near = closest_match(typed, known);
    return fail(Errc::not_found,
                fmt::format("the server has no state of {} from {}{}",
                            printable(typed),
                            name,
                            near ? fmt::format("; did you mean {}?", printable(*near)) : ""));
}

std::string published_text(const Provenance& provenance) {
    const auto seconds = static_cast<std::time_t>(provenance.published);
    return seconds <= 0 ? "-" : format_time(calendar_time(seconds, Zone::local), "%F %T");
}

bool repeats_current(const Entry& state, const std::vector<Entry>& states) {
    return state.number > 0 && states.front().number == 0 &&
           state.provenance.has_content_of(states.front().provenance);
}

std::string history_table(const std::string& name, const StatesByTopic& topics) {
    std::vector<std::string> tables;
    for (const auto& [topic, states] : topics) {
        std::string text = fmt::format("{} of {}{}\n  VERSION  {:19}  {:>10}  SOURCE\n",
                                       printable(shown_name(topic)),
                                       name,
                                       states.front().number == 0 ? "" : " (purged)",
                                       "PUBLISHED",
                                       "SIZE");
        for (const Entry& state : states) {
            const std::string& source = state.provenance.source;
            text += fmt::format("  {:7}  {:19}  {:>10}  {}{}{}\n",
                                state.number == 0 ? "current" : std::to_string(state.number),
                                published_text(state.provenance),
                                rounded_size(state.size),
                                source.empty() ? "-" : printable(source),
                                state.is_pinned ? "  (pinned)" : "",
                                repeats_current(state, states) ? "  (same as current)" : "");
        }
        tables.push_back(std::move(text));
    }
    if (tables.empty()) return fmt::format("{} has sent no topic.\n", name);
    return fmt::format("{}", fmt::join(tables, "\n"));
}

std::string history_json(const std::string& name, const StatesByTopic& topics) {
    Json json;
    json["name"] = name;
    json["topics"] = Json::array();
    for (const auto& [topic, states] : topics) {
        Json& item = json["topics"].emplace_back();
        item["topic"] = shown_name(topic);
        item["current"] = nullptr;
        item["versions"] = Json::array();
        for (const Entry& state : states) {
            Json& row = state.number == 0 ? item["current"] : item["versions"].emplace_back();
            if (state.number > 0) {
                row["number"] = state.number;
                row["is_current"] = repeats_current(state, states);
                row["is_pinned"] = state.is_pinned;
            }
            row["published"] = state.provenance.published;
            row["source"] = state.provenance.source;
            row["bytes"] = state.size;
            row["sha256"] = state.sha256;
        }
    }
    return to_text(json) + '\n';
}

struct RollbackRequest {
    std::string topic;                  // as typed
    std::optional<std::string> number;  // as typed
};

Result<RollbackRequest> rollback_request(const Arguments& arguments, const Settings& settings) {
    std::vector<std::string> words = arguments.operands;
    RollbackRequest request;
    if (arguments.has("version")) {
        request.number = arguments.value("version");
    } else if (words.size() == 3 ||
               (words.size() == 2 &&
                (!is_member_name(words[0]) ||
                 words[1].find_first_not_of("0123456789") == std::string::npos))) {
        request.number = words.back();
        words.pop_back();
    }
    if (words.size() > 2)
        return fail(Errc::invalid_argument, "rollback takes either N or --version");
    request.topic = words.back();
    if (words.size() == 1 || words.front() == settings.policy.name) return request;
    if (auto checked = check_member_name(words.front()); !checked)
        return tl::unexpected(checked.error());
    return fail(
        Errc::permission,
        fmt::format("only its owner changes a topic, and this computer is {}; on {}, run {}",
                    settings.policy.name,
                    words.front(),
                    cited(fleet_command("rollback", request.topic) +
                          (request.number ? ' ' + shell_word(*request.number) : ""))));
}

// The newest version with other values than the store has.
Result<Entry> last_version(const std::vector<Entry>& states, const Daemon::State& local) {
    const Entry& first = states.front();
    const std::string topic = printable(shown_name(first.topic));
    // The state to go back to would be the server's current one, which has no number yet.
    if (first.number == 0 &&
        (local.file.empty() || (!first.provenance.content.empty() &&
                                !first.provenance.has_content_of(local.provenance)))) {
        return fail(Errc::in_use,
                    fmt::format("the server does not have this computer's last change of {} yet; "
                                "try again once it is sent, or give a version's number",
                                topic));
    }
    const auto found = std::ranges::find_if(states, [&local](const Entry& state) {
        return state.number > 0 && !state.provenance.has_content_of(local.provenance);
    });
    if (found != states.end()) return *found;
    return fail(Errc::not_found, fmt::format("the server has no earlier version of {}", topic));
}

Status put_version(SocketDaemon& daemon, const Entry& version, ByteView file) {
    const auto outcome =
        daemon.put(version.topic,
                   file,
                   {PutMode::exact, fmt::format("rollback to fleet version {}", version.number)});
    if (!outcome) return tl::unexpected(outcome.error());
    if (!outcome->withheld.empty()) warn(outcome->withheld);
    if (outcome->kind != PutOutcome::Kind::kept_local) return {};
    const std::string nodes = printable(fmt::format("{}", fmt::join(outcome->publishers, ", ")));
    return fail(Errc::in_use,
                fmt::format("{} publishes {}, and its value would win, so nothing was changed; "
                            "stop it and try again",
                            nodes.empty() ? "a running publisher" : nodes,
                            printable(shown_name(version.topic))));
}

}  // namespace

Status show_history(const Arguments& arguments, const Settings& settings) {
    std::vector<std::string> words = arguments.operands;
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    std::string name = settings.policy.name;
    auto stored = read_member_with_pins(stream, name);
    // A single word is a member's name, unless it is none or this member has such a topic.
    const StatesByTopic own = stored ? states_of(stored->head) : StatesByTopic{};
    if (words.size() == 2 ||
        (words.size() == 1 && is_member_name(words[0]) && find_topic(own, words[0]) == own.end())) {
        name = words.front();
        words.erase(words.begin());
        if (auto allowed = check_may_read(settings, name, "history"); !allowed) return allowed;
        stored = read_member_with_pins(stream, name);
    }
    if (!stored) return tl::unexpected(stored.error());
    StatesByTopic topics = states_of(stored->head);
    if (!words.empty()) {
        const auto found = find_topic(topics, words.front());
        if (found == topics.end()) return no_such_topic(topics, name, words.front());
        topics = StatesByTopic{*found};
    }
    print(arguments.has("json") ? history_json(name, topics) : history_table(name, topics));
    return {};
}

// The version goes into the owner's store, from where the link sends it like any other change.
Status roll_back(const Arguments& arguments, const Settings& settings) {
    const std::string& name = settings.policy.name;
    const auto request = rollback_request(arguments, settings);
    if (!request) return tl::unexpected(request.error());
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    const auto stored = read_member_with_pins(stream, name);
    if (!stored) return tl::unexpected(stored.error());
    const StatesByTopic topics = states_of(stored->head);
    const auto found = find_topic(topics, request->topic);
    if (found == topics.end() && settings.policy.receives(dds_topic_of_ros(request->topic)))
        return fail(Errc::permission,
                    fmt::format("{} is the site's; roll it back there", printable(request->topic)));
    if (found == topics.end()) return no_such_topic(topics, name, request->topic);
    const auto& [topic, states] = *found;
    const std::string shown = printable(shown_name(topic));

    SocketDaemon daemon(arguments.daemon(settings), {});
    const auto local = daemon.get(topic);
    if (!local) return tl::unexpected(local.error());
    const auto version = request->number ? find_version(stored->head, name, *request->number)
                                         : last_version(states, *local);
    if (!version) return tl::unexpected(version.error());
    if (version->topic != topic)
        return fail(Errc::not_found,
                    fmt::format("version {} is one of {}, and not of {}",
                                version->number,
                                printable(shown_name(version->topic)),
                                shown));
    if (version->provenance.has_content_of(local->provenance)) {
        print(fmt::format("{} is already at version {}.\n", shown, version->number));
        return {};
    }
    const auto file = fetch_state(stream, name, *version);
    if (!file) return tl::unexpected(file.error());
    if (auto put = put_version(daemon, *version, *file); !put) return put;
    print(fmt::format("{} is back at version {} ({}). {}\n",
                      shown,
                      version->number,
                      published_text(version->provenance),
                      !settings.policy.sends(topic)
                          ? "It is not in 'send', so it stays on this computer."
                      : name == site_name ? "The link now sends it to the robots."
                                          : "The link now sends it to the server."));
    return {};
}

}  // namespace durability::fleet
