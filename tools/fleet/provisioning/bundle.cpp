#include "fleet/provisioning/bundle.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

namespace durability::fleet {
namespace {

constexpr std::string_view pem_start = "-----BEGIN ";

std::string yaml_list(std::vector<std::string> names) {
    std::ranges::transform(names, names.begin(), yaml_name);
    return fmt::format("[{}]", fmt::join(names, ", "));
}

}  // namespace

std::string settings_template(const std::vector<ServerAddress>& servers,
                              const std::vector<std::string>& send,
                              const std::vector<std::string>& receive) {
    std::vector<std::string> addresses(servers.size());
    std::ranges::transform(servers, addresses.begin(), &ServerAddress::text);
    return fmt::format("servers: {}\ntls: {{ ca: {}, certificate: {}, key: {} }}\nsend: {}\n{}",
                       yaml_list(addresses),
                       bundle_ca_file,
                       bundle_certificate_file,
                       bundle_key_file,
                       yaml_list(send),
                       receive.empty() ? "" : fmt::format("receive: {}\n", yaml_list(receive)));
}

std::string with_list(std::string_view settings_template,
                      std::string_view option,
                      const std::vector<std::string>& names) {
    std::string text;
    bool is_old_value = false;
    std::istringstream lines{std::string(settings_template)};
    for (std::string line; std::getline(lines, line);) {
        // A value goes on in lines that are indented, or are items of a list.
        const bool goes_on = line.find_first_of(" \t\r-]#") == 0 || line.empty();
        if (!goes_on) is_old_value = line.substr(0, line.find_first_of(" :")) == option;
        if (!is_old_value || line.starts_with('#')) text += line + '\n';
    }
    return fmt::format("{}{}: {}\n", text, option, yaml_list(names));
}

std::string settings_of_member(const std::string& name, std::string_view settings_template) {
    constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
    if (settings_template.starts_with(byte_order_mark))
        settings_template.remove_prefix(byte_order_mark.size());
    return fmt::format("{}{}name: {}\n",
                       settings_template,
                       settings_template.ends_with('\n') ? "" : "\n",
                       yaml_quoted(name));
}

std::string encode_bundle(const Bundle& bundle) {
    const auto& [ca, certificate, key] = bundle.credentials;
    return fmt::format(
        "{}{}{}{}{}", bundle.settings, ca, ca.ends_with('\n') ? "" : "\n", certificate, key);
}

// An authority that an operator made can have several certificates, so the parts are counted from
// the end.
Result<Bundle> parse_bundle(const std::string& path, std::string_view text) {
    const std::size_t first = text.find(pem_start);
    const std::size_t key = text.rfind(pem_start);
    const std::size_t certificate = key > first ? text.rfind(pem_start, key - 1) : first;
    if (certificate == first)
        return fail(
            Errc::configuration,
            format_advice("{0} is not a whole bundle; '{fleet} enroll NAME' at the site makes one",
                          path));
    Bundle bundle{std::string(text.substr(0, first)),
                  {std::string(text.substr(first, certificate - first)),
                   std::string(text.substr(certificate, key - certificate)),
                   std::string(text.substr(key))}};
    const TlsFiles names{
        "the first part of " + path, "the second part of " + path, "the last part of " + path};
    if (auto checked = check_credentials(bundle.credentials, names); !checked)
        return tl::unexpected(checked.error());
    return bundle;
}

}  // namespace durability::fleet
