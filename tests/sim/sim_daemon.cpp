#include "sim/sim_daemon.hpp"

#include "service/rules/key_finders.hpp"
#include "support/sim_network.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace durability::test {
namespace {

constexpr std::uint64_t operators_ticket = UINT64_MAX;

void trace_command(const store::Command& command, const service::EventLog& log) {
    if (const auto* const gone = std::get_if<store::WriterGone>(&command))
        log.on_trace(fmt::format("group {}: {} is gone {}",
                                 gone->group,
                                 to_string(gone->source_writer),
                                 gone->disposes_after ? "with autodispose" : ""));
    const auto* const append = std::get_if<store::Append>(&command);
    if (append == nullptr) return;
    constexpr std::array kinds{"sample", "mark", "begin"};
    for (const store::AppendBatch::Entry& entry : append->batch.entries()) {
        const bool is_copy = entry.must_be_newest;
        log.on_trace(fmt::format("group {}: {} {} {}",
                                 entry.group,
                                 is_copy ? "copy" : kinds.at(static_cast<std::size_t>(entry.kind)),
                                 to_string(is_copy ? entry.meta.id.writer : entry.transport_writer),
                                 (is_copy ? entry.meta.id.number : entry.transport_number).value));
    }
}

}  // namespace

SimDaemon::SimDaemon(FaultyFileSystem& files,
                     Config config,
                     DaemonAddresses addresses,
                     Now now,
                     Duration sweep_interval)
    : rate_(config.replay.max_rate),
      addresses_(addresses),
      sweep_interval_(sweep_interval),
      sweep_due_(now.mono),
      now_(now) {
    // The keys of a secured daemon are random.
    if (!addresses.credentials) digest_ = RunDigest::if_requested(files);
    store::StoreOptions options;
    options.disk_directory = "/disk/0";
    options.load_later = true;
    options.memory_directory = "/run/0";
    options.sync = config.store.sync.policy;
    options.limits = config.limits;
    options.has_members = !membership_of(config, addresses.host_name).others.empty();
    options.key_finders = service::key_finders(config);
    const std::vector<std::string> before = files.files();
    std::vector<store::Completion> recovered;
    auto store = store::Store::open(files, options, now.wall, recovered);
    if (!store) FAIL("the store does not open: " << store.error().text());
    store_ = std::move(*store);

    service::DomainOptions domain;
    domain.config = std::move(config);
    domain.host_name = addresses.host_name;
    domain.announce_to = {addresses.group};
    domain.is_first_of_boot = std::ranges::none_of(
        before, [](const std::string& path) { return path.starts_with("/run/"); });
    begin_service(std::move(domain), store_->inventory(), now);
}

void SimDaemon::begin_service(service::DomainOptions options, store::Inventory inventory, Now now) {
    if (std::getenv("DURABILITYD_SIM_TRACE") != nullptr) {
        options.config.log.level = LogLevel::trace;
        events_.on_trace = [this](std::string_view line) {
            fmt::print("{} ms {}: {}\n",
                       now_.mono.time_since_epoch() / std::chrono::milliseconds{1},
                       addresses_.host_name,
                       line);
        };
        events_.on_trace("the service starts");
    }
    options.credentials = addresses_.credentials;
    options.find_process = addresses_.find_process;
    options.watch_process = addresses_.watch_process;
    options.take(std::move(inventory));
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        const auto port = static_cast<std::uint16_t>(addresses_.locators[side].port);
        const auto& keys = addresses_.keys[side];
        const bool lacks_keys =
            addresses_.credentials && (!keys || keys->secret.prefix != addresses_.prefixes[side]);
        if (addresses_.credentials) options.sides[side].keys = keys_of(side);
        options.sides[side].identity = {addresses_.prefixes[side], port, port};
        options.sides[side].is_new = replacing_ || addresses_.are_new || lacks_keys;
        options.sides[side].metatraffic = {addresses_.locators[side]};
        options.sides[side].user = {addresses_.locators[side]};
        options.own_addresses.push_back(addresses_.locators[side].ip().v4());
        if (addresses_.has_bridge) {
            options.sides[side].metatraffic.push_back(Locator::udp_v4(bridge_address, port));
            options.sides[side].user.push_back(Locator::udp_v4(bridge_address, port));
        }
        if (!addresses_.has_loopback) continue;
        options.sides[side].metatraffic.push_back(Locator::udp_v4(loopback_address, port));
        options.sides[side].user.push_back(Locator::udp_v4(loopback_address, port));
    }
    if (addresses_.has_loopback) options.own_addresses.push_back(loopback_address);
    replacing_ = false;
    service_ = std::make_unique<service::DomainService>(std::move(options), events_, rate_);
    const discovery::Network bridge{bridge_address, 0xffff0000U};
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        const discovery::Network external{addresses_.locators[side].ip().v4(), 0xffffff00U};
        if (addresses_.has_bridge)
            service_->participant_of(side).set_networks({external, bridge}, {bridge});
    }
    service_->start(now);
}

