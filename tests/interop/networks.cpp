#include "networks.hpp"

#include "harness.hpp"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <thread>

namespace durability::interop {
namespace {

using namespace std::chrono_literals;
using test::Launch;
using test::Process;

std::string run(std::vector<std::string> words) {
    const std::string program = words.front();
    words.erase(words.begin());
    Process process(Launch{program, words, {}});
    const auto ended = process.wait(patience);
    if (ended && ended->status == 0) return process.output();
    throw std::runtime_error(
        fmt::format("{} {}: {}", program, fmt::join(words, " "), process.output()));
}

std::filesystem::path network_of(const std::string& process) {
    std::error_code error;
    return std::filesystem::read_symlink("/proc/" + process + "/ns/net", error);
}

}  // namespace

// It says so when it is there, and stays until its input ends or we do.
Network::Network()
    : process_(Launch{"unshare", {"--net", "sh", "-c", "echo here; read -r _"}, {}}) {
    const bool here = process_.wait_line("here", patience).has_value();
    if (!here || network_of(holder()) == network_of("self"))
        throw std::runtime_error("unshare --net: " + process_.output());
}

std::vector<std::string> Network::entry() const {
    return {"nsenter", fmt::format("--net=/proc/{}/ns/net", holder())};
}

std::string Network::ip(std::vector<std::string> words) const {
    std::vector<std::string> all = entry();
    all.emplace_back("ip");
    all.insert(all.end(), words.begin(), words.end());
    return run(std::move(all));
}

void Network::shell(const std::string& script) const {
    std::vector<std::string> words = entry();
    words.insert(words.end(), {"sh", "-ec", "PATH=$PATH:/usr/sbin; " + script});
    run(std::move(words));
}

void Network::filter_input(const std::string& rule) const {
    shell(
        fmt::format("nft 'add table ip outage;"
                    "add chain ip outage input {{ type filter hook input priority 0; }};"
                    "add rule ip outage input {}'",
                    rule));
}

void Network::remove_filters() const {
    shell("nft delete table ip outage");
}

void connect(const Network& one,
             const std::string& near,
             const Network& other,
             const std::string& far) {
    run({"ip",
         "link",
         "add",
         near,
         "netns",
         one.holder(),
         "type",
         "veth",
         "peer",
         "name",
         far,
         "netns",
         other.holder()});
}

std::string no_networks() {
    try {
        const Network one;
        const Network other;
        connect(one, "near", other, "far");
        one.ip({"link", "show", "near"});
        return {};
    } catch (const std::runtime_error& error) {
        return error.what();
    }
}

}  // namespace durability::interop
