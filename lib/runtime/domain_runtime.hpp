// One domain running: its store thread, its sockets, and the service with both participants, wired
// together. Loop thread, except where said otherwise.
//
// Store and sockets are there as long as this is. The service is replaced where the domain has to
// become other participants (domain_network.cpp).
#pragma once

#include "durability/config.hpp"
#include "durability/error.hpp"
#include "net/asio.hpp"
#include "runtime/discovery_groups.hpp"
#include "runtime/domain_sockets.hpp"
#include "runtime/domain_transports.hpp"
#include "runtime/key_files.hpp"
#include "runtime/local_socket_watch.hpp"
#include "runtime/loop_door.hpp"
#include "runtime/network_change.hpp"
#include "runtime/process_watch.hpp"
#include "runtime/store_requests.hpp"
#include "runtime/summary.hpp"
#include "runtime/thread_settings.hpp"
#include "runtime/transfers.hpp"
#include "service/core/event_log.hpp"
#include "service/domain_service.hpp"
#include "store/store_thread.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string_view>
#include <vector>

namespace durability::runtime {

class DomainRuntime {
  public:
    // Those that a report is about. Empty: all.
    using Topics = std::vector<std::string>;
    using Report = std::function<void(const service::DomainSnapshot&)>;

    // What the domains of a process share; all of it outlives them. The last two may be needed
    // longer, by a store thread that waits for its disk.
    struct Shared {
        boost::asio::io_context& context;
        net::ReceiveBuffers& buffers;
        service::EventLog& events;
        service::RateLimit& rate;
        // A domain cannot go on.
        std::function<void(const Error&)> on_failure;
        std::shared_ptr<LoopDoor> door;
        std::shared_ptr<const ThreadScheduler> threads;
        // How many TCP connections a domain may have; may raise the limit on file descriptors.
        std::function<std::size_t()> max_connections;
        bool is_offline{false};  // see Runtime::start()
    };
    // Opens the store, binds the sockets; nothing is sent or received before the loop runs.
    static Result<std::unique_ptr<DomainRuntime>> open(
        const Shared& shared,
        const Config& config,
        std::uint32_t domain,
        std::function<void()> on_turn,
        const std::function<void(std::string_view)>& progress);
    DomainRuntime(const DomainRuntime&) = delete;
    DomainRuntime& operator=(const DomainRuntime&) = delete;
    ~DomainRuntime();

    // Reads which interfaces there are, and goes on with these: under the same identity, or as
    // other participants.
    void look_at_network();
    // Before the network has settled: a node that uses a new address of this host at once must not
    // count as remote.
    void add_new_addresses();
    // Announces the participants as soon as the stored groups are open.
    void start();
    // True once the served groups are open and all stored groups are loaded, served or not.
    [[nodiscard]] bool serving() const { return !loading_ && service_->serving(); }
    // Why the stored topics cannot be read; the service is then never complete.
    [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }
    // See semantics.md, section 7a. `goodbye`: both participants say that they leave. Bounded.
    void stop(bool goodbye);
    // Thread-safe.
    void sweep();
    // Called when the store has answered; when it does not within a second, with the last known
    // figures.
    void status(const Topics& topics, std::function<void(DomainStatus)> done);
    // A few sums, for a line; not called while the store does not answer.
    void summary(std::function<void(Summary)> done);
    [[nodiscard]] std::uint64_t activity() const { return service_->activity(); }
    // See Runtime::disk_traffic().
    [[nodiscard]] std::uint64_t disk_traffic() const {
        return disk_meter_->transferred + disk_meter_->synced;
    }
    // Another configuration is in force; see DomainService::reload().
    [[nodiscard]] std::vector<TopicEffect> reload(const Config& config,
                                                  std::span<const TopicRule> changed);
    // See StoreThread.
    void ask_pulse();
    [[nodiscard]] bool has_pulse() const;
    [[nodiscard]] std::uint32_t domain() const { return domain_; }
    [[nodiscard]] Transfers& transfers() { return transfers_; }

    // --- for runtime/requests.hpp
    [[nodiscard]] StoreRequests& store_requests() { return requests_; }
    // Calls `change` with the service, and then sends the commands and messages that result.
    template <class Change>
    void change_service(const Change& change) {
        change(*service_);
        turn();
    }
    // Calls `report` when the store has given its figures, or after a second with earlier ones.
    void with_store_status(const Topics& topics, Report report);
    // The same after a probe, so that a report shows a crash before the lease does.
    void with_probed_status(const Topics& topics, Report report);

