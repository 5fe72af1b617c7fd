// A simulated machine with its own network stack, host name, machine id and daemon.
#pragma once

#include "interop/harness.hpp"
#include "interop/networks.hpp"

namespace durability::interop::no_harm {

class Host {
  public:
    // `number` is the last byte of the host's address.
    Host(std::string name, int number);

    // Joins two hosts by a cable. As on a stock system, the loopbacks have no multicast.
    void connect_to(const Host& other) const;
    // Plugs the host into the bridge `switch` of that network. Its loopback gets multicast, which
    // the stock peers need to be confined.
    void plug_into(const Network& network) const;
    // Makes the other host a container on this one's bridge, as Docker does by default.
    void contain(const Host& container) const;
    // Gives the cable's end another address, and the host another name, as a new container has.
    void renumber(int number);
    // Silently drops the UDP datagrams that arrive by the cable.
    void drop_incoming() const;
    void accept_incoming() const;

    [[nodiscard]] std::unique_ptr<test::Process> launch(const Words& command,
                                                        pid_t process_group = 0) const;
    // Throws unless every command of the script succeeds.
    void shell(const std::string& script) const;
    // Stock peers of tests/peers on the cable.
    [[nodiscard]] std::unique_ptr<test::Process> publisher(Vendor vendor, Words options) const;
    [[nodiscard]] std::unique_ptr<test::Process> subscriber(Vendor vendor, Words options) const;

    // `rules` precede the packaged rules; `more` is other sections of the configuration.
    void start_daemon(std::string_view rules = "", std::string_view more = "");
    // From its next start on, the daemon sees no other process in /proc, and no socket table.
    void hide_proc();
    // From its next start on, the daemon learns when processes end, but not their exit status.
    void hide_exit_status();
    // Without this call a last rule gives every latched topic crash cover, so that a scenario can
    // test cover with states and commands.
    void use_only_packaged_rules() const;
    // Restarts the daemon with an empty runtime directory.
    void reboot();
    [[nodiscard]] World& world() { return world_; }
    [[nodiscard]] const Network& network() const { return network_; }

    // Waits until the output of a durabilityctl command contains `text`.
    void await_output(const Words& command, const std::string& text) const;
    // Waits until the daemon stores a sample with this value or child frame.
    void await_stored(const std::string& topic, const std::string& text) const;
    // Waits until the daemon takes at most `count` writers of the topic for alive.
    void await_live_writers(const std::string& topic, std::size_t count) const;
    // The end of the daemon's log; empty without a daemon.
    [[nodiscard]] std::string log() const;

  private:
    [[nodiscard]] Words entry() const;

    std::string name_;
    int number_;
    Network network_;
    test::Process namespaces_;  // holds the UTS and mount namespaces
    World world_;
};

// Why hosts cannot be simulated on this machine; empty when they can.
std::string no_hosts();

}  // namespace durability::interop::no_harm
