// A member of a fleet: a daemon with the packaged rules, and durability-fleet beside it. All
// members share a switch and the default DDS domain. The site's publishers use that network, and
// all other nodes are confined to their host.
#pragma once

#include "nats_server.hpp"

#include <nlohmann/json.hpp>

#include <memory>
#include <string>

namespace durability::interop {

// Incompressible bytes that follow from the seed, which a subscriber checks.
struct Map {
    unsigned seed{1};
    std::size_t size{100'000};
    const char* node{"map_server"};  // the publisher's node name
};
inline constexpr std::size_t large_map = 30'000'000;
inline constexpr std::string_view keep_maps = "  - { topic: '/*map', storage: disk }\n";

// The site sends /site_map. A robot sends /map, and receives /site_map. Functions throw
// std::runtime_error with the output of what has failed.
class Computer {
  public:
    // Starts the daemon, with an empty store or with a copy of the disk of a stopped computer.
    Computer(const NatsServers& servers, std::string name, const Computer* original = nullptr);
    // With a daemon that runs already.
    Computer(const NatsServers& servers, std::string name, std::shared_ptr<World> world);

    [[nodiscard]] World& world() { return *world_; }

    // For the next start of the link.
    void rename(const std::string& name) { name_ = name; }
    void send(const std::string& topic) { sent_ = topic; }
    void send_secured(const std::string& topic) { secured_ = topic; }
    void receive(const std::string& topic) { received_ = topic; }
    void start_link(const std::string& max_rate = "unlimited");
    [[nodiscard]] pid_t link_pid() const { return link_->pid(); }
    void kill_link();
    // Waits for a line of the link that comes after the one that was awaited last.
    void await(const std::string& text);
    // Runs the durabilityctl command that the line which was awaited last suggests, with --yes.
    void follow_advice();
    [[nodiscard]] bool has_said(const std::string& text) const;
    [[nodiscard]] std::size_t link_lines() const { return link_ ? link_->line_count() : 0; }
    // Runs durability-fleet with this computer's settings.
    test::Ran run(Words words) const;
    test::Ran roll_back(Words words) const;
    [[nodiscard]] std::string link_directory() const { return world_->directory() / "fleet"; }

    // A stock publisher; returns at once.
    std::unique_ptr<test::Process> launch_publisher(const Map& map, const std::string& topic);
    // The same; returns once the daemon has the map.
    std::unique_ptr<test::Process> start_publisher(const Map& map, const std::string& topic);
    // The same, and the publisher ends.
    void publish(const Map& map, const std::string& topic = "rt/map");
    // Whether a late stock subscriber gets exactly this map: empty if so, else what is wrong.
    [[nodiscard]] std::string flaws_of(const Map& map,
                                       const std::string& topic = "rt/map",
                                       Vendor vendor = Vendor::cyclone) const;

  private:
    [[nodiscard]] std::string settings() const;

    const NatsServers& servers_;
    std::string name_;
    std::string sent_{name_ == "site" ? "/site_map" : "/map"};
    std::string secured_{"[]"};
    std::string received_{name_ == "site" ? "[]" : "/site_map"};
    std::shared_ptr<World> world_;
    std::unique_ptr<test::Process> link_;
    std::size_t lines_seen_{0};
};

// The member's row of `status --json` at the site; null if it has none.
[[nodiscard]] nlohmann::json status_of(const NatsServers& servers, const std::string& name);
// Whether a new computer under the name r1 gets this map back: empty if so.
[[nodiscard]] std::string flaws_after_new_card(const NatsServers& servers, const Map& map);

}  // namespace durability::interop
