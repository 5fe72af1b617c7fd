#include "runtime/runtime.hpp"

#include "base/clock.hpp"
#include "durability/version.hpp"
#include "net/address_watch.hpp"
#include "net/asio.hpp"
#include "runtime/cleanup_thread.hpp"
#include "runtime/descriptor_limit.hpp"
#include "runtime/domain_runtime.hpp"
#include "runtime/thread_settings.hpp"
#include "service/core/event_log.hpp"
#include "service/rules/contract_resolver.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <iterator>
#include <system_error>
#include <utility>

#include <unistd.h>

namespace durability::runtime {
namespace {

// Below this a burst of a Fast DDS writer is lost and has to be repaired (fact sheet 8).
constexpr std::size_t comfortable_receive_buffer = 1024UL * 1024UL;

}  // namespace

struct Runtime::Impl {
    Impl(Config configuration, RuntimeHooks given)
        : config(std::move(configuration)), hooks(std::move(given)) {
        events.on_trace = hooks.on_trace;
    }
    ~Impl() { door->close(); }

    void report(Event event) { events.report_always(std::move(event), system_now()); }
    void print_events() {
        while (auto event = events.next_event()) {
            if (hooks.on_event) hooks.on_event(*event);
        }
    }
    Result<std::unique_ptr<DomainRuntime>> open(std::uint32_t domain);
    void add_new_addresses();
    void look_at_network();
    void check_receive_buffer();
    void start_cleanup();
    void fit_open_files();
    void report_refusal(const ThreadScheduler::Refusal& refusal);
    void on_turn();
    [[nodiscard]] std::uint64_t activity() const;
    void arm_event_timer();
    void stop(bool goodbye);

