// The daemon without its shell: a DomainService and a synchronous Store, driven by hand. The store
// takes simulated time for commands and for the disk; the files survive the daemon.
#pragma once

#include "sim/application.hpp"
#include "sim/run_digest.hpp"

#include "base/time.hpp"
#include "durability/config.hpp"
#include "service/domain_service.hpp"
#include "store/store.hpp"
#include "support/faulty_file_system.hpp"

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace durability::test {

struct DaemonAddresses {
    service::PerSide<GuidPrefix> prefixes;
    service::PerSide<Locator> locators;
    Locator group;
    bool are_new{false};       // other ones than in the run before
    bool has_loopback{false};  // the ports of `locators` are announced on 127.0.0.1 too
    std::string host_name{"simulated"};
    CredentialsPtr credentials{};  // null: without DDS Security
    // What the runtime directory holds; nothing: the participant must be a new one.
    service::PerSide<std::optional<security::StoredKeys>> keys{};
    bool has_bridge{false};  // for containers; the ports are announced there too
    // See service::DomainOptions.
    std::function<service::LocalProcess(const discovery::ParticipantData&)> find_process{};
    std::function<bool(std::uint32_t)> watch_process{};
};

class SimDaemon {
  public:
    SimDaemon(FaultyFileSystem& files,
              Config config,
              DaemonAddresses addresses,
              Now now,
              Duration sweep_interval);

    // How long a command waits for the store's thread, and how long a sync of the disk takes.
    Duration store_delay{std::chrono::microseconds{200}};
    Duration sync_delay{std::chrono::milliseconds{2}};
    // How long reading one log takes at the start.
    Duration load_delay{0};
    // How often the store tries again what failed.
    Duration retry_interval{std::chrono::seconds{1}};
    // While set, syncs do not come to an end.
    bool disk_hangs{false};
    // These see, and may change, what the store is about to execute and what it answers.
    std::function<void(store::Command&)> on_command;
    std::function<void(store::Completion&)> on_completion;

    void receive(
        service::Side side, ByteView datagram, const Locator& from, Now now, std::uint32_t at = 0) {
        service_->receive(side, datagram, from, now, at);
    }
    void unreachable(service::Side side, const Locator& locator, Now now) {
        service_->unreachable(side, locator, now);
    }
    void on_process_ended(std::uint32_t id, ProcessEnd end, Now now) {
        service_->on_process_ended(id, end, true, now);
    }
    void start_sync(Now now) { service_->start_sync(now); }
    // As `durabilityctl purge` and `dismiss` do. The purge is over when the store is no longer
    // busy.
    void purge(const std::string& topic, Now now);
    void dismiss(const std::string& topic, Now now) { std::ignore = service_->dismiss(topic, now); }
    void turn(Now now);
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit(service::Side side);

    // The configuration is another one from now on.
    std::vector<TopicEffect> reload(const Config& config, Now now);

    // Peers meet other participants from now on, as runtime/domain_succession.cpp does it. The
    // daemon does so by itself when it hears of a twin.
    void replace_participants(Now now);
    [[nodiscard]] const DaemonAddresses& addresses() const { return addresses_; }

    // An orderly end, as SIGTERM makes it: everything that was said is written, nobody is told.
    void stop(Now now, bool goodbye);

    [[nodiscard]] const service::DomainService& service() const { return *service_; }
    [[nodiscard]] DomainStatus status() const {
        return service::domain_status({service_->view(), store_->status(), now_});
    }
    [[nodiscard]] TopicExplanation explain(const std::string& topic) const {
        return service::explain_topic({service_->view(), store_->status(), now_}, topic);
    }
    [[nodiscard]] std::size_t events_of(EventKind kind) const;
    // As the metric events_total has it: with the suppressed ones.
    [[nodiscard]] std::uint64_t total_of(EventKind kind) const {
        return events_.counts().at(static_cast<std::size_t>(kind));
    }
    [[nodiscard]] std::vector<Event> events() const { return events_.latest(); }
    // What the next run would find.
    [[nodiscard]] store::Inventory inventory() const { return store_->inventory(); }
    // The retained samples of each group.
    [[nodiscard]] std::vector<std::vector<store::ListedSample>> retained();
    // Commands that the store has not carried out, and syncs under way.
    [[nodiscard]] bool store_busy() const {
        return !waiting_.empty() || syncing_.has_value() || purging_.has_value();
    }

  private:
    struct Waiting {
        MonoTime due;
        store::Command command;
    };
    struct Syncing {
        MonoTime due;
        store::SyncJob job;
    };
    struct Purging {
        service::Order order;
        MonoTime given;
        std::size_t answers{0};  // that are missing
    };
    void on_purged(const store::SamplesPurged& purged, Now now);
    void take_commands(Now now);
    void run_store(Now now);
    void begin_sync(Now now, std::vector<store::Completion>& out);
    void begin_service(service::DomainOptions options, store::Inventory inventory, Now now);
    [[nodiscard]] security::StoredKeys keys_of(service::Side side);
    void take_leave();

    std::unique_ptr<RunDigest> digest_;  // may be null
    service::EventLog events_;
    service::RateLimit rate_;
    std::unique_ptr<store::Store> store_;
    std::unique_ptr<service::DomainService> service_;
    std::deque<Waiting> waiting_;
    std::optional<Syncing> syncing_;
    std::optional<Purging> purging_;
    MonoTime load_due_{MonoTime::min()};
    DaemonAddresses addresses_;
    bool replacing_{false};
    using Transmits = service::PerSide<std::deque<rtps::Transmit>>;
    Transmits farewell_;  // of the participants before these
    MonoTime farewell_due_{MonoTime::max()};
    Transmits leaving_;  // due
    Duration sweep_interval_;
    MonoTime sweep_due_;
    MonoTime retry_due_{MonoTime::min()};
    Now now_;  // of the last turn
};

}  // namespace durability::test
