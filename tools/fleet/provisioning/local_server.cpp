#include "fleet/provisioning/local_server.hpp"

#include "durabilityctl/sources/child_program.hpp"
#include "fleet/nats/greeting.hpp"
#include "fleet/pki/pem.hpp"
#include "fleet/provisioning/system.hpp"

#include "base/regular_file.hpp"
#include "exchange/file_stream.hpp"

#include <fmt/format.h>

#include <filesystem>

#include <sys/stat.h>
#include <unistd.h>

namespace durability::fleet {
namespace {

// Three quarters, as the server takes by itself. A store that exists must still fit, whatever the
// free space was when its stream was made.
std::uint64_t store_limit() {
    const std::filesystem::path store = server_store_folder;
    std::error_code error;
    const bool is_used = std::filesystem::exists(store / "jetstream", error) || error;
    const auto space = std::filesystem::space(
        std::filesystem::exists(store, error) ? store : store.parent_path(), error);
    constexpr std::uint64_t unknown_disk = std::uint64_t{1} << 40U;
    if (error) return unknown_disk;
    return (is_used ? space.capacity : space.available) / 4 * 3;
}

}  // namespace

std::optional<std::string> server_program() {
    // An ordinary user's PATH lacks sbin.
    for (const char* program : {"nats-server", "/usr/sbin/nats-server"}) {
        if (ctl::run_child({program, "--version"})) return program;
    }
    return std::nullopt;
}

ServerFacts local_server_facts() {
    constexpr ServerVersion first_with_sync{2, 10, 0};
    ServerFacts facts{true, store_limit()};
    if (const auto program = server_program()) {
        const auto ran = ctl::run_child({*program, "--version"});
        const auto version = parse_server_version(ran ? ran->output : "");
        facts.can_sync = !version || *version >= first_with_sync;
    }
    return facts;
}

// Files and folders inherit the attribute.
Status make_store_synchronous() {
    const auto done = ctl::run_child({"chattr", "-R", "+S", server_store_folder});
    if (done && done->has_succeeded) return {};
    return fail(
        Errc::io,
        fmt::format(
            "chattr -R +S {}: {}", server_store_folder, done ? done->output : done.error().text()));
}

bool has_local_server(const Settings& settings) {
    if (!settings.tls) return false;
    const auto trusted = read_certificates(server_ca_file);
    for (const Certificate& own : read_certificates(settings.tls->ca)) {
        for (const Certificate& other : trusted) {
            if (X509_cmp(own.get(), other.get()) == 0) return true;
        }
    }
    return false;
}

// The number lets the override.conf of `systemctl edit` win.
Status set_up_server_restart() {
    return add_drop_in(server_unit,
                       "10-durability-fleet.conf",
                       "# Written by durability-fleet(8), which keeps your changes.\n"
                       "[Unit]\nStartLimitIntervalSec=0\n\n"
                       "[Service]\nRestart=always\nRestartSec=3\n");
}

Result<std::string> read_server_config() {
    constexpr std::size_t largest = 64 * 1024 * 1024;
    auto text = read_regular(server_config_file, largest + 1);
    if (!text && text.error().code == Errc::not_found) return std::string();
    if (text && text->size() > largest)
        return fail(Errc::configuration, fmt::format("{} is too large", server_config_file));
    return text;
}

Status replace_server_config(const std::string& text) {
    std::error_code error;
    const std::string path = std::filesystem::weakly_canonical(server_config_file, error);
    if (error) return fail(Errc::io, fmt::format("find {}", server_config_file), error.value());
    FileAccess access;
    if (struct stat facts{}; ::stat(path.c_str(), &facts) == 0)
        access = {facts.st_mode & 0777U, facts.st_uid, facts.st_gid};
    // Beside the file, so that its includes are found.
    const std::string candidate = exchange::temporary_beside(server_config_file);
    if (auto written = replace_file_durably(candidate, text, access); !written) return written;
    const auto tested =
        ctl::run_child({server_program().value_or("nats-server"), "-t", "-c", candidate});
    ::unlink(candidate.c_str());
    if (tested && !tested->has_succeeded)
        return fail(Errc::configuration,
                    fmt::format("{} is unchanged, because the server would refuse it: {}",
                                server_config_file,
                                tested->output));
    return replace_file_durably(path, text, access);
}

}  // namespace durability::fleet
