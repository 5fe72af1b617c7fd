#include "fleet/settings/settings.hpp"

#include "fleet/protocol/head.hpp"

#include "base/exact_pattern.hpp"
#include "base/quoting.hpp"
#include "base/regular_file.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "config/document.hpp"
#include "config/quantity.hpp"
#include "model/host_port.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace durability::fleet {
namespace {

using config::Node;

constexpr std::size_t largest_settings_file = 1024 * 1024;
constexpr std::size_t most_patterns = 500;
constexpr std::uint64_t lowest_rate = 8 * 1024;
constexpr std::uint32_t highest_domain = 232;
constexpr std::array<std::string_view, 9> option_names{
    "name", "servers", "tls", "send", "send_secured", "receive", "every", "max_rate", "domain"};
constexpr std::array<std::string_view, 3> tls_names{"ca", "certificate", "key"};
constexpr std::string_view tls_hint =
    "write 'tls: { ca: FILE, certificate: FILE, key: FILE }', or 'tls: none' for clear text";

const Node* option_of(const Node& map, std::string_view name) {
    for (std::size_t i = 0; i < map.keys.size(); ++i) {
        if (map.keys[i].scalar.text == name) return &map.items[i];
    }
    return nullptr;
}

// The parser places a missing value at whatever follows it, often in the next line.
void place_missing_values(Node& node) {
    for (std::size_t i = 0; i < node.keys.size(); ++i) {
        Node& value = node.items[i];
        place_missing_values(value);
        if (value.kind != Node::Kind::null) continue;
        value.line = node.keys[i].line;
        value.column = node.keys[i].column;
    }
}

// A single value stands for a list of one.
std::span<const Node> items_of(const Node& node) {
    if (node.kind == Node::Kind::null) return {};
    return node.kind == Node::Kind::list ? std::span(node.items) : std::span(&node, 1);
}

class SettingsReader {
  public:
    SettingsReader(const config::Document& document, std::vector<config::Problem>& problems)
        : document_(document), problems_(problems) {}

    Settings read() && {
        const Node& root = document_.root;
        if (root.kind != Node::Kind::map && root.kind != Node::Kind::null) {
            report(root, {}, "the file is not a group of options", "see durability-fleet(8)");
            return {};
        }
        check_names(root, option_names, {});
        if (const Node* node =
                required(root, "name", "write 'name: r17', or 'name: site' at the site"))
            read_name(*node);
        if (const Node* node = required(root, "servers", "write 'servers: [HOST:4222]'"))
            read_servers(*node);
        if (const Node* node = required(root, "tls", tls_hint)) read_tls(*node);
        if (const Node* node = option_of(root, "send"))
            read_topics(*node, "send", settings_.policy.send);
        if (const Node* node = option_of(root, "send_secured")) read_secured(*node);
        if (const Node* node = option_of(root, "receive")) read_receive(*node);
        if (const Node* node = option_of(root, "every")) read_every(*node);
        if (const Node* node = option_of(root, "max_rate")) read_rate(*node);
        if (const Node* node = option_of(root, "domain")) read_domain(*node);
        return std::move(settings_);
    }

  private:
    void report(const Node& node,
                std::string_view path,
                std::string message,
                std::string_view hint) {
        config::add_problem(
            problems_,
            document_.problem(node, std::string(path), std::move(message), std::string(hint)));
    }
    void refuse(const Node& node,
                std::string_view path,
                std::string_view why,
                std::string_view hint) {
        report(node, path, fmt::format("'{}' {}", printable(node.scalar.text), why), hint);
    }

    void check_names(const Node& map,
                     std::span<const std::string_view> known,
                     std::string_view path) {
        for (const Node& key : map.keys) {
            if (std::ranges::find(known, key.scalar.text) != known.end()) continue;
            const auto near = closest_match(key.scalar.text, known);
            refuse(key,
                   path,
                   "is not an option",
                   near ? fmt::format("did you mean '{}'?", *near)
                        : fmt::format("the options are {}", fmt::join(known, ", ")));
        }
    }

    const Node* required(const Node& map, std::string_view name, std::string_view hint) {
        const Node* node = option_of(map, name);
        if (node == nullptr) report(map, {}, fmt::format("'{}' is missing", name), hint);
        return node;
    }

