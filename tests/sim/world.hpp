// A small world: a daemon that can be stopped, killed and started again (or several, each with
// files and addresses of its own), application processes, a network that loses, doubles, delays and
// reorders, and time that moves by hand. Everything follows from the seed.
//
//     World world;
//     auto& talker = world.start_application(vendor::eprosima);
//     auto& writer = world.create_writer(talker, {});
//     world.run(1s);
#pragma once

#include "sim/application.hpp"
#include "sim/sim_daemon.hpp"

#include "support/sim_network.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace durability::test {

using namespace std::chrono_literals;

enum class Ending : std::uint8_t {
    killed,
    stopped,
    farewell,
    power_cut  // of a daemon: nothing is left that was not synced
};

// The ROS 2 setting that keeps a process from discovering other hosts.
enum class Confinement : std::uint8_t {
    none,
    localhost_only,  // ROS_LOCALHOST_ONLY=1: announces 127.0.0.1 only
    discovery_range  // ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST: the host's address, no multicast
};

struct Placement {
    std::size_t host{0};
    Confinement confinement{Confinement::none};
    // On the host's bridge, where it meets only the daemon and other containers. Needs
    // use_bridge().
    bool is_in_container{false};
    friend bool operator==(const Placement&, const Placement&) = default;
};

// The default participant lease of a vendor, which applications on hosts announce.
[[nodiscard]] constexpr std::chrono::seconds default_lease(VendorId vendor) {
    return vendor == vendor::eprosima ? 20s : 10s;
}

class World {
  public:
    explicit World(std::uint64_t seed = 1, LinkConditions conditions = {});

    // --- hosts
    // Call before anything starts. Daemon N and the applications placed on host N then share an
    // address and a loopback interface, and a closed port of the same host is reported to the
    // daemon. `network.host_link` connects the hosts. Applications without a Placement cannot reach
    // them.
    void use_hosts(std::size_t count);
    // After use_hosts(): gives the first host a bridge for containers.
    void use_bridge() { hosts_.front()->addresses.has_bridge = true; }
    // The processes of one `launch` share a process group, or else a container. 0: it is alone.
    Application& start_application(VendorId vendor,
                                   const Placement& placement,
                                   std::uint32_t launch = 0);
    bool reveals_process_groups{true};  // of the applications that start from now on
    // What a daemon learns of the end of a process that it has found.
    enum class Kernel : std::uint8_t {
        tells_status,
        tells_end,
        tells_nothing
    };
    Kernel kernel{Kernel::tells_status};

    // --- DDS Security, for those that start from now on; null: off. Not with a Placement.
    CredentialsPtr daemon_credentials;
    bool applications_describe_types{false};  // from their first announcement on
    CredentialsPtr application_credentials;

    // --- the daemon, or that of the given number
    Duration sweep_interval{std::chrono::seconds{30}};  // of daemons that start
    Config config;  // in force at the next start; keeps everything, serves TRANSIENT_LOCAL writers
    // Unless `config` has such options itself, the daemons that have started so far are the members
    // of one set, with at least the first `set_size`, and all hosts are trusted.
    std::size_t set_size{0};
    std::set<std::size_t> unrelated;  // daemons that are no members
    bool trusts_all_hosts{true};
    Duration load_delay{0};  // likewise: see SimDaemon
    // Busy daemons: each takes what comes, and sees to everything else only so often.
    Duration turn_interval{0};
    SimDaemon& start_daemon(std::size_t which = 0);
    // `config` is in force from now on.
    std::vector<TopicEffect> reload(std::size_t which = 0);
    void end_daemon(Ending ending, std::size_t which = 0);
    // The machine is started again: what lies in memory is gone.
    void restart_machine(std::size_t which = 0);
    // The next start is that of a new server, without files.
    void replace_machine(std::size_t which = 0);
    // Peers cannot reach its participants any more: it has others from now on.
    void replace_participants(std::size_t which = 0);
    // From its next start on the daemon is who the other one is, as a copy of its disk would be.
    void copy_identity(std::size_t from, std::size_t to);
    // Its next start is that of other participants at other addresses; its files stay.
    void move_daemon(std::size_t which = 0);
    // The runtime directory is lost, so a secured daemon starts as other participants.
    void lose_keys(std::size_t which = 0);
    // Where its store lies; outlives it.
    [[nodiscard]] FaultyFileSystem& files(std::size_t which = 0) { return hosts_[which]->files; }
    [[nodiscard]] bool has_daemon(std::size_t which = 0) const {
        return which < hosts_.size() && hosts_[which]->daemon != nullptr;
    }
    [[nodiscard]] SimDaemon& daemon(std::size_t which = 0) { return *hosts_[which]->daemon; }
    [[nodiscard]] const GuidPrefix& replay_prefix(std::size_t which = 0) const {
        return addresses_of(*hosts_[which]).prefixes[service::Side::replay];
    }