security::StoredKeys SimDaemon::keys_of(service::Side side) {
    std::optional<security::StoredKeys>& keys = addresses_.keys[side];
    if (keys && keys->secret.prefix == addresses_.prefixes[side]) {
        keys->secret = security::next_secret(security::encode_secret(keys->secret)).value();
    } else {
        keys = {secret_for(*addresses_.credentials, addresses_.prefixes[side])};
    }
    return *keys;
}

void SimDaemon::replace_participants(Now now) {
    replacing_ = true;
    take_leave();
    service_->end(now);
    take_commands(now);
    service_->goodbye();
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        while (auto transmit = service_->participant_of(side).next_transmit())
            farewell_[side].push_back(std::move(*transmit));
    }
    waiting_.push_back({after(now.mono, store_delay), store::QueryInventory{}});
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        // Nobody else has the address, and nobody had it so often.
        GuidPrefix& prefix = addresses_.prefixes[side];
        const std::uint32_t address = addresses_.locators[side].ip().v4();
        for (std::size_t i = 0; i < 4; ++i)
            prefix.octets[4 + i] = static_cast<std::uint8_t>(address >> (8 * i));
        ++prefix.octets[9];
    }
}

void SimDaemon::take_leave() {
    farewell_due_ = MonoTime::max();
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        std::ranges::move(farewell_[side], std::back_inserter(leaving_[side]));
        farewell_[side].clear();
    }
}

std::optional<rtps::Transmit> SimDaemon::next_transmit(service::Side side) {
    for (auto& [name, record] : service_->participant_of(side).take_key_records()) {
        security::KeyRecords& stored = addresses_.keys[side]->records;
        stored.erase(name);
        if (!record.empty()) stored.emplace(name, std::move(record));
    }
    auto& leaving = leaving_[side];
    std::optional<rtps::Transmit> first;
    if (leaving.empty()) {
        first = service_->participant_of(side).next_transmit();
    } else {
        first = std::move(leaving.front());
        leaving.pop_front();
    }
    if (first && digest_) digest_->add(*first, now_.mono);
    return first;
}

void SimDaemon::take_commands(Now now) {
    while (store::Command* command = service_->front_command()) {
        if (digest_) digest_->add(*command);
        if (events_.on_trace) trace_command(*command, events_);
        waiting_.push_back({after(now.mono, store_delay), std::move(*command)});
        service_->pop_command();
    }
}

void SimDaemon::begin_sync(Now now, std::vector<store::Completion>& out) {
    if (syncing_) return;
    store::SyncJob job = store_->begin_sync(out);
    if (job.empty()) return;
    syncing_ = Syncing{after(now.mono, sync_delay), std::move(job)};
}

void SimDaemon::purge(const std::string& topic, Now now) {
    const auto latched = service::latched(service_->view(), topic);
    for (const service::ServedGroup* group : service_->groups().of_topic(topic)) {
        if (!purging_) purging_ = Purging{{.topic = topic, .latched = latched}, now.mono};
        ++purging_->answers;
        waiting_.push_back({after(now.mono, store_delay),
                            store::PurgeSamples{operators_ticket, group->handle, {}, {}, latched}});
    }
}

void SimDaemon::on_purged(const store::SamplesPurged& purged, Now now) {
    REQUIRE(purged.samples.has_value());
    for (const auto& [source, last] : purged.removed)
        store::raise_to(purging_->order.sources[source], last);
    if (--purging_->answers > 0) return;
    REQUIRE(service_->pass_on_purge(purging_->order, purging_->given, now).has_value());
    purging_.reset();
}

