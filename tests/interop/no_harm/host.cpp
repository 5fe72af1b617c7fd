#include "host.hpp"

#include "expect.hpp"

#include "support/places.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::interop::no_harm {
namespace {

// With --address instead, Fast DDS 2.9 can abort in its OutputTrafficManager.
Words on_cable(Words options) {
    options.insert(options.end(), {"--loopback", "no", "--shared-memory", "no"});
    return options;
}

}  // namespace

Host::Host(std::string name, int number)
    : name_(std::move(name)),
      number_(number),
      namespaces_({"unshare", {"--uts", "--mount", "sh", "-c", "echo entered; read -r _"}, {}}),
      world_(0, "", "") {
    if (!namespaces_.wait_line("entered", patience))
        throw std::runtime_error("unshare: " + namespaces_.output());
    shell(
        fmt::format("hostname {0}; echo {1:032x} > '{2}'; ip link set lo up;"
                    "[ ! -e /etc/machine-id ] || mount --bind '{2}' /etc/machine-id",
                    name_,
                    number_,
                    (world_.directory() / "machine-id").string()));
    std::filesystem::create_directory(world_.directory() / "conf.d");
    std::filesystem::copy(packaged_rules(), world_.directory() / "conf.d");
    cover_all_topics(world_);
    world_.start_daemon_with(entry());
    world_.start_peers_with(entry());
    world_.use_daemon_interfaces({});
    world_.add_daemon_options({"--log-level", "trace"});
}

Words Host::entry() const {
    Words words = network_.entry();
    words.push_back(fmt::format("--uts=/proc/{}/ns/uts", namespaces_.pid()));
    words.push_back(fmt::format("--mount=/proc/{}/ns/mnt", namespaces_.pid()));
    return words;
}

std::unique_ptr<test::Process> Host::launch(const Words& command, pid_t process_group) const {
    Words words = entry();
    words.insert(words.end(), command.begin(), command.end());
    return std::make_unique<test::Process>(
        test::Launch{words.front(), {words.begin() + 1, words.end()}, {}, process_group});
}

std::unique_ptr<test::Process> Host::publisher(Vendor vendor, Words options) const {
    return world_.publisher(vendor, on_cable(std::move(options)));
}

std::unique_ptr<test::Process> Host::subscriber(Vendor vendor, Words options) const {
    return world_.subscriber(vendor, on_cable(std::move(options)));
}

void Host::shell(const std::string& script) const {
    const auto process = launch({"sh", "-ec", "PATH=$PATH:/usr/sbin; " + script});
    const auto ended = process->wait(patience);
    if (!ended || ended->status != 0) throw std::runtime_error(script + ": " + process->output());
}

void Host::connect_to(const Host& other) const {
    connect(network_, "eth0", other.network_, "eth0");
    for (const Host* host : {this, &other}) {
        host->shell(
            fmt::format("ip address add 192.0.2.{}/24 dev eth0; ip link set eth0 up;"
                        "ip route add default dev eth0",
                        host->number_));
    }
    // Fast DDS ignores an interface until the kernel reports its carrier.
    for (const Host* host : {this, &other}) {
        await([&] { return host->network_.ip({"link"}).find("state UP") != std::string::npos; },
              "the link comes up");
    }
}

void Host::plug_into(const Network& network) const {
    const std::string port = fmt::format("port{}", number_);
    connect(network, port, network_, "eth0");
    network.ip({"link", "set", port, "master", "switch", "up"});
    shell(
        fmt::format("ip address add 192.0.2.{}/24 dev eth0; ip link set eth0 up;"
                    "ip route add default dev eth0; ip link set lo multicast on",
                    number_));
    await([&] { return network_.ip({"link"}).find("state UP") != std::string::npos; },
          "the link comes up");
}

