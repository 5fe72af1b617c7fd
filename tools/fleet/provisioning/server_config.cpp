#include "fleet/provisioning/server_config.hpp"

#include "fleet/nats/jetstream.hpp"
#include "fleet/protocol/head.hpp"

#include "base/invariant.hpp"
#include "base/strings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <vector>

namespace durability::fleet {
namespace {

constexpr std::string_view server_template =
    R"(# For durability-fleet(8). The user nats must read the TLS files, and own the
# store: sudo install -d -o nats -g nats -m 750 {store}
tls {{
  cert_file: "{certificate}"
  key_file: "{key}"
  ca_file: "{ca}"
  # The subject of a client's certificate is its user.
  verify_and_map: true
  timeout: 10
}}
# One message takes 21 s on a link of 100 kbit/s.
write_deadline: "5m"
jetstream {{
  store_dir: "{store}"
  # Bytes. Without this, the limit follows the free disk at each start, and a
  # stream whose --max-bytes is above it is not loaded.
  max_file_store: {limit}
  # Without this, a power cut can lose acknowledged writes. Needs version 2.10;
  # before that, 'init' runs this instead: sudo chattr -R +S {store}
  {sync}sync_interval: always
}}
# Tells 'durability-fleet setup' that max_file_store is set.
mappings {{ "{marker}": "{info}" }}
authorization {{
  timeout: 10
  users: [
{users}  ]
}}
)";

constexpr std::string_view blanks = " \t\r";

std::string user_entry(const Subject& subject,
                       const std::vector<std::string>& publish,
                       const std::vector<std::string>& subscribe) {
    return fmt::format(
        "    {{ user: \"{}\", permissions: {{\n"
        "        publish: [\"{}\"]\n"
        "        subscribe: [\"{}\"] }} }}\n",
        subject.text(),
        fmt::join(publish, "\", \""),
        fmt::join(subscribe, "\", \""));
}

std::string reads_of(std::string_view member) {
    return fmt::format("$JS.API.DIRECT.GET.{}.dur.{}.>", stream_name, member);
}

std::string stream_request(std::string_view verb) {
    return fmt::format("$JS.API.STREAM.{}.{}", verb, stream_name);
}

std::string site_entry() {
    std::vector<std::string> publishes{"dur.site.>", "dur.*.head", reads_of("*")};
    for (const char* verb : {"CREATE", "UPDATE", "INFO", "PURGE"})
        publishes.push_back(stream_request(verb));
    return user_entry({std::string(site_name)}, publishes, {"inbox.site.>"});
}

std::string robot_entry(const Subject& robot) {
    const std::string& name = robot.name;
    invariant(is_member_name(name) && name != site_name, "a robot's name needs no quoting");
    return user_entry(robot,
                      {fmt::format("dur.{}.>", name), reads_of(name), reads_of(site_name)},
                      {fmt::format("inbox.{}.>", name), head_subject(site_name)});
}

struct ConfigLine {
    std::size_t offset{0};
    std::string_view text;  // with its line feed
    std::string_view code;  // without comment and outer blanks
    int depth{0};           // of braces and brackets, at the line's start
};

// Returns where the line's comment begins, and counts its braces and brackets into `depth`.
std::size_t scan_line(std::string_view line, int& depth) {
    char quote = 0;
    for (std::size_t at = 0; at < line.size(); ++at) {
        const char c = line[at];
        // The slashes of a URL begin no comment.
        const bool begins_word = at == 0 || blanks.find(line[at - 1]) != blanks.npos;
        if (quote != 0) {
            if (c == quote) quote = 0;
        } else if (c == '"' || c == '\'') {
            quote = c;
        } else if (c == '#' || c == '\n' || (begins_word && line.substr(at).starts_with("//"))) {
            return at;
        } else {
            depth +=
                static_cast<int>(c == '{' || c == '[') - static_cast<int>(c == '}' || c == ']');
        }
    }
    return line.size();
}

std::vector<ConfigLine> lines_of(std::string_view config) {
    std::vector<ConfigLine> lines;
    int depth = 0;
    for (std::size_t offset = 0; offset < config.size(); offset += lines.back().text.size()) {
        const std::size_t end = std::min(config.find('\n', offset), config.size() - 1) + 1;
        ConfigLine line{offset, config.substr(offset, end - offset), {}, depth};
        line.code = trimmed(line.text.substr(0, scan_line(line.text, depth)));
        lines.push_back(line);
    }
    return lines;
}

struct ConfigUser {
    Subject subject;
    std::size_t offset{0};  // of the subject's text in the configuration
};

std::vector<ConfigUser> users_in(const ConfigLine& line) {
    const std::string_view code = line.code;
    const std::size_t offset =
        line.offset + static_cast<std::size_t>(code.data() - line.text.data());
    std::vector<ConfigUser> users;
    for (std::size_t at = code.find("CN=", 1); at != code.npos; at = code.find("CN=", at + 1)) {
        const char quote = code[at - 1];
        if (quote != '"' && quote != '\'') continue;
        if (const auto subject = parse_subject(code.substr(at, code.find(quote, at) - at)))
            users.push_back({*subject, offset + at});
    }
    return users;
}

std::vector<ConfigUser> users_in(std::string_view config) {
    std::vector<ConfigUser> users;
    for (const ConfigLine& line : lines_of(config))
        std::ranges::move(users_in(line), std::back_inserter(users));
    return users;
}

const ConfigLine* line_of_user(const std::vector<ConfigLine>& lines, std::string_view name) {
    const auto has_user = [name](const ConfigLine& line) {
        return std::ranges::any_of(
            users_in(line), [name](const ConfigUser& user) { return user.subject.name == name; });
    };
    const auto found = std::ranges::find_if(lines, has_user);
    return found == lines.end() ? nullptr : &*found;
}

std::string option_of(const ConfigLine& line) {
    const std::string_view code = line.code.substr(line.code.starts_with('"') ? 1 : 0);
    return lower_case(code.substr(0, code.find_first_of(" \t:={\"")));
}

}  // namespace

