#include "config/profile_reader.hpp"

#include "base/strings.hpp"
#include "base/text.hpp"
#include "model/host_port.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::config {
namespace {

// The offset of the brace that ends the "${" at the front of `text`.
std::size_t end_of_reference(std::string_view text) {
    int depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '{') ++depth;
        if (text[at] == '}' && --depth == 0) return at;
    }
    return std::string_view::npos;
}

Result<std::string> expand_variables(std::string_view text,
                                     const ProfileContext& context,
                                     int depth);

// `reference` is NAME, NAME:-DEFAULT, NAME:+ALTERNATIVE or NAME:?MESSAGE, as in a shell.
Result<std::string> value_of_reference(std::string_view reference,
                                       const ProfileContext& context,
                                       int depth) {
    const std::string_view name = reference.substr(0, reference.find(':'));
    const std::string_view operation = reference.substr(name.size());
    const auto found = context.host.variables.find(name);
    std::optional<std::string> value;
    if (found != context.host.variables.end())
        value = found->second;
    else if (name == "CYCLONEDDS_DOMAIN_ID")
        value = std::to_string(context.domain.value_or(0));
    const bool has_text = value && !value->empty();
    if (operation.starts_with(has_text ? ":+" : ":-"))
        return expand_variables(operation.substr(2), context, depth + 1);
    if (operation.starts_with(":+")) return std::string();
    if (value) return *value;
    return fail(Errc::not_found,
                fmt::format("the variable {} is not set. Export it, as for the nodes.",
                            printable(name, 80)));
}

Result<std::string> expand_variables(std::string_view text,
                                     const ProfileContext& context,
                                     int depth) {
    constexpr int deepest = 20;
    std::string result;
    for (auto at = text.find("${"); at != std::string_view::npos; at = text.find("${")) {
        result += text.substr(0, at);
        text.remove_prefix(at);
        const std::size_t end = end_of_reference(text);
        if (end == std::string_view::npos || depth == deepest)
            return fail(Errc::invalid_argument, "a variable is malformed. Write it as ${NAME}.");
        const auto value = value_of_reference(text.substr(2, end - 2), context, depth);
        if (!value) return tl::unexpected(value.error());
        result += *value;
        text.remove_prefix(end + 1);
    }
    return result.append(text);
}

std::string setting_at(const ProfileElement& element) {
    const std::string name = printable(element.name, 80);
    if (element.text.empty()) return fmt::format("{} in {}", name, element.place);
    return fmt::format("{} '{}' in {}", name, printable(element.text, 80), element.place);
}

}  // namespace

void add_once(std::vector<std::string>& list, const std::string& entry) {
    if (std::ranges::find(list, entry) == list.end()) list.push_back(entry);
}

std::string ProfileReader::value(const ProfileElement* element) {
    if (element == nullptr) return {};
    const auto text = expand_variables(element->text, context, 0);
    if (text) return *text;
    skip(*element, text.error().text());
    return {};
}

std::string ProfileReader::word(const ProfileElement* element) {
    return lower_case(value(element));
}

std::optional<std::uint32_t> ProfileReader::number(const ProfileElement* element) {
    const std::string text = value(element);
    if (element == nullptr || text.empty()) return std::nullopt;
    if (const auto result = parse_integer<std::uint32_t>(text)) return result;
    skip(*element, "it is not a decimal number. Correct it.");
    return std::nullopt;
}

void ProfileReader::skip(const ProfileElement& element, std::string_view advice) {
    add_once(profile.skipped, fmt::format("{} is not taken over: {}", setting_at(element), advice));
}

void ProfileReader::note(const ProfileElement& element, std::string_view remark) {
    add_once(profile.notes, fmt::format("{} {}", setting_at(element), remark));
}

void ProfileReader::report_unknown(const ProfileElement& element,
                                   std::span<const std::string_view> known) {
    if (std::ranges::find(known, element.name) != known.end()) return;
    if (const auto similar = closest_match(element.name, known)) {
        return skip(element,
                    fmt::format("the nodes reject a profile with an unknown element. Did you mean "
                                "{}?",
                                *similar));
    }
    note(element, "is unknown. If it changes discovery, configure the daemon to match.");
}

void ProfileReader::report_other_domain(const ProfileElement& element, std::uint32_t domain) {
    if (context.release == RosRelease::unknown && !context.domain) {
        return skip(element,
                    fmt::format("the program chooses its domain. Set ROS_DOMAIN_ID={}, or to the "
                                "domain that the nodes use.",
                                domain));
    }
    note(element,
         fmt::format("does not apply to the nodes, which take domain {} from ROS_DOMAIN_ID.",
                     context.domain.value_or(0)));
}

void ProfileReader::add_peer(const ProfileElement& element, const std::string& host) {
    const auto peer = parse_host_port(host);
    if (!peer) return skip(element, fmt::format("it {}. Correct it.", peer.error().message));
    const IpAddress address = peer->address.value_or(IpAddress{});
    if (address.is_v6() && !profile.uses_ipv6)
        return note(element, "has no effect, because the nodes do not use IPv6.");
    if (profile.settings.interfaces == std::vector<std::string>{"lo"} && !address.is_loopback() &&
        peer->host != "localhost")
        return note(element, "has no effect, because the nodes use only the loopback interface.");
    // The daemon probes the well-known ports of its own host without being told.
    if (!peer->port && (address.is_loopback() || peer->host == "localhost")) return;
    add_once(profile.peers, to_string(*peer));
}

}  // namespace durability::config
