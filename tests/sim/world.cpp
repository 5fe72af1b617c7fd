#include "sim/world.hpp"

#include "discovery/named_address.hpp"
#include "wire/message_reader.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <csignal>

namespace durability::test {
namespace {

constexpr int max_turns_at_one_instant = 2'000;

GuidPrefix prefix_of(std::size_t index, VendorId vendor) {
    GuidPrefix prefix;
    prefix.octets[0] = static_cast<std::uint8_t>(vendor.value >> 8U);
    prefix.octets[1] = static_cast<std::uint8_t>(vendor.value & 0xffU);
    prefix.octets[10] = static_cast<std::uint8_t>(index >> 8U);
    prefix.octets[11] = static_cast<std::uint8_t>(index & 0xffU);
    return prefix;
}

// Both vendors begin a prefix with octets that differ between hosts and between processes.
GuidPrefix prefix_on_host(std::size_t index, VendorId vendor, std::size_t host) {
    GuidPrefix prefix = prefix_of(index, vendor);
    prefix.octets[2] = static_cast<std::uint8_t>(host + 1);
    prefix.octets[4] = prefix.octets[11];
    prefix.octets[5] = prefix.octets[10];
    return prefix;
}

// A process without multicast announces itself to the participant ports of 127.0.0.1.
bool uses_multicast(VendorId vendor, Confinement confinement) {
    return confinement == Confinement::none ||
           (confinement == Confinement::localhost_only && vendor == vendor::eprosima);
}

template <class Kind, class Predicate = decltype([](const Kind&) { return true; })>
bool has_user(const Buffer& datagram, Predicate is_meant = {}) {
    wire::MessageReader message(datagram);
    while (const auto next = message.next()) {
        if (!*next) return false;
        const auto* wanted = std::get_if<Kind>(&**next);
        if (wanted != nullptr && !wanted->writer.is_builtin() && is_meant(*wanted)) return true;
    }
    return false;
}

}  // namespace

bool has_user_data(const Buffer& datagram) {
    return has_user<wire::Data>(datagram);
}
bool has_user_heartbeat(const Buffer& datagram) {
    return has_user<wire::Heartbeat>(datagram);
}
bool has_user_acknack(const Buffer& datagram) {
    return has_user<wire::AckNack>(datagram);
}
bool has_user_request(const Buffer& datagram) {
    return has_user<wire::AckNack>(
        datagram, [](const wire::AckNack& answer) { return !answer.state.empty(); });
}

bool has_type_reply(const Buffer& datagram) {
    wire::MessageReader message(datagram);
    while (const auto next = message.next()) {
        if (!*next) return false;
        const auto* data = std::get_if<wire::Data>(&**next);
        if (data != nullptr && data->writer == entity::type_reply_writer) return true;
    }
    return false;
}

World::World(std::uint64_t seed, LinkConditions conditions)
    : network(seed, conditions), group_(Locator::udp_v4(0xefff0001U, 7400)) {
    now_.mono = MonoTime{1h};
    now_.wall = WallTime{std::chrono::seconds{1'790'000'000}};
    add_host();
    config.default_contract.history = ContractHistory::keep_all;
    TopicRule rule;
    rule.serve = ServeKind::transient_local;
    config.topics = {rule};
}

void World::add_host() {
    give_addresses(*hosts_.emplace_back(std::make_unique<Host>()));
}

void World::use_hosts(std::size_t count) {
    while (hosts_.size() < count)
        add_host();
    for (std::size_t which = 0; which < count; ++which) {
        Host& host = *hosts_[which];
        host.address = 0x0a010001U + static_cast<std::uint32_t>(which);
        host.addresses.has_loopback = true;
        host.addresses.host_name = "host" + std::to_string(which);
        host.addresses.find_process = [this](const discovery::ParticipantData& participant) {
            return local_processes_[participant.guid.prefix];
        };
        host.addresses.watch_process = [this](std::uint32_t id) {
            return kernel != Kernel::tells_nothing &&
                   std::ranges::any_of(processes_, [&](const auto& process) {
                       return process->alive &&
                              local_processes_[process->application->prefix()].id == id;
                   });
        };
        give_addresses(host);
    }
}

void World::move_daemon(std::size_t which) {
    give_addresses(*hosts_[which]);
    hosts_[which]->addresses.are_new = true;
}

void World::give_addresses(Host& host) {
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        const std::size_t index = locators_.size();
        host.addresses.prefixes[side] = prefix_of(index, vendor::own);
        host.addresses.locators[side] =
            Locator::udp_v4(0x0a000000U + static_cast<std::uint32_t>(index), 7410);
        if (host.address != 0)
            host.addresses.locators[side] = Locator::udp_v4(host.address, host.take_port());
        host.sides[side] = network.add_machine({});
        locators_.push_back(host.addresses.locators[side]);
    }
    host.addresses.group = group_;
}

Config World::config_for(std::size_t which, Config given) const {
    if (trusts_all_hosts && given.trusted_hosts.empty()) given.trusted_hosts = {"0.0.0.0/0"};
    if (given.redundancy.name.empty()) given.redundancy.name = "d" + std::to_string(which);
    if (!members_.contains(which) || !config.redundancy.members.empty()) return given;
    given.redundancy.members.clear();
    for (const std::size_t member : members_)
        given.redundancy.members.push_back("d" + std::to_string(member));
    return given;
}

void World::add_member(std::size_t which) {
    for (std::size_t first = 0; first < set_size; ++first)
        members_.insert(first);
    if (unrelated.contains(which) || members_.size() == most_set_members ||
        !members_.insert(which).second)
        return;
    for (const std::size_t member : members_) {
        if (!has_daemon(member)) continue;
        daemon(member).reload(config_for(member, daemon(member).service().config()), now_);
        transmit_all(*hosts_[member]);
    }
}

SimDaemon& World::start_daemon(std::size_t which) {
    while (hosts_.size() <= which)
        add_host();
    add_member(which);
    Host& host = *hosts_[which];
    // The simulated daemon does not store its identity, which this marker makes void.
    if (std::ranges::count(host.files.files(), "/run/0/unsaved-ids") != 0) move_daemon(which);
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        const Locator& own = host.addresses.locators[side];
        if (host.address != 0) {
            network.bind(host.sides[side],
                         {.host = host.address,
                          .port = static_cast<std::uint16_t>(own.port),
                          .bridged_address = host.addresses.has_bridge ? bridge_address : 0});
        } else {
            network.set_locators(host.sides[side], {own, group_});
        }
    }
    if (std::exchange(host.addresses.credentials, daemon_credentials) != daemon_credentials)
        lose_keys(which);
    host.daemon = std::make_unique<SimDaemon>(
        host.files, config_for(which, config), host.addresses, now_, sweep_interval);
    host.addresses.are_new = false;
    host.daemon->load_delay = load_delay;
    host.next_turn = now_.mono;
    turn_all();
    return *host.daemon;
}

std::vector<TopicEffect> World::reload(std::size_t which) {
    Host& host = *hosts_[which];
    auto effects = host.daemon->reload(config_for(which, config), now_);
    transmit_all(host);
    return effects;
}

void World::end_daemon(Ending ending, std::size_t which) {
    Host& host = *hosts_[which];
    if (ending == Ending::stopped || ending == Ending::farewell) {
        host.daemon->stop(now_, ending == Ending::farewell);
        transmit_all(host);
    }
    host.addresses = host.daemon->addresses();
    host.addresses.are_new = false;
    host.daemon.reset();
    if (host.addresses.credentials && (ending == Ending::power_cut || ending == Ending::farewell))
        lose_keys(which);
    host.files.restart(ending == Ending::power_cut ? PowerCut::drop_unsynced
                                                   : PowerCut::keep_everything);
    for (const SimNetwork::Machine machine : host.sides) {
        network.set_locators(machine, {});
        network.close(machine);
    }
}

void World::lose_keys(std::size_t which) {
    DaemonAddresses& addresses = hosts_[which]->addresses;
    addresses.keys = {};
    for (GuidPrefix& prefix : addresses.prefixes)
        ++prefix.octets[8];
}

void World::restart_machine(std::size_t which) {
    if (has_daemon(which)) end_daemon(Ending::power_cut, which);
    FaultyFileSystem& files = hosts_[which]->files;
    for (const std::string& path : files.files()) {
        if (path.starts_with("/run/")) REQUIRE(files.remove(path).has_value());
    }
}

void World::replace_machine(std::size_t which) {
    restart_machine(which);
    for (const std::string& path : files(which).files())
        REQUIRE(files(which).remove(path).has_value());
    move_daemon(which);
}

void World::replace_participants(std::size_t which) {
    hosts_[which]->daemon->replace_participants(now_);
    turn_all();
}

void World::copy_identity(std::size_t from, std::size_t to) {
    while (hosts_.size() <= to)
        add_host();
    hosts_[to]->addresses.prefixes = addresses_of(*hosts_[from]).prefixes;
}

Application& World::start_application(VendorId vendor) {
    return start_application(vendor, 0x0a000000U);
}

Application& World::start_local_application(VendorId vendor) {
    return start_application(vendor, 0x7f000000U);
}

Application& World::start_application(VendorId vendor, std::uint32_t network_address) {
    const Locator own =
        Locator::udp_v4(network_address + static_cast<std::uint32_t>(locators_.size()), 7410);
    auto process = std::make_unique<Process>();
    process->machine = network.add_machine({own, group_});
    for (const SimNetwork::Machine isolated : isolated_) {
        network.cut(process->machine, isolated);
        network.cut(isolated, process->machine);
    }
    process->application =
        std::make_unique<Application>(prefix_of(locators_.size(), vendor),
                                      vendor,
                                      own,
                                      group_,
                                      now_,
                                      0,
                                      ParticipantChoice{.credentials = application_credentials});
    if (applications_describe_types) process->application->describe_types(now_);
    locators_.push_back(own);
    processes_.push_back(std::move(process));
    turn_all();
    return *processes_.back()->application;
}

Application& World::start_application(VendorId vendor,
                                      const Placement& placement,
                                      std::uint32_t launch) {
    Host& host = *hosts_.at(placement.host);
    if (host.address == 0) FAIL("a Placement needs use_hosts()");
    const std::uint16_t port = host.take_port();
    const bool is_on_loopback = placement.confinement == Confinement::localhost_only;
    const std::uint32_t group = launch != 0 ? launch : port;
    const std::uint32_t address = placement.is_in_container ? bridge_address + group : host.address;
    const Locator own = Locator::udp_v4(is_on_loopback ? loopback_address : address, port);
    const bool has_multicast = uses_multicast(vendor, placement.confinement);

    auto process = std::make_unique<Process>();
    process->placement = placement;
    process->machine = network.add_machine({});
    network.bind(process->machine,
                 {.host = host.address,
                  .port = port,
                  .hears_loopback_multicast = has_multicast && vendor == vendor::eprosima,
                  .hears_external_multicast = has_multicast && !is_on_loopback,
                  .bridged_address = placement.is_in_container ? address : 0});
    for (const SimNetwork::Machine isolated : isolated_) {
        network.cut(process->machine, isolated);
        network.cut(isolated, process->machine);
    }
    ParticipantChoice choice{.is_order_stable = true};
    choice.lease = {static_cast<std::int32_t>(default_lease(vendor).count()), 0};
    if (vendor == vendor::eclipse) {
        choice.announces_multicast = has_multicast;
        choice.properties = {{"__Hostname", host.addresses.host_name}};
    }
    process->application =
        std::make_unique<Application>(prefix_on_host(locators_.size(), vendor, placement.host),
                                      vendor,
                                      own,
                                      group_,
                                      now_,
                                      0,
                                      choice);
    if (applications_describe_types) process->application->describe_types(now_);
    if (vendor == vendor::opendds) process->application->announce_placeholder_locator(now_);
    // No process has the id of a group, so none leads one.
    if (reveals_process_groups)
        local_processes_[process->application->prefix()] = {0x10000U + port, group};
    locators_.push_back(Locator::udp_v4(address, port));
    processes_.push_back(std::move(process));
    turn_all();
    return *processes_.back()->application;
}

Application& World::start_participant(const Application& first) {
    auto process = std::make_unique<Process>();
    process->machine = process_of(first).machine;
    process->placement = process_of(first).placement;
    const Locator& own = first.locator();
    // Prefixes of one process begin alike.
    process->application = std::make_unique<Application>(
        prefix_of(locators_.size() + processes_.size() + 1'000, vendor::eclipse),
        vendor::eclipse,
        own,
        group_,
        now_,
        0,
        ParticipantChoice{.credentials = first.credentials()});
    process->application->join_process(first);
    processes_.push_back(std::move(process));
    turn_all();
    return *processes_.back()->application;
}

World::Process& World::process_of(const Application& application) const {
    const auto found = std::ranges::find_if(processes_, [&](const auto& process) {
        return process->application.get() == &application;
    });
    return **found;
}

// The application's memory stays for the test to look at; it neither hears nor says anything any
// more.
void World::end_application(Application& application,
                            Ending ending,
                            std::optional<ProcessEnd> status) {
    Process& process = process_of(application);
    if (ending != Ending::killed) {
        application.goodbye();
        while (auto transmit = application.next_transmit())
            send(process, *transmit);
    }
    process.alive = false;
    const bool is_last = std::ranges::none_of(processes_, [&](const auto& other) {
        return other->alive && other->machine == process.machine;
    });
    if (!is_last) return;
    network.set_locators(process.machine, {});
    network.close(process.machine);
    const ProcessEnd usual = ending == Ending::killed
                                 ? ProcessEnd{ProcessEnd::Kind::signaled, SIGKILL}
                                 : ProcessEnd{ProcessEnd::Kind::exited};
    // The goodbye is in the daemon's socket before the process has ended.
    const Duration exiting = ending == Ending::killed ? 0ms : 1ms;
    if (status != ProcessEnd{})
        exits_.emplace(now_.mono + exiting, std::pair(&application, status.value_or(usual)));
}

void World::end_process(const Application& application, ProcessEnd status) {
    const std::optional<Placement>& placement = process_of(application).placement;
    const std::uint32_t id = local_processes_[application.prefix()].id;
    if (!placement || id == 0 || !has_daemon(placement->host) || kernel == Kernel::tells_nothing)
        return;
    if (kernel == Kernel::tells_end) status = {ProcessEnd::Kind::unknown};
    daemon(placement->host).on_process_ended(id, status, now_);
}

ModelWriter& World::create_writer(Application& application,
                                  const EndpointChoice& choice,
                                  const ModelWriter* database) {
    ModelWriter& writer = application.create_writer(choice, now_, database);
    turn_all();
    return writer;
}

ModelWriter& World::write_history(Application& application,
                                  int samples,
                                  const EndpointChoice& choice) {
    ModelWriter& writer = create_writer(application, choice);
    run(200ms);
    write(writer, samples);
    REQUIRE(run_until_kept(writer));
    return writer;
}

AppReader& World::create_reader(Application& application, const EndpointChoice& choice) {
    AppReader& reader = application.create_reader(choice, now_);
    turn_all();
    return reader;
}

void World::write(ModelWriter& writer, int samples, std::size_t size) {
    for (const auto& process : processes_) {
        for (const auto& known : process->application->writers()) {
            if (known.get() != &writer || !process->alive) continue;
            for (int i = 0; i < samples; ++i)
                process->application->write(writer, now_, size);
        }
    }
    turn_all();
}

void World::write_set(ModelWriter& writer, int samples, bool ends, std::size_t size) {
    writer.begin_set();
    write(writer, samples, size);
    if (ends) end_set(writer);
}

void World::end_set(ModelWriter& writer) {
    for (const auto& process : processes_) {
        for (const auto& known : process->application->writers()) {
            if (known.get() == &writer && process->alive)
                process->application->end_set(writer, now_);
        }
    }
    turn_all();
}

void World::dispose(ModelWriter& writer, std::int64_t instance) {
    for (const auto& process : processes_) {
        for (const auto& known : process->application->writers()) {
            if (known.get() == &writer && process->alive)
                process->application->dispose(writer, instance, now_);
        }
    }
    turn_all();
}

void World::change(Application& application, ModelWriter& writer, const InstanceChange& change) {
    application.change(writer, change, now_);
    turn_all();
}

void World::say(Application& application, ModelWriter& writer, Buffer payload) {
    application.say(writer, std::move(payload), now_);
    turn_all();
}

void World::relay(Application& application, ModelWriter& writer, const SampleId& id) {
    application.relay(writer, id, now_);
    turn_all();
}

// --- time and network
// ------------------------------------------------------------------------------

void World::send(SimNetwork::Machine from, const rtps::Transmit& transmit) {
    if (loses && loses(transmit.datagram)) return;
    const auto sender = std::ranges::find_if(hosts_, [&](const auto& host) {
        return std::ranges::find(host->sides, from) != host->sides.end();
    });
    const bool from_replay =
        sender != hosts_.end() && from == (*sender)->sides[service::Side::replay];
    if (watches && sender != hosts_.end()) watches(transmit.datagram, transmit.to.size());
    if (sender != hosts_.end() && (*sender)->address != 0)
        return route(
            **sender, from_replay ? service::Side::replay : service::Side::ingest, transmit);
    for (const Locator& to : transmit.to) {
        if (to.is_multicast()) continue;
        if (sender != hosts_.end()) sent_[to].count(transmit.datagram);
        if (from_replay) replayed_[to].count(transmit.datagram);
        const bool gone = std::ranges::any_of(processes_, [&](const auto& process) {
            return !process->alive && process->application->locator() == to;
        });
        if (!gone || !reports_unreachable || sender == hosts_.end()) continue;
        (*sender)->nobody_there.emplace_back(
            from_replay ? service::Side::replay : service::Side::ingest, to);
    }
    network.send(from, transmit.to, transmit.datagram, now_.mono);
}

void World::send(const Process& process, const rtps::Transmit& transmit) {
    if (!process.placement) return send(process.machine, transmit);
    if (loses && loses(transmit.datagram)) return;
    const Application& application = *process.application;
    const auto send_to = [&](const Locator& to) {
        // Cyclone DDS binds its sending socket to its interface; Fast DDS lets the route decide.
        const bool via_loopback =
            application.vendor() != vendor::eclipse && to.ip().v4() == loopback_address;
        const std::uint32_t source =
            via_loopback ? loopback_address : application.locator().ip().v4();
        network.route(process.machine, source, to, transmit.datagram, now_.mono);
    };
    for (const Locator& to : transmit.to) {
        if (!to.is_multicast() ||
            uses_multicast(application.vendor(), process.placement->confinement)) {
            send_to(to);
            continue;
        }
        for (const std::uint16_t port :
             network.open_ports(hosts_[process.placement->host]->address))
            send_to(Locator::udp_v4(loopback_address, port));
    }
}

// Chooses interfaces and source addresses as DomainRuntime::send() does.
void World::route(Host& host, service::Side side, const rtps::Transmit& transmit) {
    const auto send_from = [&](std::uint32_t source, const Locator& to) {
        Buffer datagram = transmit.datagram;
        if (transmit.is_announcement) discovery::name_only(datagram, source);
        if (!network.route(host.sides[side], source, to, datagram, now_.mono))
            host.nobody_there.emplace_back(side, to);
    };
    for (const Locator& to : transmit.to) {
        const bool is_loopback = to.ip().v4() == loopback_address;
        if (is_loopback || to.is_multicast()) send_from(loopback_address, to);
        if (!is_loopback && !is_on_bridge(to.ip().v4())) send_from(host.address, to);
        if (host.addresses.has_bridge && (to.is_multicast() || is_on_bridge(to.ip().v4())))
            send_from(bridge_address, to);
        if (to.is_multicast()) continue;
        const Locator socket = Locator::udp_v4(is_loopback ? host.address : to.ip().v4(),
                                               static_cast<std::uint16_t>(to.port));
        sent_[socket].count(transmit.datagram);
        if (side == service::Side::replay) replayed_[socket].count(transmit.datagram);
    }
}

bool World::is_stalled(const Application& application, Duration delay) const {
    const auto is_held_up = [&](SimNetwork::Machine side) {
        return network.is_stalled(process_of(application).machine, side, now_.mono + delay);
    };
    return std::ranges::any_of(
        hosts_, [&](const auto& host) { return std::ranges::any_of(host->sides, is_held_up); });
}

void World::cut(const Application& application, std::size_t which) {
    const SimNetwork::Machine machine = process_of(application).machine;
    for (const SimNetwork::Machine side : hosts_[which]->sides) {
        network.cut(side, machine);
        network.cut(machine, side);
    }
}

void World::cut(const Application& application, service::Side side) {
    const SimNetwork::Machine machine = process_of(application).machine;
    const SimNetwork::Machine participant = hosts_.front()->sides[side];
    network.cut(participant, machine);
    network.cut(machine, participant);
}

void World::restore(const Application& application, std::size_t which) {
    const SimNetwork::Machine machine = process_of(application).machine;
    for (const SimNetwork::Machine side : hosts_[which]->sides) {
        network.restore(side, machine);
        network.restore(machine, side);
    }
}

void World::cut(std::size_t one, std::size_t other) {
    for (const SimNetwork::Machine side : hosts_[one]->sides) {
        for (const SimNetwork::Machine there : hosts_[other]->sides) {
            network.cut(side, there);
            network.cut(there, side);
        }
    }
}

void World::restore(std::size_t one, std::size_t other) {
    for (const SimNetwork::Machine side : hosts_[one]->sides) {
        for (const SimNetwork::Machine there : hosts_[other]->sides) {
            network.restore(side, there);
            network.restore(there, side);
        }
    }
}

void World::isolate(const Application& application) {
    cut(application);
    const SimNetwork::Machine machine = process_of(application).machine;
    isolated_.insert(machine);
    for (const auto& other : processes_) {
        if (other->machine == machine) continue;
        network.cut(other->machine, machine);
        network.cut(machine, other->machine);
    }
}

void World::rejoin(const Application& application) {
    restore(application);
    const SimNetwork::Machine machine = process_of(application).machine;
    isolated_.erase(machine);
    for (const auto& other : processes_) {
        network.restore(other->machine, machine);
        network.restore(machine, other->machine);
    }
}

void World::part(const Application& one, const Application& other) {
    const SimNetwork::Machine first = process_of(one).machine;
    const SimNetwork::Machine second = process_of(other).machine;
    network.cut(first, second);
    network.cut(second, first);
}

World::Traffic World::replayed_to(const Application& application) const {
    const auto found = replayed_.find(locators_[process_of(application).machine]);
    return found == replayed_.end() ? Traffic{} : found->second;
}

World::Traffic World::sent_to(const Locator& address) const {
    const auto found = sent_.find(address);
    return found == sent_.end() ? Traffic{} : found->second;
}

void World::forge(const Buffer& datagram) {
    if (!forger_) {
        const Locator own =
            Locator::udp_v4(0x0a000000U + static_cast<std::uint32_t>(locators_.size()), 7410);
        forger_ = network.add_machine({own});
        locators_.push_back(own);
    }
    for (const auto& host : hosts_) {
        const auto& at = addresses_of(*host).locators;
        network.send(*forger_, {at.begin(), at.end()}, datagram, now_.mono);
    }
}

void World::deliver(const SimNetwork::Arrival& arrival) {
    const Locator from = arrival.source.value_or(locators_[arrival.from]);
    for (const auto& host : hosts_) {
        for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
            if (arrival.to == host->sides[side] && host->daemon)
                host->daemon->receive(side, arrival.datagram, from, now_, arrival.at);
        }
    }
    for (const auto& process : processes_) {
        if (process->machine != arrival.to || !process->alive) continue;
        process->application->receive(arrival.datagram, from, now_);
        process->idle_until = MonoTime::min();
    }
}

void World::transmit_all(Host& host) {
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        while (auto transmit = host.daemon->next_transmit(side))
            send(host.sides[side], *transmit);
    }
}