std::string fleet_server_config(const ServerFacts& facts, const std::set<std::string>& robots) {
    std::string users;
    for (const std::string& name : robots)
        users += robot_entry({name});
    return fmt::format(server_template,
                       fmt::arg("store", server_store_folder),
                       fmt::arg("certificate", server_certificate_file),
                       fmt::arg("key", server_key_file),
                       fmt::arg("ca", server_ca_file),
                       fmt::arg("limit", facts.store_limit),
                       fmt::arg("sync", facts.can_sync ? "" : "# "),
                       fmt::arg("marker", fixed_limit_subject),
                       fmt::arg("info", stream_request("INFO")),
                       fmt::arg("users", users + site_entry()));
}

Result<std::string> with_fleet(std::string_view config, const ServerFacts& facts) {
    constexpr std::array<std::string_view, 6> needed{
        "tls", "jetstream", "authorization", "accounts", "operator", "mappings"};
    const std::vector<ConfigLine> lines = lines_of(config);
    if (line_of_user(lines, site_name) != nullptr) return std::string(config);
    std::string kept;
    for (std::size_t index = 0; index < lines.size(); ++index) {
        const ConfigLine& line = lines[index];
        if (line.depth == 0 && std::ranges::count(needed, option_of(line)) > 0) {
            return fail(Errc::configuration,
                        fmt::format("{}:{}: the server has its own '{}'; remove that, or merge "
                                    "what 'durability-fleet server-config' prints by hand",
                                    server_config_file,
                                    index + 1,
                                    option_of(line)));
        }
        if (line.depth > 0 || (line.code != "host: 127.0.0.1" && line.code != "port: 4222"))
            kept += line.text;
    }
    return kept + (kept.empty() ? "" : "\n") + fleet_server_config(facts, {});
}

// Robots go before the site, whose entry shows which list of users is the fleet's.
Result<std::string> with_robot(std::string config, const Subject& robot) {
    const std::vector<ConfigLine> lines = lines_of(config);
    if (line_of_user(lines, robot.name) != nullptr) return config;
    const ConfigLine* site = line_of_user(lines, site_name);
    if (site != nullptr && site->code.starts_with('{'))
        return config.insert(site->offset, robot_entry(robot));
    return fail(Errc::configuration,
                fmt::format("{} has no line that begins with {{ user: \"CN=site\"; add this user "
                            "by hand, and enroll again:\n{}",
                            server_config_file,
                            robot_entry(robot)));
}

std::vector<Subject> users_of(std::string_view config) {
    std::vector<Subject> subjects;
    std::ranges::transform(users_in(config), std::back_inserter(subjects), &ConfigUser::subject);
    return subjects;
}

std::string with_current_subjects(std::string config, const Revocations& revocations) {
    const std::vector<ConfigUser> users = users_in(config);
    // From the end, so that the other offsets stay true.
    for (auto user = users.rbegin(); user != users.rend(); ++user) {
        const Subject current = revocations.current(user->subject.name);
        if (user->subject.generation >= current.generation) continue;
        config.replace(user->offset, user->subject.text().size(), current.text());
    }
    return config;
}

}  // namespace durability::fleet