    // Topics served at run time (domain_topics.cpp): see DomainService.
    void describe_type(const std::string& topic, service::TypeGiven given);
    // Called when no group of the topic is being opened any more. Error: what kept one of them from
    // it, or unavailable when the domain stops before.
    void when_open(std::string topic, std::function<void(Status)> done);
    [[nodiscard]] const service::DomainService& service() const { return *service_; }
    [[nodiscard]] const DomainSockets& sockets() const { return sockets_; }

  private:
    DomainRuntime(Shared shared, std::uint32_t domain, std::function<void()> on_turn);
    // Binds the sockets, and stores the identity.
    Status connect(service::DomainOptions& options, store::Store& store);
    void listen();
    void receive(std::size_t participant, std::span<const net::Incoming> messages);
    void note_refused(std::size_t participant, std::span<const Locator> closed);
    void note_process_end(std::uint32_t id, ProcessEnd end, bool is_final);
    [[nodiscard]] bool is_to_be_heard(const net::Arrival& arrival) const;
    void accept(std::vector<store::Completion> completions);
    void note(const store::LoadProgress& load);
    void turn();
    void submit_commands();
    void submit_last_commands();
    void transmit();
    void send(service::Side side, std::span<const rtps::Transmit> transmits);
    void arm_timer();
    void report_network();
    void on_resolved(bool has_changed);
    // Tells both participants the addresses of this host.
    void set_networks();
    // Keeps both participants informed of the discovery ports that are open on this host.
    void watch_local_sockets();
    // --- identity (domain_network.cpp)
    // That of an earlier run where it is still good. Binds the sockets.
    Status choose_identity(service::DomainOptions& options);
    // Another one, and an event unless `reason` is empty.
    Status be_new(service::DomainOptions& options, service::Side side, const std::string& reason);
    // Whether the participant may return under `prefix`, as far as DDS Security goes.
    [[nodiscard]] bool resume_keys(service::DomainOptions& options,
                                   service::Side side,
                                   const GuidPrefix& prefix);
    void report_key_failure(const Status& status);
    // Where both can be reached.
    void place(service::DomainOptions& options) const;
    // What is to be on disk before peers hear of them.
    [[nodiscard]] std::vector<store::SaveRecord> identity_records(
        const service::DomainOptions& options) const;
    // --- replacing the participants (domain_succession.cpp)
    // Peers are to meet other participants from now on. The present ones end; when the store has
    // said what it holds, succeed() begins with the next.
    void replace_participants(std::string reason);
    void succeed(store::Inventory inventory);
    void answer_twin();
    void take_leave();
    void answer_open();

    Shared shared_;
    std::function<void()> on_turn_;
    boost::asio::steady_timer timer_;
    std::unique_ptr<store::StoreThread> store_;
    DomainSockets sockets_;
    std::optional<DomainTransports> transports_;  // set when the sockets are bound
    std::optional<DiscoveryGroups> groups_;       // likewise, with network.multicast
    std::optional<HostResolver> resolver_;
    std::optional<KeyFiles> keys_;  // set when the sockets are bound
    std::vector<std::string> wanted_interfaces_;
    std::vector<IpAddress> known_addresses_;  // announced under the present identity
    std::unique_ptr<service::DomainService> service_;
    // Why the participants are being replaced; nothing while they are not.
    std::optional<std::string> replacing_;
    MonoTime replaced_{MonoTime::min()};
    // Of the participants before these, to be sent when these have had time to ask writers for what
    // they hold for the old ones: once these are gone they drop it (fact sheet 12.3).
    service::PerSide<std::vector<rtps::Transmit>> farewell_;
    boost::asio::steady_timer farewell_timer_;
    LocalSocketWatch local_sockets_;
    ProcessWatch processes_{shared_.context,
                            std::bind_front(&DomainRuntime::note_process_end, this)};
    std::vector<net::Interface> host_interfaces_;  // also those that are not in use
    std::vector<rtps::Transmit> transmits_;
    store::StoreStatus last_status_;
    std::shared_ptr<store::DiskMeter> disk_meter_{std::make_shared<store::DiskMeter>()};
    StoreRequests requests_;
    Transfers transfers_{requests_, service_, [this] { turn(); }};
    struct WaitingForOpen {
        std::string topic;
        std::function<void(Status)> done;
    };
    std::vector<WaitingForOpen> waiting_for_open_;
    std::uint32_t domain_;
    std::function<void(std::string_view)> progress_;
    std::optional<Error> failure_;
    // Handlers posted by the store thread outlive this object by one turn; they look here first.
    std::shared_ptr<bool> alive_{std::make_shared<bool>(true)};
    MonoTime last_turn_{MonoTime::min()};
    bool loading_{false};  // until last_status_ lists every stored group
    bool listening_{false};
    bool stopped_{false};
};

}  // namespace durability::runtime