    // --- applications
    Application& start_application(VendorId vendor);
    // It uses loopback alone, on the host of the first daemon.
    Application& start_local_application(VendorId vendor);
    // Another participant of the same process.
    Application& start_participant(const Application& process);
    // Without `status` the process exits with 0, or gets SIGKILL. Kind::none: it runs on.
    void end_application(Application& application,
                         Ending ending,
                         std::optional<ProcessEnd> status = {});
    // The kernel reports that end of the application's process.
    void end_process(const Application& application, ProcessEnd status);
    ModelWriter& create_writer(Application& application,
                               const EndpointChoice& choice,
                               const ModelWriter* database = nullptr);
    // A new writer of so many samples, all of them with the daemon.
    ModelWriter& write_history(Application& application,
                               int samples,
                               const EndpointChoice& choice = {});
    AppReader& create_reader(Application& application, const EndpointChoice& choice);
    void write(ModelWriter& writer, int samples = 1, std::size_t size = 64);
    // A coherent set; without `ends` more of it may follow.
    void write_set(ModelWriter& writer, int samples, bool ends = true, std::size_t size = 64);
    void end_set(ModelWriter& writer);
    // See ModelWriter::dispose().
    void dispose(ModelWriter& writer, std::int64_t instance);
    void change(Application& application, ModelWriter& writer, const InstanceChange& change);
    void say(Application& application, ModelWriter& writer, Buffer payload);
    void relay(Application& application, ModelWriter& writer, const SampleId& id);

    // --- time
    void run(Duration duration);
    // Until `done`; false when simulated time was up before.
    [[nodiscard]] bool run_until(const std::function<bool()>& done, Duration limit);
    [[nodiscard]] Now now() const { return now_; }
    // `watch` is called after each step, and must not change an application. So only the
    // applications that are due or have input get a turn, which is faster.
    void run_watching(const std::function<void()>& watch, Duration duration);
    // Everything of the writer is with the daemon.
    [[nodiscard]] bool run_until_kept(const ModelWriter& writer, Duration limit = 30s);

    // --- the network
    SimNetwork network;
    // Nothing gets through between the daemon and the application, either way; and again.
    void cut(const Application& application, std::size_t which = 0);
    void restore(const Application& application, std::size_t which = 0);
    // The same between the application and one participant of the first daemon.
    void cut(const Application& application, service::Side side);
    // The same between two daemons.
    void cut(std::size_t one, std::size_t other);
    void restore(std::size_t one, std::size_t other);
    // The same between the application and everybody.
    void isolate(const Application& application);
    void rejoin(const Application& application);
    // Whether a datagram of the application will reach a daemon only after that delay.
    [[nodiscard]] bool is_stalled(const Application& application, Duration delay) const;
    // They do not meet each other.
    void part(const Application& one, const Application& other);
    // Datagrams for which this is true vanish.
    std::function<bool(const Buffer& datagram)> loses;
    // The system says so when nobody listens where the daemon sends to.
    bool reports_unreachable{false};
    // Datagrams and octets that the daemons' replay participant sent to an application.
    struct Traffic {
        std::uint64_t datagrams{0};
        std::uint64_t octets{0};
        void count(const Buffer& datagram) {
            ++datagrams;
            octets += datagram.size();
        }
    };
    [[nodiscard]] Traffic replayed_to(const Application& application) const;
    // The same of both participants of the daemons, to any address.
    [[nodiscard]] Traffic sent_to(const Locator& address) const;
    // Somebody at an address of its own sends it to both participants of each daemon.
    void forge(const Buffer& datagram);
    // What the daemon sends, each time it does; to how many addresses.
    std::function<void(const Buffer& datagram, std::size_t addresses)> watches;

