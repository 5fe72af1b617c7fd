#include "server.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <csignal>
#include <cstdlib>

namespace durability::interop::topologies {
namespace {

constexpr int first_server_port = 11'811;
constexpr const char* server_program = "/usr/bin/fast-discovery-server";

// See other_release.sh. Empty for this machine's own release.
std::string peers_root() {
    const char* root = std::getenv("DURABILITYD_PEERS_ROOT");  // NOLINT(concurrency-mt-unsafe)
    return root == nullptr ? "" : root;
}

}  // namespace

Words enter_peers_root() {
    return peers_root().empty() ? Words{} : Words{"chroot", peers_root()};
}

bool has_server_program() {
    if (std::filesystem::exists(peers_root() + server_program)) return true;
    test::skip_test("fast-discovery-server is not installed (package fastdds-tools)");
    return false;
}

bool Server::try_start() {
    const std::string port = std::to_string(first_server_port + id_);
    const auto starts = [&](const Words& command, std::string_view started) {
        const Words words = entry_ + enter_peers_root() + command +
                            Words{"-i", std::to_string(id_), "-l", host_, "-p", port};
        process_ = std::make_unique<test::Process>(
            test::Launch{words.front(), {words.begin() + 1, words.end()}, {}});
        return process_->wait_line(started, longest_wait).has_value();
    };
    if (starts({server_program}, "Server is running")) return true;
    // From Fast DDS 3.2 on, the first argument is the number of a command. 42 runs a plain server.
    return process_->output().find("Invalid command index") != std::string::npos &&
           starts({server_program, "42"}, "Server started");
}

void Server::start() {
    const bool is_running = try_start();
    INFO(process_->output());
    REQUIRE(is_running);
}

void Server::start_beside_clients() {
    if (try_start()) return;
    REQUIRE_THAT(process_->output(), Catch::Contains("add_own_pdp_to_send_"));
    start();
}

void Server::kill() {
    process_->kill(SIGKILL);
    REQUIRE(process_->wait(longest_wait));
}

std::string Server::address() const {
    return fmt::format("{}:{}", host_, first_server_port + id_);
}

std::string Server::setting() const {
    return fmt::format("network: {{ discovery_servers: ['{}'] }}\n", address());
}

// Fast DDS 2 takes a server's id from its position in the list.
Words Server::client() const {
    return {"--discovery-server", std::string(static_cast<std::size_t>(id_), ';') + address()};
}

}  // namespace durability::interop::topologies