void Host::contain(const Host& container) const {
    const std::string port = fmt::format("veth{}", container.number_);
    connect(network_, port, container.network_, "eth0");
    shell(
        fmt::format("ip link show docker0 || ip link add docker0 type bridge;"
                    "ip address replace 172.17.0.1/16 dev docker0; ip link set docker0 up;"
                    "ip link set {} master docker0 up",
                    port));
    container.shell(
        fmt::format("ip address add 172.17.0.{}/16 dev eth0; ip link set eth0 up;"
                    "ip route add default via 172.17.0.1",
                    container.number_));
    const auto is_up = [](const Network& network, const std::string& device) {
        return network.ip({"link", "show", device}).find("state UP") != std::string::npos;
    };
    await([&] { return is_up(container.network_, "eth0") && is_up(network_, "docker0"); },
          "the bridge comes up");
}

void Host::renumber(int number) {
    number_ = number;
    shell(
        fmt::format("hostname {0}-{1}; echo {1:032x} > '{2}'; ip -4 address flush dev eth0;"
                    "ip address add 192.0.2.{1}/24 dev eth0; ip route replace default dev eth0",
                    name_,
                    number_,
                    (world_.directory() / "machine-id").string()));
}

void Host::drop_incoming() const {
    // The host's own multicast is looped back through eth0, and must pass.
    network_.filter_input(
        fmt::format("iifname eth0 ip saddr != 192.0.2.{} ip protocol udp drop", number_));
}

void Host::accept_incoming() const {
    network_.remove_filters();
}

void Host::start_daemon(std::string_view rules, std::string_view more) {
    world_.configure(rules, more);
    world_.start_daemon();
}

// The sanitizers need the files of their own process.
void Host::hide_proc() {
    Words words = entry();
    words.insert(words.end(),
                 {"unshare",
                  "--mount",
                  "sh",
                  "-ec",
                  R"(mkdir -p "$0"; mount --rbind /proc "$0"; mount -t tmpfs none /proc
                     ln -s "$0/self" "$0/$$" /proc; exec "$@")",
                  (world_.directory() / "proc").string()});
    world_.start_daemon_with(words);
}

void Host::hide_exit_status() {
    Words words = entry();
    words.insert(words.end(),
                 {"env",
                  "LD_PRELOAD=" + test::program_path("libno_exit_status.so"),
                  "ASAN_OPTIONS=verify_asan_link_order=0"});
    world_.start_daemon_with(words);
}

void Host::use_only_packaged_rules() const {
    std::filesystem::remove(world_.directory() / "conf.d" / file_that_covers_all);
}

void Host::reboot() {
    world_.stop_daemon();
    std::filesystem::remove_all(world_.directory() / "run");
    std::filesystem::create_directory(world_.directory() / "run");
    world_.start_daemon();
}

void Host::await_output(const Words& command, const std::string& text) const {
    await([&] { return run_tool(world_, command).find(text) != std::string::npos; },
          fmt::format("`{}` on {} shows {}", fmt::join(command, " "), name_, text));
}

void Host::await_stored(const std::string& topic, const std::string& text) const {
    const std::vector<std::uint8_t> bytes(text.begin(), text.end());
    const std::string hex = fmt::format("00{:02x}00", fmt::join(bytes, ""));
    await(
        [&] {
            return run_tool(world_, {"dump", topic}).find(hex) != std::string::npos;
        },
        fmt::format("the daemon on {} stores {} of {}", name_, text, topic));
}

void Host::await_live_writers(const std::string& topic, std::size_t count) const {
    const auto is_reached = [&] {
        const std::string text = ask_daemon(world_, {"writers", topic});
        constexpr std::string_view key = "\"alive\":true";
        std::size_t alive = 0;
        for (auto at = text.find(key); at != std::string::npos; at = text.find(key, at + 1))
            ++alive;
        return alive <= count;
    };
    await(is_reached, fmt::format("at most {} live writers of {} on {}", count, topic, name_));
}

std::string Host::log() const {
    if (!world_.has_daemon()) return {};
    const Words lines = world_.daemon().lines();
    const auto shown = std::min<std::ptrdiff_t>(std::ssize(lines), 60);
    return fmt::format(
        "\nThe daemon on {}:\n{}", name_, fmt::join(lines.end() - shown, lines.end(), "\n"));
}

std::string no_hosts() {
    try {
        Host("probe", 1).drop_incoming();
        return no_networks();
    } catch (const std::runtime_error& error) {
        return error.what();
    }
}

}  // namespace durability::interop::no_harm
