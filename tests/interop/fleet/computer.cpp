#include "computer.hpp"

#include <fmt/format.h>

#include <csignal>
#include <fstream>
#include <stdexcept>

namespace durability::interop {

Computer::Computer(const NatsServers& servers, std::string name, std::shared_ptr<World> world)
    : servers_(servers), name_(std::move(name)), world_(std::move(world)) {}

Computer::Computer(const NatsServers& servers, std::string name, const Computer* original)
    : servers_(servers),
      name_(std::move(name)),
      world_(original == nullptr
                 ? std::make_shared<World>(keep_maps)
                 : std::make_shared<World>(original->world_->domain(), keep_maps, "")) {
    if (original != nullptr) {
        constexpr auto recursive = std::filesystem::copy_options::recursive;
        std::filesystem::copy(
            original->world_->state_directory(), world_->state_directory(), recursive);
        std::filesystem::copy(original->link_directory(), link_directory(), recursive);
        // The domain is the same, because it is part of the store; the two must not meet.
        world_->add_daemon_options({"--offline"});
    }
    world_->start_daemon();
}

std::string Computer::settings() const {
    return fmt::format("{}send: {}\nreceive: {}\n", servers_.settings_of(name_), sent_, received_);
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

std::unique_ptr<test::Process> Computer::start_publisher(const Map& map, const std::string& topic) {
    auto publisher = world_->publisher(Vendor::cyclone,
                                       {"--topic",
                                        topic,
                                        "--durability",
                                        "transient_local",
                                        "--history",
                                        "keep_last:1",
                                        "--node",
                                        "map_server",
                                        "--count",
                                        "1",
                                        "--size",
                                        std::to_string(map.size),
                                        "--seed",
                                        std::to_string(map.seed),
                                        "--wait-matched",
                                        "1"});
    publisher->write_line("wait_acks");
    if (const std::string said = not_acknowledged(*publisher); !said.empty())
        throw std::runtime_error(said);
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
    return flaws(*subscriber, 1);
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
