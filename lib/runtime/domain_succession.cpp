// Other participants in the place of those that peers cannot reach any more, or take for somebody
// else's. The store goes on, whatever its disk does, and so do the sockets.
#include "base/clock.hpp"
#include "base/invariant.hpp"
#include "runtime/domain_runtime.hpp"

#include <fmt/format.h>

#include <utility>

namespace durability::runtime {
namespace {

// Whoever forges announcements must not keep the domain busy with being replaced.
constexpr Duration between_twins = std::chrono::seconds{10};

}  // namespace

void DomainRuntime::replace_participants(std::string reason) {
    replacing_ = std::move(reason);
    replaced_ = system_now().mono;
    // Those before them have had their time.
    take_leave();
    service_->end(system_now());
    submit_last_commands();
    service_->goodbye();
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        while (auto transmit = service_->next_transmit(side))
            farewell_[side].push_back(std::move(*transmit));
    }
    store::Command command = store::QueryInventory{};
    std::ignore = store_->submit(command);
}

// What the store has kept is what there is: also what it was told last by those that ended.
void DomainRuntime::succeed(store::Inventory inventory) {
    invariant(service_->front_command() == nullptr,
              "participants that have ended have told the store everything");
    const std::string reason = *std::exchange(replacing_, std::nullopt);
    service::DomainOptions options = service_->successor();
    options.take(std::move(inventory));
    place(options);
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        if (auto done = be_new(options, side, reason); !done)
            return shared_.on_failure(done.error());
    }
    known_addresses_ = with_addresses({}, sockets_.interfaces);
    // Should a power cut take these, it takes everything that follows with them, and the next run
    // finds what made the participants before these useless.
    for (store::Command command : identity_records(options))
        std::ignore = store_->submit(command);
    service_ =
        std::make_unique<service::DomainService>(std::move(options), shared_.events, shared_.rate);
    set_networks();
    watch_local_sockets();
    service_->start(system_now());
    farewell_timer_.expires_after(service_->config().replay.handover_window);
    farewell_timer_.async_wait([this, alive = alive_](const boost::system::error_code& error) {
        if (!error && *alive) take_leave();
    });
    turn();
}

void DomainRuntime::take_leave() {
    farewell_timer_.cancel();
    for (const service::Side side : {service::Side::ingest, service::Side::replay})
        send(side, std::exchange(farewell_[side], {}));
}

void DomainRuntime::answer_twin() {
    const std::optional<Locator>& twin = service_->twin();
    if (!twin || replacing_ || system_now().mono < after(replaced_, between_twins)) return;
    replace_participants(fmt::format(
        "{} announces the same participant: it may be a copy of this machine", to_string(*twin)));
}

}  // namespace durability::runtime
