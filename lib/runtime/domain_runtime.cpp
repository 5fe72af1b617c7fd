#include "runtime/domain_runtime.hpp"

#include "types/value_digest.hpp"

#include "base/clock.hpp"
#include "base/host_name.hpp"
#include "model/member_names.hpp"
#include "runtime/boot_marker.hpp"
#include "runtime/host_facts.hpp"
#include "runtime/keystore.hpp"
#include "runtime/process_group.hpp"
#include "service/rules/key_finders.hpp"
#include "store/fs/posix_file_system.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <utility>

#include <unistd.h>

namespace durability::runtime {
namespace {

std::span<const service::Side> sides_of(std::size_t participant) {
    static constexpr std::array both{service::Side::ingest, service::Side::replay};
    if (participant == net::all_participants) return both;
    return std::span<const service::Side>(both).subspan(participant, 1);
}

std::chrono::steady_clock::time_point to_steady(MonoTime time) {
    return std::chrono::steady_clock::time_point(
        std::chrono::duration_cast<std::chrono::steady_clock::duration>(time.time_since_epoch()));
}

}  // namespace

DomainRuntime::DomainRuntime(Shared shared, std::uint32_t domain, std::function<void()> on_turn)
    : shared_(std::move(shared)),
      on_turn_(std::move(on_turn)),
      timer_(shared_.context),
      farewell_timer_(shared_.context),
      local_sockets_(shared_.context),
      requests_([this](store::Command& command) {
          return !stopped_ && store_ && store_->submit(command);
      }),
      domain_(domain) {}

DomainRuntime::~DomainRuntime() {
    stop(false);
    *alive_ = false;
}

Result<std::unique_ptr<DomainRuntime>> DomainRuntime::open(
    const Shared& shared,
    const Config& config,
    std::uint32_t domain,
    std::function<void()> on_turn,
    const std::function<void(std::string_view)>& progress) {
    std::unique_ptr<DomainRuntime> runtime(new DomainRuntime(shared, domain, std::move(on_turn)));
    runtime->progress_ = progress;
    const Now now = system_now();
    auto credentials = load_credentials(config, domain);
    if (!credentials) return tl::unexpected(credentials.error());

    store::StoreOptions store_options;
    store_options.disk_directory = fmt::format("{}/{}", config.store.directory, domain);
    store_options.memory_directory = fmt::format("{}/{}", config.store.runtime_directory, domain);
    store_options.media = {is_in_memory(store_options.disk_directory),
                           !is_in_memory(store_options.memory_directory)};
    store_options.sync = config.store.sync.policy;
    store_options.limits = config.limits;
    store_options.load_later = true;
    store_options.index_floor = store::usual_index_floor;
    store_options.key_finders = service::key_finders(config);
    store_options.has_members = !membership_of(config, host_name()).others.empty();
    store_options.versions = default_versions;
    store_options.value_digest = types::value_digest;
    if (auto retired = retire_if_of_earlier_boot(store_options.memory_directory); !retired)
        return tl::unexpected(retired.error());
    // It lies in memory, and outlives the daemon.
    const bool is_first_of_boot = ::access(store_options.memory_directory.c_str(), F_OK) != 0;
    const auto files = std::make_shared<store::PosixFileSystem>(store_options.disk_directory,
                                                                runtime->disk_meter_);
    std::vector<store::Completion> recovered;
    auto store = store::Store::open(*files, store_options, now.wall, recovered, progress);
    for (store::Completion& completion : recovered) {
        if (auto* event = std::get_if<store::StoreEvent>(&completion)) {
            shared.events.report_always(std::move(event->event), now);
        }
    }
    if (!store) {
        Error error = std::move(store.error());
        // A path that leads nowhere: to whoever started us, trouble of the store like any other.
        if (error.code == Errc::not_found) error.code = Errc::io;
        return tl::unexpected(std::move(error));
    }
    if (auto marked = mark_with_boot(store_options.memory_directory); !marked)
        return tl::unexpected(marked.error());

    service::DomainOptions options;
    options.domain = domain;
    options.config = config;
    options.credentials = *std::move(credentials);
    options.host_name = host_name();
    options.is_first_of_boot = is_first_of_boot;
    options.find_process = find_process;
    options.watch_process = [self = runtime.get()](std::uint32_t id) {
        // A watch takes a file descriptor, as a connection does.
        return self->processes_.watch(id, self->shared_.max_connections() / 2);
    };
    options.control_group_of = find_control_group;
    store::Inventory inventory = (*store)->inventory();
    runtime->loading_ = !inventory.groups.empty();
    options.take(std::move(inventory));
    if (shared.is_offline) {
        // The participants are never announced, so any two prefixes do.
        options.sides[service::Side::replay].identity.prefix.octets[0] = 1;
    } else if (auto connected = runtime->connect(options, **store); !connected) {
        return tl::unexpected(connected.error());
    }
    runtime->service_ =
        std::make_unique<service::DomainService>(std::move(options), shared.events, shared.rate);

    store::StoreThreadOptions thread_options;
    thread_options.sync = config.store.sync.policy;
    thread_options.sync_interval = config.store.sync.interval;
    thread_options.queue_bytes = config.limits.uncommitted_bytes;
    thread_options.on_start = [threads = shared.threads](store::StoreThreadRole role) {
        threads->apply(role == store::StoreThreadRole::store ? ThreadRole::store
                                                             : ThreadRole::sync);
    };
    thread_options.files = files;
    thread_options.meter = runtime->disk_meter_;
    // On a thread of the store, which may outlive the runtime and the loop.
    const auto deliver = [self = runtime.get(), alive = runtime->alive_, door = shared.door](
                             std::vector<store::Completion> completions) {
        door->post([self, alive, batch = std::move(completions)]() mutable {
            if (*alive) self->accept(std::move(batch));
        });
    };
    runtime->store_ = store::StoreThread::start(std::move(*store), thread_options, deliver);
    return runtime;
}

Status DomainRuntime::connect(service::DomainOptions& options, store::Store& store) {
    const Config& config = options.config;
    keys_.emplace(config.store.runtime_directory, domain_);
    if (auto chosen = choose_identity(options); !chosen) return tl::unexpected(chosen.error());
    transports_.emplace(shared_.context, shared_.buffers, sockets_, shared_.max_connections);
    if (sockets_.multicast) {
        const auto announce = [this](const std::set<int>& links) {
            if (service_ && service_->announced()) transports_->repeat_announcements(links);
        };
        groups_.emplace(shared_.context, sockets_, !wanted_interfaces_.empty(), announce);
    }
    auto announce_to = announce_locators(config.network, domain_, sockets_.port_base);
    if (!announce_to) return tl::unexpected(announce_to.error());
    options.announce_to = std::move(*announce_to);
    options.server_addresses = server_locators(config.network, {});
    resolver_.emplace(
        shared_.context, shared_.door, shared_.events, config.network, [this](bool has_changed) {
            on_resolved(has_changed);
        });

    // The identity is on disk before anybody hears of it.
    std::vector<store::Completion> saved;
    for (store::SaveRecord& record : identity_records(options))
        store.execute(std::move(record), saved);
    return {};
}

void DomainRuntime::start() {
    if (shared_.is_offline) {
        service_->start_offline(system_now());
        return turn();
    }
    set_networks();
    resolver_->refresh();
    service_->start(system_now());
    turn();
}

void DomainRuntime::listen() {
    listening_ = true;
    watch_local_sockets();
    transports_->listen({[this](std::size_t participant, std::span<const net::Incoming> messages) {
                             receive(participant, messages);
                         },
                         [this](std::size_t participant, std::span<const Locator> closed) {
                             note_refused(participant, closed);
                         },
                         [this] { turn(); }});
}

void DomainRuntime::receive(std::size_t participant, std::span<const net::Incoming> messages) {
    // While participants are replaced nobody is there to be spoken to.
    if (!service_->announced()) return;
    const Now now = system_now();
    const auto sides = sides_of(participant);
    for (const auto& [message, arrival] : messages) {
        if (!is_to_be_heard(arrival)) continue;
        for (const service::Side side : sides)
            service_->receive(side, message, arrival.from, now, arrival.at);
    }
}

void DomainRuntime::note_refused(std::size_t participant, std::span<const Locator> closed) {
    // A process that exited cleanly said goodbye before its port closed, perhaps to another socket.
    transports_->poll();
    for (const Locator& port : closed) {
        for (const service::Side side : sides_of(participant))
            service_->unreachable(side, port, system_now());
    }
}

void DomainRuntime::note_process_end(std::uint32_t id, ProcessEnd end, bool is_final) {
    if (stopped_) return;
    service_->on_process_ended(id, end, is_final, system_now());
    turn();
}

// The sockets are bound to every address. Programs of this machine are heard at each: the kernel
// names the interface that has it, not loopback.
bool DomainRuntime::is_to_be_heard(const net::Arrival& arrival) const {
    if (arrival.group.is_multicast() && !is_discovery_group(arrival.group)) return false;
    // The daemon opens TCP connections only to participants that it has heard of.
    if (wanted_interfaces_.empty() || arrival.from.is_tcp_v4()) return true;
    const std::vector<net::Interface>& used = sockets_.interfaces;
    const std::vector<IpAddress>& own = service_->own_addresses();
    const IpAddress from = arrival.from.ip();
    return from.matches_any(own) || std::ranges::any_of(used, [&](const net::Interface& one) {
               return one.index == arrival.interface && one.address.family() == from.family();
           });
}

void DomainRuntime::accept(std::vector<store::Completion> completions) {
    const Now now = system_now();
    for (store::Completion& completion : completions) {
        if (const auto* load = std::get_if<store::LoadProgress>(&completion)) {
            note(*load);
        } else if (const auto* lost = std::get_if<store::StoreLost>(&completion)) {
            failure_ = lost->error;
            if (!stopped_) shared_.on_failure(lost->error);
        } else if (auto* inventory = std::get_if<store::Inventory>(&completion)) {
            if (!stopped_) succeed(std::move(*inventory));
        } else if (!requests_.complete(completion)) {
            service_->complete(std::move(completion), now);
        }
    }
    turn();
}

void DomainRuntime::note(const store::LoadProgress& load) {
    if (!load.status) {
        failure_ = load.status.error();
        return;
    }
    progress_(fmt::format("domain {}: {} of {} topics read", domain_, load.loaded, load.groups));
    if (load.loaded < load.groups) return;
    // Requests fall back on last_status_ when the disk is slow, so it must be filled before Ready.
    requests_.status({}, [this](Result<store::StoreStatus> status) {
        if (status) last_status_ = *std::move(status);
        loading_ = false;
    });
}

// After any input: lets the service act, then hands over what it has to say.
void DomainRuntime::turn() {
    if (stopped_) return;
    // A process that was stopped has heard nobody. What came meanwhile is read before anybody is
    // taken for lost.
    constexpr Duration stopped = std::chrono::seconds{1};
    Now now = system_now();
    if (listening_ && now.mono >= after(std::exchange(last_turn_, now.mono), stopped)) {
        transports_->poll();
        now = system_now();
    }
    if (groups_) {
        groups_->on_participants(
            service_->participant_of(service::Side::ingest).spdp().participants().size());
    }
    service_->turn(now);
    submit_commands();
    transfers_.resume_gets(now.mono);
    transmit();
    if (service_->announced() && !listening_) listen();
    answer_twin();
    arm_timer();
    answer_open();
    on_turn_();
}

void DomainRuntime::submit_commands() {
    while (store::Command* command = service_->front_command()) {
        if (!store_->submit(*command)) {
            service_->set_store_blocked(true);
            return;
        }
        service_->pop_command();
    }
    service_->set_store_blocked(false);
}

// However full the store's queue is: nobody comes back with them.
void DomainRuntime::submit_last_commands() {
    while (store::Command* command = service_->front_command()) {
        std::ignore = store_->submit_last(*command);
        service_->pop_command();
    }
}

void DomainRuntime::transmit() {
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        // A key is stored before it is used or acknowledged, because it never comes again.
        const security::KeyRecords records = service_->participant_of(side).take_key_records();
        if (!records.empty()) report_key_failure(keys_->save(side, records));
        bool more = true;
        while (more) {
            transmits_.clear();
            while (transmits_.size() < 64) {
                auto transmit = service_->next_transmit(side);
                more = transmit.has_value();
                if (!more) break;
                transmits_.push_back(std::move(*transmit));
            }
            send(side, transmits_);
        }
    }
}

