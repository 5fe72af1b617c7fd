#include "computer.hpp"

#include "interop/no_harm/host.hpp"

#include "control/transfer_client.hpp"

#include <fmt/format.h>

#include <csignal>
#include <fstream>
#include <sstream>
#include <stdexcept>

namespace durability::interop {
namespace {

std::shared_ptr<World> host_on_switch(const std::string& name) {
    constexpr int addresses = 250;
    static const Network network;
    static int hosts = 0;
    if (hosts == 0)
        network.ip(
            {"link", "add", "name", "switch", "up", "type", "bridge", "mcast_snooping", "0"});
    const auto host = std::make_shared<no_harm::Host>(name, hosts++ % addresses + 1);
    host->plug_into(network);
    host->world().configure(keep_maps, "");
    return {host, &host->world()};
}

Revision revision_of(const World& world, const std::string& topic) {
    const Feed feed = control::feed({world.directory() / "run/control.sock"}).value_or(Feed{});
    const auto found = std::ranges::find(feed.topics, topic, &FeedTopic::topic);
    return found == feed.topics.end() ? Revision{} : found->revision;
}

}  // namespace

Computer::Computer(const NatsServers& servers, std::string name, std::shared_ptr<World> world)
    : servers_(servers), name_(std::move(name)), world_(std::move(world)) {}

Computer::Computer(const NatsServers& servers, std::string name, const Computer* original)
    : servers_(servers), name_(std::move(name)), world_(host_on_switch(name_)) {
    if (original != nullptr) {
        constexpr auto recursive = std::filesystem::copy_options::recursive;
        std::filesystem::copy(
            original->world_->state_directory(), world_->state_directory(), recursive);
        std::filesystem::copy(original->link_directory(), link_directory(), recursive);
    }
    world_->start_daemon();
}

std::string Computer::settings() const {
    return fmt::format("{}send: {}\nsend_secured: {}\nreceive: {}\n",
                       servers_.settings_of(name_),
                       sent_,
                       secured_,
                       received_);
}

void Computer::start_link(const std::string& max_rate) {
    const std::string file = world_->directory() / "fleet.yaml";
    std::ofstream(file) << settings() << "every: 1s\nmax_rate: " << max_rate << '\n';
    link_ = std::make_unique<test::Process>(
        test::Launch{test::program_path("durability-fleet"),
                     {"run",
                      "--config",
                      file,
                      "--state-dir",
                      link_directory(),
                      "--socket",
                      world_->directory() / "run/control.sock"},
                     {"AMENT_PREFIX_PATH=" + test::source_path("tests/tools/workspace")}});
    lines_seen_ = 0;
}

void Computer::kill_link() {
    link_->kill(SIGKILL);
    if (!link_->wait(patience)) throw std::runtime_error("the link survives SIGKILL");
}

void Computer::await(const std::string& text) {
    if (!link_->wait_line(text, patience, lines_seen_))
        throw std::runtime_error(
            fmt::format("{} does not say '{}':\n{}", name_, text, link_->output()));
    const Words lines = link_->lines();
    while (lines[lines_seen_].find(text) == std::string::npos)
        ++lines_seen_;
    ++lines_seen_;
}

void Computer::follow_advice() {
    const std::string line = link_->lines().at(lines_seen_ - 1);
    const std::string opening = "'sudo durabilityctl ";
    const std::string rest = line.substr(line.find(opening)).substr(opening.size());
    std::istringstream command(rest.substr(0, rest.find('\'')));
    Words words;
    for (std::string word; command >> word;)
        words.push_back(word);
    words.insert(words.end(), {"--yes", "--socket", world_->directory() / "run/control.sock"});
    const test::Ran ran = test::run_program("durabilityctl", words, patience);
    if (ran.status != 0) throw std::runtime_error(line + '\n' + ran.output);
}

bool Computer::has_said(const std::string& text) const {
    return link_->output().find(text) != std::string::npos;
}

test::Ran Computer::run(Words words) const {
    return servers_.run_with(settings(), std::move(words));
}

test::Ran Computer::roll_back(Words words) const {
    words.insert(words.begin(), "rollback");
    words.insert(words.end(), {"--socket", world_->directory() / "run/control.sock"});
    return run(std::move(words));
}

std::unique_ptr<test::Process> Computer::launch_publisher(const Map& map,
                                                          const std::string& topic) {
    return world_->publisher(Vendor::cyclone,
                             {"--topic",
                              topic,
                              "--durability",
                              "transient_local",
                              "--history",
                              "keep_last:1",
                              "--node",
                              map.node,
                              "--count",
                              "1",
                              "--size",
                              std::to_string(map.size),
                              "--seed",
                              std::to_string(map.seed),
                              "--loopback",
                              name_ == "site" ? "no" : "yes",
                              "--wait-matched",
                              "1"});
}

std::unique_ptr<test::Process> Computer::start_publisher(const Map& map, const std::string& topic) {
    const Revision before = revision_of(*world_, topic);
    auto publisher = launch_publisher(map, topic);
    publisher->write_line("wait_acks");
    if (const std::string said = not_acknowledged(*publisher); !said.empty())
        throw std::runtime_error(said);
    // The acknowledgement may be that of another computer's daemon.
    if (!test::wait_until([&] { return revision_of(*world_, topic).newest > before.newest; },
                          patience))
        throw std::runtime_error("the map is not stored:\n" + world_->daemon().output());
    return publisher;
}

void Computer::publish(const Map& map, const std::string& topic) {
    meet(*start_publisher(map, topic), Fate::ended);
}

std::string Computer::flaws_of(const Map& map, const std::string& topic, Vendor vendor) const {
    const auto subscriber = world_->subscriber(vendor,
                                               {"--topic",
                                                topic,
                                                "--durability",
                                                "transient_local",
                                                "--expect",
                                                "1",
                                                "--seed",
                                                std::to_string(map.seed)});
    const std::string found = flaws(*subscriber, 1);
    return found.empty() ? found : found + subscriber->output() + (link_ ? link_->output() : "");
}

nlohmann::json status_of(const NatsServers& servers, const std::string& name) {
    const test::Ran ran = servers.run({"status", "--json"});
    if (ran.status != 0) throw std::runtime_error("status failed:\n" + ran.output);
    const auto status = nlohmann::json::parse(ran.output);
    for (const auto& member : status.at("members")) {
        if (member.at("name") == name) return member;
    }
    return {};
}

std::string flaws_after_new_card(const NatsServers& servers, const Map& map) {
    Computer replacement(servers, "r1");
    replacement.start_link();
    replacement.await("event=TopicRestored topic=/map");
    return replacement.flaws_of(map);
}

}  // namespace durability::interop
