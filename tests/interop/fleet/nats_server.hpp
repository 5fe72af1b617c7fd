// A fleet's servers: nats-server with the configuration that `durability-fleet server-config`
// prints, and certificates for the site, r1, r2, and a stranger whom that does not list.
#pragma once

#include "../harness.hpp"

#include "support/run_tool.hpp"

#include <memory>
#include <string>
#include <vector>

namespace durability::interop {

// Functions throw std::runtime_error with the output of what has failed.
class NatsServers {
  public:
    // More than one form a cluster. DURABILITYD_NATS_SERVER names another program than Debian's.
    // `first_robot` takes the place of r1.
    explicit NatsServers(std::size_t count = 1, const std::string& first_robot = "r1");

    void start(std::size_t node);
    void kill(std::size_t node);
    // Restarts the first server with a changed configuration.
    void reconfigure(std::string_view from, const std::string& to);
    void erase_storage(std::size_t node) const;
    [[nodiscard]] std::size_t stream_leader() const;
    [[nodiscard]] bool is_version_2_9() const { return is_version_2_9_; }

    // The options name, servers and tls of a fleet.yaml.
    [[nodiscard]] std::string settings_of(const std::string& name) const;
    [[nodiscard]] std::string path(const std::string& file) const { return folder_.path(file); }
    // Runs durability-fleet with these settings, or with the site's.
    test::Ran run_with(const std::string& settings, Words words) const;
    test::Ran run(Words words) const { return run_with(settings_of("site"), std::move(words)); }
    // Runs `setup` on a single server.
    void set_up(const Words& options = {}) const;
    // Repeats `setup`, with a replica on each node, until the cluster has formed.
    void set_up_cluster();

  private:
    test::ScratchFolder folder_;
    bool is_version_2_9_{false};
    std::vector<std::unique_ptr<test::Process>> nodes_;
};

// Runs a program to its end, and returns its output.
std::string need_success(const test::Launch& launch);

}  // namespace durability::interop