    Config config;
    RuntimeHooks hooks;
    boost::asio::io_context context{1};
    // Between start and the first sockets there may be nothing pending but answers of the store
    // threads.
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> busy{
        context.get_executor()};
    net::ReceiveBuffers buffers;
    service::EventLog events;
    service::RateLimit rate{config.replay.max_rate};
    // These two belong to the threads of the stores, too, which a stuck disk may leave behind.
    std::shared_ptr<LoopDoor> door{std::make_shared<LoopDoor>(context)};
    std::shared_ptr<const ThreadScheduler> threads{std::make_shared<ThreadScheduler>(
        config.threads, [this, door = door](const ThreadScheduler::Refusal& refusal) {
            door->post([this, refusal] { report_refusal(refusal); });
        })};
    boost::asio::steady_timer event_timer{context};
    std::unique_ptr<net::AddressWatch> watch;
    std::vector<std::unique_ptr<DomainRuntime>> domains;
    std::unique_ptr<CleanupThread> cleanup;
    Now started{};
    std::uint64_t last_activity{0};
    Duration recovery{};
    bool is_offline{false};
    bool ready{false};
    bool stopped{false};
};

Runtime::Runtime(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Runtime::~Runtime() {
    if (impl_) impl_->stop(impl_->config.shutdown == ShutdownMode::goodbye);
}

Result<std::unique_ptr<Runtime>> Runtime::start(Config config,
                                                RuntimeHooks hooks,
                                                bool is_offline) {
    if (auto possible = check_thread_settings(config.threads); !possible)
        return tl::unexpected(possible.error());
    if (!costly_invariants) end_at_broken_invariant(false);
    auto impl = std::make_unique<Impl>(std::move(config), std::move(hooks));
    Impl& self = *impl;
    self.started = system_now();
    self.fit_open_files();
    self.is_offline = is_offline;
    if (!is_offline) {
        // From before the addresses are read, so that no change is missed.
        auto watch = net::AddressWatch::open(
            self.context,
            [&self] { self.add_new_addresses(); },
            [&self] { self.look_at_network(); },
            self.config.network.ipv6);
        if (!watch) return tl::unexpected(watch.error());
        self.watch = std::move(*watch);
    }
    for (const std::uint32_t domain : self.config.domains) {
        auto opened = self.open(domain);
        if (!opened) return tl::unexpected(opened.error());
        self.domains.push_back(std::move(*opened));
    }
    if (!is_offline) self.check_receive_buffer();
    // The first turns run here, so that everything is announced when this returns.
    for (const auto& domain : self.domains)
        domain->start();
    while (!self.ready) {
        self.context.run_one();
        for (const auto& domain : self.domains) {
            if (domain->failure()) return tl::unexpected(*domain->failure());
        }
    }
    self.recovery = system_now().mono - self.started.mono;
    if (!is_offline) self.start_cleanup();
    // Last, so that recovery does not run with the priority of the protocol.
    self.threads->apply(ThreadRole::loop);
    return std::unique_ptr<Runtime>(new Runtime(std::move(impl)));
}

Result<std::unique_ptr<DomainRuntime>> Runtime::Impl::open(std::uint32_t domain) {
    const auto progress = [this](std::string_view text) {
        if (hooks.on_status) hooks.on_status(text);
        if (!ready && hooks.extend_startup) hooks.extend_startup();
    };
    const auto on_failure = [this](const Error& error) {
        // While it starts, start() asks.
        if (ready && hooks.on_failure) hooks.on_failure(error);
    };
    const auto max_connections = [this] {
        return affordable_connections(
            service::side_count * config.limits.remote_participants,
            config.limits.open_files + (config.network.ipv6 ? descriptors_of_ipv6 : 0),
            config.domains.size());
    };
    auto opened = DomainRuntime::open(
        {context, buffers, events, rate, on_failure, door, threads, max_connections, is_offline},
        config,
        domain,
        [this] { on_turn(); },
        progress);
    print_events();
    return opened;
}

void Runtime::Impl::check_receive_buffer() {
    const std::size_t granted =
        domains.front()->sockets().sides[service::Side::ingest].user->receive_buffer();
    if (granted < comfortable_receive_buffer) {
        report(service::make_event(EventKind::ReceiveBufferSmall,
                                   {{"granted_bytes", std::to_string(granted)},
                                    {"wanted_bytes", std::to_string(comfortable_receive_buffer)},
                                    {"cure", "raise net.core.rmem_max"}}));
    }
}

void Runtime::Impl::start_cleanup() {
    cleanup = std::make_unique<CleanupThread>(
        [this] {
            for (const auto& domain : domains)
                domain->sweep();
        },
        [this] { threads->apply(ThreadRole::cleanup); });
}

void Runtime::Impl::report_refusal(const ThreadScheduler::Refusal& refusal) {
    report(service::make_event(
        EventKind::ThreadSettingRefused,
        {{"thread", std::string(name(refusal.thread))},
         {"wanted", refusal.wanted},
         {"reason", std::system_category().message(refusal.reason)},
         {"cure", "LimitRTPRIO and the sandbox in the unit: see the example realtime.conf"}}));
    print_events();
}

void Runtime::Impl::add_new_addresses() {
    if (stopped || !ready) return;
    for (const auto& domain : domains)
        domain->add_new_addresses();
}

void Runtime::Impl::look_at_network() {
    // Until then the addresses of the start are good enough; afterwards this is called again.
    if (stopped || !ready) return watch->look_again();
    for (const auto& domain : domains)
        domain->look_at_network();
    print_events();
}

// However many writers there are, the logs leave enough descriptors to everything else.
void Runtime::Impl::fit_open_files() {
    const std::size_t count = config.domains.size();
    const std::uint64_t wanted = config.limits.open_files;
    const std::uint64_t for_ipv6 = config.network.ipv6 ? count * descriptors_of_ipv6 : 0;
    const std::uint64_t limit =
        raise_descriptor_limit(descriptors_wanted(wanted, count) + for_ipv6);
    const std::uint64_t fitting =
        affordable_open_files(wanted, count, limit - std::min(limit, for_ipv6));
    if (fitting == wanted) return;
    config.limits.open_files = fitting;
    report(service::make_event(
        EventKind::ResourceLimit,
        {{"limit", "file descriptors of the process"},
         {"value", std::to_string(limit)},
         {"effect",
          fmt::format("{} log files of a domain are held open instead of {}", fitting, wanted)}}));
}

void Runtime::Impl::on_turn() {
    if (!ready && !domains.empty()) {
        ready = true;
        for (const auto& domain : domains)
            ready = ready && domain->serving();
    }
    for (const BrokenInvariant& broken : take_broken_invariants())
        service::report(events, broken, system_now());
    print_events();
    arm_event_timer();
    if (!ready || !hooks.on_activity) return;
    if (std::exchange(last_activity, activity()) != last_activity) hooks.on_activity();
}

std::uint64_t Runtime::Impl::activity() const {
    std::uint64_t sum = 0;
    for (const auto& domain : domains)
        sum += domain->activity();
    return sum;
}

void Runtime::Impl::arm_event_timer() {
    const MonoTime due = events.next_deadline();
    if (due == MonoTime::max()) return;
    event_timer.expires_at(std::chrono::steady_clock::time_point(
        std::chrono::duration_cast<std::chrono::steady_clock::duration>(due.time_since_epoch())));
    event_timer.async_wait([this](const boost::system::error_code& error) {
        if (error) return;
        events.tick(system_now());
        print_events();
        arm_event_timer();
    });
}

void Runtime::Impl::stop(bool goodbye) {
    if (std::exchange(stopped, true)) return;
    cleanup.reset();
    if (watch) watch->close();
    for (const auto& domain : domains) {
        domain->stop(goodbye);
    }
    event_timer.cancel();
    print_events();
    context.stop();
}

boost::asio::io_context& Runtime::context() {
    return impl_->context;
}

Result<std::vector<DomainRuntime*>> Runtime::chosen(std::optional<std::uint32_t> domain) {
    std::vector<DomainRuntime*> result;
    for (const auto& one : impl_->domains) {
        if (!domain || one->domain() == *domain) result.push_back(one.get());
    }
    if (!result.empty()) return result;
    return fail(
        Errc::not_found,
        fmt::format(
            "domain {}: this daemon serves domain {}", *domain, fmt::join(config().domains, ", ")));
}

void Runtime::status(const std::vector<std::string>& topics,
                     std::function<void(ServiceStatus)> done) {
    ServiceStatus status;
    status.version = version();
    status.pid = ::getpid();
    status.uptime = system_now().mono - impl_->started.mono;
    status.store_directory = impl_->config.store.directory;
    status.runtime_directory = impl_->config.store.runtime_directory;
    status.sync = impl_->config.store.sync.policy;
    status.sync_interval = impl_->config.store.sync.interval;
    status.network_lease = impl_->config.network_lease;
    status.started = impl_->started.wall.time_since_epoch();
    status.recovery = impl_->recovery;
    status.config_in_force = !impl_->events.config_rejected();
    for (std::size_t i = 0; i < event_kind_count; ++i) {
        status.events.push_back(
            {std::string(name(static_cast<EventKind>(i))), impl_->events.counts()[i]});
    }
    gather<DomainStatus>(
        impl_->domains,
        [&topics](DomainRuntime& domain, auto answer) { domain.status(topics, std::move(answer)); },
        [status = std::move(status),
         done = std::move(done)](std::vector<DomainStatus> all) mutable {
            status.domains = std::move(all);
            done(std::move(status));
        });
}

Result<Transfers*> Runtime::transfers(std::optional<std::uint32_t> domain) {
    const auto domains = chosen(domain);
    if (!domains) return tl::unexpected(domains.error());
    return &domains->front()->transfers();
}

const Config& Runtime::config() const {
    return impl_->config;
}

std::vector<RuleForTopic> Runtime::rules(const std::string& topic) const {
    return config::rules_for(impl_->config, topic);
}

std::vector<TopicEffect> Runtime::reload(Config config, std::span<const TopicRule> changed) {
    // As many as the process may have.
    config.limits.open_files = impl_->config.limits.open_files;
    if (impl_->rate.rate() != config.replay.max_rate) impl_->rate.set_rate(config.replay.max_rate);
    impl_->config = std::move(config);
    std::vector<TopicEffect> effects;
    for (const auto& domain : impl_->domains) {
        auto more = domain->reload(impl_->config, changed);
        std::move(more.begin(), more.end(), std::back_inserter(effects));
    }
    return effects;
}

void Runtime::ask_pulses() {
    for (const auto& domain : impl_->domains) {
        if (domain->has_pulse()) domain->ask_pulse();
    }
    if (impl_->cleanup && impl_->cleanup->has_pulse()) impl_->cleanup->ask_pulse();
}

std::vector<std::string> Runtime::silent_threads() const {
    std::vector<std::string> names;
    for (const auto& domain : impl_->domains) {
        if (!domain->has_pulse())
            names.push_back(fmt::format("durab-store of domain {}", domain->domain()));
    }
    if (impl_->cleanup && !impl_->cleanup->has_pulse()) names.emplace_back("durab-cleanup");
    return names;
}

std::uint64_t Runtime::activity() const {
    return impl_->activity();
}

std::uint64_t Runtime::disk_traffic() const {
    std::uint64_t sum = 0;
    for (const auto& domain : impl_->domains)
        sum += domain->disk_traffic();
    return sum;
}

void Runtime::describe_type(const std::string& topic, const service::TypeGiven& given) {
    for (const auto& domain : impl_->domains)
        domain->describe_type(topic, given);
}

void Runtime::when_open(const std::string& topic, std::function<void(Status)> done) {
    gather<Status>(
        impl_->domains,
        [&](DomainRuntime& domain, auto answer) { domain.when_open(topic, std::move(answer)); },
        [done = std::move(done)](const std::vector<Status>& all) {
            Status outcome;
            for (const Status& one : all) {
                if (!one) outcome = one;
            }
            done(outcome);
        });
}

std::vector<const service::DomainService*> Runtime::services() const {
    std::vector<const service::DomainService*> result;
    for (const auto& domain : impl_->domains)
        result.push_back(&domain->service());
    return result;
}

std::vector<Event> Runtime::events() const {
    return impl_->events.latest();
}

void Runtime::report(Event event, std::string_view subject) {
    if (subject.empty()) {
        impl_->report(std::move(event));
    } else {
        impl_->events.report(std::move(event), subject, system_now());
    }
    impl_->print_events();
    impl_->arm_event_timer();
}

void Runtime::stop() {
    impl_->stop(impl_->config.shutdown == ShutdownMode::goodbye);
}

void Runtime::stop_goodbye() {
    impl_->stop(true);
}

}  // namespace durability::runtime
