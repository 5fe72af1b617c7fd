#include "model/member_names.hpp"

#include <boost/algorithm/string/case_conv.hpp>

#include <locale>

namespace durability {

bool is_daemon_name(std::string_view text) {
    constexpr std::size_t longest_label = 63;
    constexpr std::string_view allowed =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    const std::size_t length = daemon_name(text).size();
    return length > 0 && length <= longest_label &&
           text.find_first_not_of(allowed) == std::string_view::npos;
}

std::string daemon_name(std::string_view text) {
    return boost::algorithm::to_lower_copy(std::string(text.substr(0, text.find('.'))),
                                           std::locale::classic());
}

Membership membership_of(const Config& config, std::string_view host_name) {
    const auto& [members, name] = config.redundancy;
    Membership membership{daemon_name(name.empty() ? host_name : name)};
    for (const std::string& member : members)
        membership.others.insert(daemon_name(member));
    membership.others.erase(membership.name);
    return membership;
}

}  // namespace durability