void World::turn_all() {
    for (const auto& host : hosts_) {
        if (host->daemon && now_.mono < host->next_turn) continue;
        host->next_turn = after(now_.mono, turn_interval);
        const auto nobody_there = std::exchange(host->nobody_there, {});
        if (!host->daemon) continue;
        for (const auto& [side, locator] : nobody_there)
            host->daemon->unreachable(side, locator, now_);
        host->daemon->turn(now_);
        transmit_all(*host);
    }
    for (const auto& process : processes_) {
        if (!process->alive || now_.mono < process->idle_until) continue;
        process->application->turn(now_);
        while (auto transmit = process->application->next_transmit())
            send(*process, *transmit);
        if (now_.mono < watched_until_)
            process->idle_until = std::min(watched_until_, process->application->next_deadline());
    }
}

MonoTime World::next_event() const {
    MonoTime due = network.next_arrival();
    if (!exits_.empty()) due = std::min(due, exits_.begin()->first);
    for (const auto& host : hosts_) {
        MonoTime own = host->daemon ? host->daemon->next_deadline() : MonoTime::max();
        if (!host->nobody_there.empty()) own = now_.mono;
        due = std::min(due, std::max(own, host->next_turn));
    }
    for (const auto& process : processes_) {
        if (!process->alive) continue;
        const bool is_idle = now_.mono < process->idle_until;
        due = std::min(due, is_idle ? process->idle_until : process->application->next_deadline());
    }
    return due;
}

