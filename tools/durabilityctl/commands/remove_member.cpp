// durabilityctl remove-member NAME [--config FILE]
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/config_file.hpp"
#include "durabilityctl/sources/source.hpp"

#include "base/host_name.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "config/default_file.hpp"
#include "config/list_edit.hpp"
#include "config/loader.hpp"
#include "model/member_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

namespace durability::ctl {
namespace {

// The list without the member. The daemon's own name stays, so that the list is never empty.
Result<std::vector<std::string>> members_without(const Config& config,
                                                 const Membership& own,
                                                 const std::string& name,
                                                 const std::string& file) {
    if (name == own.name)
        return fail(
            Errc::invalid_argument,
            fmt::format("{} is this daemon; run the command on the members that stay", name));
    if (!own.others.contains(name)) {
        return fail(Errc::not_found,
                    fmt::format("{} names no member {}{}",
                                printable(file, 4'096),
                                quote_if_needed(name),
                                own.others.empty()
                                    ? ""
                                    : fmt::format("; it names {}", fmt::join(own.others, ", "))));
    }
    std::vector<std::string> members = config.redundancy.members;
    std::erase_if(members, [&](const std::string& one) { return daemon_name(one) == name; });
    if (members.empty()) members.push_back(own.name);
    return members;
}

}  // namespace

Outcome run_remove_member(const Arguments& arguments) {
    const std::string file =
        arguments.config_file.empty() ? config::default_file() : arguments.config_file;
    const auto before = read_config_file(file);
    if (!before) return tl::unexpected(before.error());
    const auto loaded = config::load_text(file, *before);
    if (!loaded)
        return fail(Errc::configuration,
                    "the configuration is invalid:\n" + config::to_text(loaded.error()));
    Membership own = membership_of(loaded->config, host_name());
    const std::string name = daemon_name(arguments.words.front());
    const auto members = members_without(loaded->config, own, name, file);
    if (!members) return tl::unexpected(members.error());
    const auto after = config::edit_lists(
        file, *before, std::array{config::ListEdit{"redundancy.members", *members}});
    if (!after) {
        return fail(
            Errc::configuration,
            fmt::format("{} was not changed; edit it by hand: {}", file, after.error().text()));
    }
    if (auto written = replace_config_file(file, *before, *after); !written)
        return tl::unexpected(written.error());
    print_text(
        fmt::format("{} is no longer a member in {}. Before it joins again, delete its store.\n",
                    name,
                    printable(file, 4'096)));
    own.others.erase(name);
    if (!own.others.empty())
        print_text(fmt::format("Run the same command on {}.\n", fmt::join(own.others, " and ")));
    flush();
    Arguments reload = arguments;
    if (reload.socket.empty()) reload.socket = config::control_socket(loaded->config);
    return run_reload(reload);
}

}  // namespace durability::ctl
