#include "fleet/provisioning/system.hpp"

#include "durabilityctl/sources/child_program.hpp"

#include "base/quoting.hpp"
#include "base/replace_file.hpp"
#include "base/strings.hpp"
#include "config/service_access.hpp"
#include "exchange/file_stream.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cerrno>
#include <cstdlib>

#include <sys/stat.h>
#include <unistd.h>

namespace durability::fleet {
namespace {

void read_id(const char* variable, unsigned& id) {
    const char* value = std::getenv(variable);
    if (value != nullptr) id = parse_integer<unsigned>(value).value_or(id);
}

bool has_property(const std::string& unit, const std::string& name, const std::string& value) {
    const auto shown = ctl::run_child({"systemctl", "show", "--property=" + name, unit});
    return shown && shown->output == name + '=' + value;
}

Result<bool> run_systemctl(const std::vector<std::string>& words) {
    const auto done = ctl::run_child(words);
    if (done && done->has_succeeded) return true;
    return fail(Errc::unavailable,
                fmt::format("the files are written, but '{}' has failed: {}",
                            fmt::join(words, " "),
                            done ? done->output : done.error().text()));
}

}  // namespace

FileAccess secret_for_service(const char* user) {
    const auto account = ::geteuid() == 0 ? config::service_account(user) : std::nullopt;
    FileAccess access{account ? 0640U : 0600U};
    if (account) access.group = account->primary_group;
    return access;
}

FileAccess secret_for_caller() {
    FileAccess access{0600};
    if (::geteuid() != 0) return access;
    read_id("SUDO_UID", access.user);
    read_id("SUDO_GID", access.group);
    return access;
}

Status make_system_folder(const std::string& path, const FileAccess& access) {
    const bool is_new = ::mkdir(path.c_str(), 0700) == 0;
    if (!is_new && errno != EEXIST) return exchange::file_error("create", path);
    if (::chown(path.c_str(), access.user, access.group) != 0 ||
        (is_new && ::chmod(path.c_str(), access.mode) != 0))
        return exchange::file_error("set the owner of", path);
    return is_new ? sync_parent(path) : Status{};
}

Status check_readable_by_link(const std::string& path) {
    auto account = config::service_account(link_user);
    if (!account) return {};
    // The unit adds this group.
    if (const auto daemon = config::service_account())
        account->groups.push_back(daemon->primary_group);
    if (config::is_hidden_from_unit(path))
        return fail(Errc::configuration,
                    fmt::format("{} lies in a home or temporary directory, which the systemd unit "
                                "hides; move it to /etc/durabilityd",
                                path));
    const auto closed = config::first_closed_directory(*account, path);
    if (!closed && config::is_readable_by(*account, path)) return {};
    const std::string fix = fmt::format("sudo chgrp {0} {1} && sudo chmod g+{2} {1}",
                                        link_user,
                                        shell_word(closed.value_or(path)),
                                        closed ? "x" : "r");
    return fail(
        Errc::configuration,
        fmt::format("the service's user {} cannot read {}; run {}", link_user, path, cited(fix)));
}

Status add_drop_in(const std::string& unit, const std::string& name, std::string_view text) {
    constexpr const char* units = "/etc/systemd/system";
    const std::string folder = fmt::format("{}/{}.d", units, unit);
    const std::string path = folder + '/' + name;
    if (::access(units, F_OK) != 0 || ::access(path.c_str(), F_OK) == 0) return {};
    Status done = make_system_folder(folder, {0755});
    if (done) done = replace_file_durably(path, text, {});
    if (!done || !has_property(unit, "LoadState", "loaded")) return done;
    return run_systemctl({"systemctl", "--no-ask-password", "daemon-reload"}).map([](bool) {});
}

Result<bool> restart_unit(const std::string& unit) {
    if (!has_property(unit, "LoadState", "loaded")) return false;
    return run_systemctl({"systemctl", "--no-ask-password", "restart", unit});
}

// The ExecReload of Debian's nats-server needs /bin/kill, on which the package does not depend.
Result<bool> reload_unit(const std::string& unit) {
    if (!has_property(unit, "ActiveState", "active")) return false;
    return run_systemctl({"systemctl", "--no-ask-password", "kill", "--signal=HUP", unit});
}

}  // namespace durability::fleet