void SimDaemon::run_store(Now now) {
    std::vector<store::Completion> out;
    store_->set_time(now.mono);
    bool executed = store_->next_flush() <= now.mono;
    while (!waiting_.empty() && waiting_.front().due <= now.mono) {
        if (on_command) on_command(waiting_.front().command);
        store_->execute(std::move(waiting_.front().command), out);
        waiting_.pop_front();
        executed = true;
    }
    while (store_->work_due() && load_due_ <= now.mono) {
        store_->do_slice(out);
        executed = true;
        if (load_delay > Duration::zero()) load_due_ = after(now.mono, load_delay);
    }
    if (sweep_due_ <= now.mono) {
        store_->execute(store::Sweep{now.wall, now.mono}, out);
        sweep_due_ = after(now.mono, sweep_interval_);
        executed = true;
    }
    if (store_->degraded() && retry_due_ <= now.mono) {
        store_->retry(out);
        retry_due_ = after(now.mono, retry_interval);
        executed = true;
    }
    if (executed) {
        store_->settle(out);
        begin_sync(now, out);
    }
    if (syncing_ && syncing_->due <= now.mono && !disk_hangs) {
        store::SyncJob job = std::move(syncing_->job);
        syncing_.reset();
        store::Store::run(job);
        store_->end_sync(std::move(job), out);
        begin_sync(now, out);
    }
    for (store::Completion& completion : out) {
        if (on_completion) on_completion(completion);
        if (auto* inventory = std::get_if<store::Inventory>(&completion)) {
            begin_service(service_->successor(), std::move(*inventory), now);
            farewell_due_ = after(now.mono, service_->config().replay.handover_window);
        } else if (const auto* purged = std::get_if<store::SamplesPurged>(&completion);
                   purged != nullptr && purged->ticket == operators_ticket) {
            on_purged(*purged, now);
        } else {
            service_->complete(std::move(completion), now);
        }
    }
}

void SimDaemon::turn(Now now) {
    now_ = now;
    run_store(now);
    service_->turn(now);
    if (service_->twin() && !replacing_) replace_participants(now);
    if (farewell_due_ <= now.mono) take_leave();
    take_commands(now);
    if (!events_.on_trace && !digest_) return;
    while (const auto event = events_.next_event()) {
        if (events_.on_trace) events_.on_trace(to_line(*event));
        if (digest_) digest_->add(*event);
    }
}

MonoTime SimDaemon::next_deadline() const {
    MonoTime due = service_->next_deadline();
    if (!waiting_.empty()) due = std::min(due, waiting_.front().due);
    if (syncing_ && !disk_hangs) due = std::min(due, syncing_->due);
    if (store_->work_due()) due = std::min(due, load_due_);
    if (store_->degraded()) due = std::min(due, retry_due_);
    return std::min({due, farewell_due_, sweep_due_, std::max(now_.mono, store_->next_flush())});
}

std::vector<TopicEffect> SimDaemon::reload(const Config& config, Now now) {
    if (rate_.rate() != config.replay.max_rate) rate_.set_rate(config.replay.max_rate);
    Config loaded = config;
    if (events_.on_trace) loaded.log.level = LogLevel::trace;
    auto effects = service_->reload(loaded, now);
    turn(now);
    return effects;
}

void SimDaemon::stop(Now now, bool goodbye) {
    service_->stop(now);
    take_commands(now);
    if (goodbye) service_->goodbye();
    take_leave();
    std::vector<store::Completion> out;
    while (store_->work_due())
        store_->do_slice(out);
    for (Waiting& waiting : waiting_) {
        if (on_command) on_command(waiting.command);
        store_->execute(std::move(waiting.command), out);
    }
    waiting_.clear();
    if (syncing_) {
        store::Store::run(syncing_->job);
        store_->end_sync(std::move(syncing_->job), out);
        syncing_.reset();
    }
    REQUIRE(store_->close(out).has_value());
}

std::vector<std::vector<store::ListedSample>> SimDaemon::retained() {
    std::vector<store::Completion> out;
    for (const store::OpenedGroup& group : store_->groups())
        store_->execute(store::ListSamples{.group = group.handle, .now = now_.wall}, out);
    std::vector<std::vector<store::ListedSample>> groups;
    for (const store::Completion& completion : out) {
        if (const auto* listed = std::get_if<store::SamplesListed>(&completion))
            groups.push_back(listed->samples);
    }
    return groups;
}

std::size_t SimDaemon::events_of(EventKind kind) const {
    const auto latest = events_.latest();
    return static_cast<std::size_t>(std::ranges::count(latest, kind, &Event::kind));
}

}  // namespace durability::test
