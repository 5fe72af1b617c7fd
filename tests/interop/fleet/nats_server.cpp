#include "nats_server.hpp"

#include "support/file_content.hpp"

#include <fmt/format.h>

#include <csignal>
#include <cstdlib>
#include <stdexcept>

namespace durability::interop {
namespace {

constexpr std::size_t first_client_port = 4'222;
constexpr std::size_t first_route_port = 6'222;

std::string server_program() {
    const char* other = std::getenv("DURABILITYD_NATS_SERVER");
    return other == nullptr ? "/usr/sbin/nats-server" : other;
}

void replace_all(std::string& text, std::string_view from, const std::string& to) {
    for (auto at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
        text.replace(at, from.size(), to);
}

}  // namespace

std::string need_success(const test::Launch& launch) {
    test::Process process(launch);
    const auto ended = process.wait(patience);
    if (ended && ended->status == 0) return process.output();
    throw std::runtime_error(fmt::format("{} failed:\n{}", launch.program, process.output()));
}

NatsServers::NatsServers(std::size_t count, const std::string& first_robot) : nodes_(count) {
    need_success({test::source_path("tests/interop/fleet/make_certificates.sh"),
                  {folder_.path(), "site", first_robot, "r2", "stranger"},
                  {}});
    is_version_2_9_ =
        need_success({server_program(), {"--version"}, {}}).find("v2.9.") != std::string::npos;
    // Tests run side by side, so each has its own folders. tests/package/fleet_setup.sh runs the
    // configuration as it is printed.
    std::string common =
        need_success({"sh",
                      {"-c",
                       R"(PATH=${1%/*}:$PATH; exec "$0" server-config "$2" r2 2>/dev/null)",
                       test::program_path("durability-fleet"),
                       server_program(),
                       first_robot},
                      {}});
    replace_all(common, "/etc/nats/", path(""));
    std::string routes;
    for (std::size_t node = 0; node < count; ++node)
        routes += fmt::format("nats://127.0.0.1:{}\n", first_route_port + node);
    for (std::size_t node = 0; node < count; ++node) {
        std::string text = common;
        replace_all(
            text, "port: 4222", fmt::format("listen: 127.0.0.1:{}", first_client_port + node));
        replace_all(text, "/var/lib/nats", path(fmt::format("storage-{}", node)));
        if (count > 1) {
            text += fmt::format(
                "\nserver_name: n{}\ncluster {{\nname: fleet\nlisten: 127.0.0.1:{}\nroutes: "
                "[\n{}]\n}}\n",
                node,
                first_route_port + node,
                routes);
        }
        folder_.write(fmt::format("server-{}.conf", node), text);
        start(node);
    }
}

void NatsServers::start(std::size_t node) {
    nodes_[node] = std::make_unique<test::Process>(
        test::Launch{server_program(), {"-c", path(fmt::format("server-{}.conf", node))}, {}});
    if (!nodes_[node]->wait_line("Server is ready", patience))
        throw std::runtime_error("nats-server does not start:\n" + nodes_[node]->output());
}

void NatsServers::kill(std::size_t node) {
    nodes_[node]->kill(SIGKILL);
    if (!nodes_[node]->wait(patience)) throw std::runtime_error("nats-server survives SIGKILL");
}

void NatsServers::reconfigure(std::string_view from, const std::string& to) {
    std::string text = test::content_of(path("server-0.conf"));
    replace_all(text, from, to);
    folder_.write("server-0.conf", text);
    kill(0);
    start(0);
}

void NatsServers::erase_storage(std::size_t node) const {
    std::filesystem::remove_all(path(fmt::format("storage-{}", node)));
}

// The node that has said so last. A line begins with the process id in brackets, and the time.
std::size_t NatsServers::stream_leader() const {
    std::pair<std::string, std::size_t> newest;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
        for (const std::string& line : nodes_[node]->lines()) {
            if (line.find("new stream leader for") != line.npos)
                newest = std::max(newest, {line.substr(line.find(']')), node});
        }
    }
    if (newest.first.empty()) throw std::runtime_error("no leader:\n" + nodes_[0]->output());
    return newest.second;
}

std::string NatsServers::settings_of(const std::string& name) const {
    std::string text = fmt::format(
        "name: {0}\ntls: {{ ca: {1}ca.pem, certificate: {1}{0}.pem, key: {1}{0}.key }}\nservers:\n",
        name,
        path(""));
    for (std::size_t node = 0; node < nodes_.size(); ++node)
        text += fmt::format("  - 127.0.0.1:{}\n", first_client_port + node);
    return text;
}

test::Ran NatsServers::run_with(const std::string& settings, Words words) const {
    words.insert(words.end(), {"--config", folder_.write("command.yaml", settings)});
    return test::run_program("durability-fleet", std::move(words), patience);
}

void NatsServers::set_up(const Words& options) const {
    Words words{"setup"};
    words.insert(words.end(), options.begin(), options.end());
    const test::Ran ran = run(words);
    if (ran.status != 0) throw std::runtime_error("setup failed:\n" + ran.output);
}

// A new cluster of nats-server 2.10.27 can stay without a peer for good. Such a cluster has no data
// yet, so it is started afresh.
void NatsServers::set_up_cluster() {
    constexpr std::chrono::seconds time_to_form{60};
    test::Ran ran;
    const auto is_made = [&] {
        ran = run({"setup", "--replicas", std::to_string(nodes_.size())});
        return ran.status == 0;
    };
    for (int attempts = 3; !test::wait_until(is_made, time_to_form);) {
        std::string text = "setup failed:\n" + ran.output;
        for (const auto& node : nodes_)
            text += node->output();
        if (--attempts == 0 || ran.output.find("no suitable peers") == std::string::npos)
            throw std::runtime_error(text);
        fmt::print("{}The cluster is started afresh.\n", text);
        for (std::size_t node = 0; node < nodes_.size(); ++node) {
            kill(node);
            erase_storage(node);
        }
        for (std::size_t node = 0; node < nodes_.size(); ++node)
            start(node);
    }
}

}  // namespace durability::interop