    bool is_value(const Node& node, std::string_view path, std::string_view hint) {
        if (node.kind != Node::Kind::scalar || node.scalar.text.empty()) {
            const bool is_empty = node.kind == Node::Kind::null || node.kind == Node::Kind::scalar;
            report(
                node, path, is_empty ? "the value is missing" : "a single value is expected", hint);
            return false;
        }
        if (!config::has_curly_quote(node.scalar.text)) return true;
        refuse(node, path, "has curly quotes", config::curly_quote_hint);
        return false;
    }

    void read_name(const Node& node) {
        constexpr std::string_view hint = "use 1 to 64 of a-z, 0-9, '_' and '-'";
        if (!is_value(node, "name", hint)) return;
        settings_.policy.name = node.scalar.text;
        if (!is_member_name(node.scalar.text)) refuse(node, "name", "is not a name", hint);
    }

    void read_servers(const Node& list) {
        constexpr std::string_view hint = "write HOST or HOST:PORT, several as [HOST, HOST]";
        if (items_of(list).empty()) report(list, "servers", "no server is given", hint);
        for (const Node& node : items_of(list)) {
            if (!is_value(node, "servers", hint)) continue;
            std::string_view text = node.scalar.text;
            for (const std::string_view scheme : {"nats://", "tls://"}) {
                if (text.starts_with(scheme)) text.remove_prefix(scheme.size());
            }
            if (const auto server = parse_ipv4_host_port(text)) {
                settings_.servers.push_back(
                    {server->host, server->port.value_or(ServerAddress{}.port)});
            } else {
                refuse(node, "servers", server.error().message, hint);
            }
        }
    }

    void read_tls(const Node& node) {
        if (node.kind == Node::Kind::scalar && lower_case(node.scalar.text) == "none") {
            settings_.policy.is_encrypted = false;
            return;
        }
        if (node.kind != Node::Kind::map)
            return report(node, "tls", "neither three files nor none", tls_hint);
        check_names(node, tls_names, "tls");
        const auto file = [&](std::string_view name) -> std::string {
            const Node* value = required(node, name, tls_hint);
            if (value == nullptr || !is_value(*value, "tls", tls_hint)) return {};
            return std::filesystem::path(document_.file).parent_path() / value->scalar.text;
        };
        settings_.tls = TlsFiles{file("ca"), file("certificate"), file("key")};
    }

    // Empty after a problem.
    std::string read_pattern(const Node& node, std::string_view path) {
        constexpr std::string_view hint =
            "write a list of names or patterns, such as [/map, '/dock/*']";
        if (!is_value(node, path, hint)) return {};
        const std::string& text = node.scalar.text;
        const auto is_odd = [](char c) { return static_cast<unsigned char>(c) <= ' ' || c == ','; };
        if (text.size() > longest_topic_name || !is_utf8(text) ||
            (!exact_name(text) && std::ranges::any_of(text, is_odd))) {
            refuse(node, path, "is not a name or pattern", hint);
            return {};
        }
        if (!text.starts_with('/')) return text;
        const auto problem = check_ros_topic(text);
        if (!problem) return dds_topic_of_ros(text);
        report(
            node, path, fmt::format("'{}': {}", printable(text), problem->message), problem->hint);
        return {};
    }

    void read_topics(const Node& list, std::string_view path, Selection& selection) {
        if (items_of(list).size() > most_patterns)
            return report(
                list, path, fmt::format("more than {} names", most_patterns), "use patterns");
        for (const Node& node : items_of(list)) {
            std::string pattern = read_pattern(node, path);
            if (pattern.empty()) continue;
            if (&selection != &settings_.policy.send && overlaps_send(pattern)) {
                refuse(node,
                       path,
                       "overlaps with 'send'",
                       "a topic has one owner; take it out of one list, or narrow the pattern");
            }
            selection.patterns.push_back(std::move(pattern));
        }
    }

    [[nodiscard]] bool overlaps_send(const std::string& pattern) const {
        const auto covers = [](const std::string& one, const std::string& other) {
            return one == other || Selection{{one}}.matches(exact_name(other).value_or(other));
        };
        return std::ranges::any_of(settings_.policy.send.patterns, [&](const std::string& sent) {
            return covers(sent, pattern) || covers(pattern, sent);
        });
    }

    void read_secured(const Node& list) {
        Policy& policy = settings_.policy;
        for (const Node& node : items_of(list)) {
            std::string pattern = read_pattern(node, "send_secured");
            if (pattern.empty()) continue;
            const auto name = exact_name(pattern);
            if (!name) {
                refuse(node,
                       "send_secured",
                       "is a pattern",
                       "name each secured topic that may leave this computer");
            } else if (!policy.send.matches(*name)) {
                refuse(node, "send_secured", "is not selected by 'send'", "add it there too");
            }
            policy.secured.patterns.push_back(std::move(pattern));
        }
    }

