// `run` keeps the link connected, and gives it the time. `check` tells whether it could start.
#include "durabilityctl/sources/ros_environment.hpp"
#include "fleet/commands/command.hpp"
#include "fleet/local/event_lines.hpp"
#include "fleet/local/socket_daemon.hpp"
#include "fleet/local/state_directory.hpp"
#include "fleet/nats/jetstream.hpp"
#include "fleet/pki/credentials.hpp"
#include "fleet/pki/expiry.hpp"
#include "fleet/protocol/link.hpp"
#include "fleet/provisioning/local_server.hpp"
#include "fleet/provisioning/system.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"

#include <systemd/sd-daemon.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <thread>

#include <unistd.h>

namespace durability::fleet {
namespace {

constexpr Duration shortest_pause = std::chrono::seconds{1};
constexpr Duration longest_pause = std::chrono::seconds{10};
constexpr Duration watchdog_period = std::chrono::seconds{10};

class LinkService final : public Host {
  public:
    LinkService(const Settings& settings,
                const StateDirectory& directory,
                control::DaemonAddress daemon,
                std::optional<Ledger> ledger)
        : settings_(settings),
          directory_(directory),
          stream_(settings),
          daemon_(std::move(daemon),
                  ctl::callers_packages(),
                  FleetTopics{settings.policy.send.patterns, settings.policy.receive.patterns}),
          link_(settings.policy, stream_, daemon_, *this, std::move(ledger)) {}

    // Returns only if libnats refuses the TLS files at the start.
    Status run() {
        Duration spread{};
        link_.step_offline({}, system_now().mono);
        for (bool is_first = true;; is_first = false) {
            const MonoTime begun = system_now().mono;
            Status connected = connect();
            if (is_first && !connected && connected.error().code == Errc::configuration)
                return connected;
            note_down(connected ? serve() : connected.error());
            stream_.disconnect();
            link_.step_offline(down_reason_, system_now().mono);
            if (system_now().mono - begun > 3 * longest_pause) spread = {};
            spread = std::min(spread + shortest_pause, longest_pause - shortest_pause);
            const auto jitter = random() % static_cast<std::uint64_t>(spread.count());
            std::this_thread::sleep_for(shortest_pause +
                                        Duration(static_cast<Duration::rep>(jitter)));
        }
    }

    Status save(const Ledger& ledger) override { return directory_.save(ledger); }
    void report(const LinkEvent& event) override { lines_.report(event); }
    std::uint64_t random() override { return random_number(); }

  private:
    Status connect() {
        ::sd_notify(0, "WATCHDOG=1");
        if (auto connected = stream_.connect(random()); !connected) return connected;
        if (settings_.policy.receive.patterns.empty()) return {};
        return stream_.connection().subscribe(head_subject(site_name));
    }

    // Returns what has ended the connection.
    Error serve() {
        link_.on_connected();
        MonoTime watchdog_due{};
        for (bool is_first = true;; is_first = false) {
            const MonoTime now = system_now().mono;
            if (now >= watchdog_due) {
                ::sd_notify(0, "WATCHDOG=1");
                watchdog_due = now + watchdog_period;
            }
            if (directory_.take_adoption()) link_.adopt();
            const Due due = link_.step(now);
            if (!due) return due.error();
            if (is_first) note_up();
            const auto heard = stream_.connection().wait(*due - system_now().mono);
            if (!heard) return heard.error();
            if (const auto& announcement = *heard) link_.on_announcement(*announcement);
        }
    }

    void note_up() {
        const std::string server = stream_.connection().server().text();
        down_reason_.clear();
        report({"LinkUp", Severity::notice, {{"server", server}}});
        ::sd_notify(0, ("STATUS=connected to " + server).c_str());
    }

    void note_down(const Error& error) {
        if (std::exchange(down_reason_, error.text()) == error.text()) return;
        report({"LinkDown", Severity::warning, {{"reason", down_reason_}}});
        ::sd_notify(0, ("STATUS=" + printable(down_reason_)).c_str());
    }

    const Settings& settings_;
    const StateDirectory& directory_;
    EventLines lines_;
    JetStream stream_;
    SocketDaemon daemon_;
    Link link_;
    std::string down_reason_;
};

}  // namespace

Status check_settings(const Arguments& arguments, const Settings& settings) {
    std::vector<std::string> paths{arguments.settings_file()};
    if (settings.tls) {
        if (auto usable = check_credentials(*settings.tls); !usable) return usable;
        paths.insert(paths.end(), {settings.tls->ca, settings.tls->certificate, settings.tls->key});
    }
    // `run` starts all the same, because the clock may be set later.
    Status valid = check_member_dates(settings);
    if (valid && has_local_server(settings))
        valid = check_chain_dates(server_certificate_file, "'init' with --force renews it");
    if (!valid) return valid;
    // The caller is usually root, for whom every file opens.
    std::error_code missing;
    if (std::filesystem::equivalent(paths.front(), default_settings_file(), missing) &&
        default_settings_file().starts_with("/etc/")) {
        for (const std::string& path : paths) {
            if (auto readable = check_readable_by_link(path); !readable) return readable;
        }
    }
    print(to_text(settings));
    return {};
}

Status run_link(const Arguments& arguments, const Settings& settings) {
    // Before READY, so that `systemctl start` fails.
    if (auto usable = settings.tls ? check_credentials(*settings.tls) : Status{}; !usable)
        return usable;
    StateDirectory directory(arguments.state_directory());
    if (auto locked = directory.lock(); !locked) return locked;
    const auto ledger = directory.load();
    if (!ledger && ledger.error().code != Errc::corrupt) return tl::unexpected(ledger.error());
    // A new incarnation restores before it sends, so nothing is lost with the ledger.
    if (!ledger)
        EventLines().report(
            {"LedgerDamaged", Severity::warning, {{"reason", ledger.error().text()}}});

    // The protocol survives a power cut at any point, so a stop has nothing to finish.
    for (const int signal : {SIGTERM, SIGINT})
        std::ignore = std::signal(signal, [](int) { ::_exit(0); });
    LinkService service(
        settings, directory, arguments.daemon(settings), ledger.value_or(std::nullopt));
    ::sd_notify(0, "READY=1");
    return service.run();
}

}  // namespace durability::fleet