void DomainRuntime::send(service::Side side, std::span<const rtps::Transmit> transmits) {
    if (transmits.empty()) return;
    const net::SendResult result = transports_->send(side, transmits);
    if (result.dropped == 0) return;
    const std::string domain = std::to_string(domain_);
    shared_.events.report(
        service::make_event(
            EventKind::DatagramsDropped,
            {{"domain", domain},
             {"datagrams", std::to_string(result.dropped)},
             {"destination", to_string(result.dropped_to)},
             {"cure",
              result.dropped_to.is_tcp_v4()
                  ? "check that the process reads, and the daemon's limit on open files"
                  : "check the link to that host, or raise net.core.wmem_max"}}),
        domain,
        system_now());
}

void DomainRuntime::arm_timer() {
    const MonoTime due = std::min(service_->next_deadline(), transfers_.next_deadline());
    if (due == MonoTime::max()) {
        timer_.cancel();
        return;
    }
    timer_.expires_at(to_steady(due));
    timer_.async_wait([this, alive = alive_](const boost::system::error_code& error) {
        if (!error && *alive) turn();
    });
}

void DomainRuntime::sweep() {
    // The time that the machine sleeps counts, too.
    timespec since_boot{};
    ::clock_gettime(CLOCK_BOOTTIME, &since_boot);
    const MonoTime mono{std::chrono::seconds{since_boot.tv_sec} +
                        std::chrono::nanoseconds{since_boot.tv_nsec}};
    store::Command command =
        store::Sweep{system_now().wall, mono, clock_state() == ClockState::synchronized};
    // Refused only after stop(): then there is nothing left to sweep.
    std::ignore = store_->submit(command);
}

void DomainRuntime::stop(bool goodbye) {
    if (stopped_ || !store_) return;
    const bool announced = service_->announced();
    if (announced) {
        // On this host a closed port is reported as soon as the probe is sent.
        service_->probe_covered(system_now());
        transmit();
        transports_->poll_errors(service::Side::ingest);
        sweep();  // the store notes for how long it has run
    }
    service_->stop(system_now());
    submit_last_commands();
    if (announced) {
        if (goodbye) {
            service_->goodbye();
            // Peers that hear the goodbye drop the keys, and those that miss it do not.
            for (const service::Side side : {service::Side::ingest, service::Side::replay})
                keys_->remove(side);
        }
        transmit();
    }
    take_leave();
    stopped_ = true;
    answer_open();
    timer_.cancel();
    local_sockets_.stop();
    processes_.stop();
    groups_.reset();
    if (transports_) transports_->close();
    resolver_.reset();
    // False: the disk did not answer in time, and the store ends when it does. What was
    // acknowledged is safe all the same.
    std::ignore = store_->stop();
}

}  // namespace durability::runtime