    void read_receive(const Node& list) {
        if (settings_.policy.name == site_name && !items_of(list).empty()) {
            return report(list,
                          "receive",
                          "the site receives nothing",
                          "remove it; 'durability-fleet export' reads a robot's state");
        }
        read_topics(list, "receive", settings_.policy.receive);
    }

    void read_every(const Node& node) {
        constexpr std::string_view hint = "write a duration from 100ms to 24h, such as 10s";
        if (!is_value(node, "every", hint)) return;
        const auto every = config::read_duration(node.scalar.text);
        if (!every)
            return refuse(
                node, "every", "is not a duration", every.error().empty() ? hint : every.error());
        if (*every < std::chrono::milliseconds{100} || *every > std::chrono::hours{24})
            return refuse(node, "every", "is out of range", hint);
        settings_.policy.every = *every;
    }

    void read_rate(const Node& node) {
        constexpr std::string_view hint = "write the bytes a second, at least 8KiB, or unlimited";
        if (!is_value(node, "max_rate", hint)) return;
        std::string_view text = node.scalar.text;
        if (text.ends_with("/s")) text.remove_suffix(2);
        const auto rate = config::read_size(text);
        if (!rate)
            return refuse(
                node, "max_rate", "is not a size", rate.error().empty() ? hint : rate.error());
        if (*rate < lowest_rate) return refuse(node, "max_rate", "is too low", hint);
        settings_.policy.max_rate = *rate;
    }

    void read_domain(const Node& node) {
        constexpr std::string_view hint = "write a number from 0 to 232";
        if (!is_value(node, "domain", hint)) return;
        const auto domain = parse_integer<std::uint32_t>(node.scalar.text);
        if (!domain || *domain > highest_domain)
            return refuse(node, "domain", "is not a domain", hint);
        settings_.domain = *domain;
        settings_.policy.has_domain = true;
    }

    const config::Document& document_;
    std::vector<config::Problem>& problems_;
    Settings settings_;
};

std::string quoted_list(const std::vector<std::string>& texts) {
    std::vector<std::string> quoted(texts.size());
    std::ranges::transform(texts, quoted.begin(), yaml_quoted);
    return fmt::format("[{}]", fmt::join(quoted, ", "));
}

}  // namespace

LoadedSettings load_settings(const std::string& path) {
    auto text = read_regular(path, largest_settings_file + 1);
    if (text && text->size() <= largest_settings_file)
        return parse_settings(path, *std::move(text));
    config::Problem problem;
    problem.file = path;
    problem.message = text ? "is larger than 1 MiB" : text.error().text();
    problem.hint = "durability-fleet(8) describes the file, and --config names another";
    return tl::unexpected(std::vector{problem});
}

LoadedSettings parse_settings(const std::string& path, std::string text) {
    std::vector<config::Problem> problems;
    config::Document document = config::read_document(path, std::move(text), problems);
    if (config::has_error(problems)) return tl::unexpected(std::move(problems));
    place_missing_values(document.root);
    Settings settings = SettingsReader(document, problems).read();
    if (config::has_error(problems)) return tl::unexpected(std::move(problems));
    return settings;
}

std::string to_text(const Settings& settings) {
    const Policy& policy = settings.policy;
    std::vector<std::string> servers(settings.servers.size());
    std::ranges::transform(settings.servers, servers.begin(), &ServerAddress::text);
    std::string tls = "none";
    if (settings.tls) {
        tls = fmt::format("{{ ca: {}, certificate: {}, key: {} }}",
                          yaml_quoted(settings.tls->ca),
                          yaml_quoted(settings.tls->certificate),
                          yaml_quoted(settings.tls->key));
    }
    return fmt::format(
        "name: {}\nservers: {}\ntls: {}\nsend: {}\n{}receive: {}\nevery: {}\nmax_rate: {}\n{}",
        yaml_quoted(policy.name),
        quoted_list(servers),
        tls,
        quoted_list(policy.send.patterns),
        policy.secured.patterns.empty()
            ? ""
            : fmt::format("send_secured: {}\n", quoted_list(policy.secured.patterns)),
        quoted_list(policy.receive.patterns),
        format_duration(policy.every),
        format_size(policy.max_rate),
        settings.domain ? fmt::format("domain: {}\n", *settings.domain) : "");
}

}  // namespace durability::fleet