  private:
    struct Process {
        SimNetwork::Machine machine{0};
        std::unique_ptr<Application> application;
        bool alive{true};
        std::optional<Placement> placement;
        MonoTime idle_until{MonoTime::min()};  // only during run_watching()
    };
    // What of a daemon outlives it.
    struct Host {
        FaultyFileSystem files;
        service::PerSide<SimNetwork::Machine> sides{};
        DaemonAddresses addresses;
        std::unique_ptr<SimDaemon> daemon;
        MonoTime next_turn{};
        std::vector<std::pair<service::Side, Locator>> nobody_there;
        std::uint32_t address{0};  // 0 without use_hosts()
        std::uint16_t next_port{7410};
        std::uint16_t take_port() {
            return std::exchange(next_port, static_cast<std::uint16_t>(next_port + 2));
        }
    };
    void add_host();
    [[nodiscard]] Config config_for(std::size_t which, Config given) const;
    void add_member(std::size_t which);
    [[nodiscard]] static const DaemonAddresses& addresses_of(const Host& host) {
        return host.daemon ? host.daemon->addresses() : host.addresses;
    }
    void give_addresses(Host& host);
    void transmit_all(Host& host);
    Application& start_application(VendorId vendor, std::uint32_t network);
    [[nodiscard]] MonoTime next_event() const;
    void step(MonoTime until);
    void deliver(const SimNetwork::Arrival& arrival);
    void turn_all();
    void send(SimNetwork::Machine from, const rtps::Transmit& transmit);
    void send(const Process& process, const rtps::Transmit& transmit);
    void route(Host& host, service::Side side, const rtps::Transmit& transmit);
    [[nodiscard]] Process& process_of(const Application& application) const;

    Now now_;
    Locator group_;
    std::set<std::size_t> members_;
    std::vector<std::unique_ptr<Host>> hosts_;
    std::vector<std::unique_ptr<Process>> processes_;
    std::set<SimNetwork::Machine> isolated_;
    std::map<GuidPrefix, service::LocalProcess> local_processes_;
    std::multimap<MonoTime, std::pair<const Application*, ProcessEnd>> exits_;  // to be reported
    std::vector<Locator> locators_;  // unicast, by machine
    std::map<Locator, Traffic> replayed_;
    std::map<Locator, Traffic> sent_;
    std::optional<SimNetwork::Machine> forger_;
    // Turns at one instant: a machine that is due without end is a busy loop.
    MonoTime busy_at_{};
    int busy_turns_{0};
    MonoTime watched_until_{MonoTime::min()};  // the end of run_watching()
};

// Whether a datagram holds such a message of a writer that is not a built-in one.
[[nodiscard]] bool has_user_data(const Buffer& datagram);
[[nodiscard]] bool has_user_heartbeat(const Buffer& datagram);
[[nodiscard]] bool has_user_acknack(const Buffer& datagram);
// An ACKNACK that asks for samples.
[[nodiscard]] bool has_user_request(const Buffer& datagram);
// Whether it holds an answer to who asked for the description of a type.
[[nodiscard]] bool has_type_reply(const Buffer& datagram);

}  // namespace durability::test