void World::step(MonoTime until) {
    const MonoTime next = std::clamp(next_event(), now_.mono, until);
    now_.wall += next - now_.mono;
    now_.mono = next;
    busy_turns_ = busy_at_ == next ? busy_turns_ + 1 : 0;
    busy_at_ = next;
    if (busy_turns_ > max_turns_at_one_instant) FAIL("something is due at one instant for ever");
    while (const auto arrival = network.receive(now_.mono))
        deliver(*arrival);
    for (; !exits_.empty() && exits_.begin()->first <= now_.mono; exits_.erase(exits_.begin()))
        end_process(*exits_.begin()->second.first, exits_.begin()->second.second);
    turn_all();
}

void World::run(Duration duration) {
    const MonoTime end = now_.mono + duration;
    while (now_.mono < end)
        step(end);
}

bool World::run_until(const std::function<bool()>& done, Duration limit) {
    const MonoTime end = now_.mono + limit;
    while (!done()) {
        if (now_.mono >= end) return false;
        step(end);
    }
    return true;
}

void World::run_watching(const std::function<void()>& watch, Duration duration) {
    watched_until_ = now_.mono + duration;
    for (watch(); now_.mono < watched_until_; watch())
        step(watched_until_);
}

bool World::run_until_kept(const ModelWriter& writer, Duration limit) {
    return run_until(
        [&] { return static_cast<std::int64_t>(writer.kept().size()) == writer.last(); }, limit);
}

}  // namespace durability::test
