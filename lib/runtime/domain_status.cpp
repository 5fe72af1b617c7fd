// Collects a domain's status from its service, store and sockets.
#include "base/clock.hpp"
#include "runtime/domain_runtime.hpp"
#include "runtime/host_facts.hpp"
#include "service/core/timing.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace durability::runtime {
namespace {

constexpr auto status_patience = std::chrono::seconds{1};

}  // namespace

void DomainRuntime::with_store_status(std::function<void()> done) {
    // Whichever comes first, the answer or the end of patience.
    struct Waiting {
        Waiting(boost::asio::io_context& context, std::function<void()> when_done)
            : timer(context), done(std::move(when_done)) {}
        boost::asio::steady_timer timer;
        std::function<void()> done;
        void finish() {
            timer.cancel();
            if (auto call = std::exchange(done, nullptr)) call();
        }
    };
    auto waiting = std::make_shared<Waiting>(shared_.context, std::move(done));
    waiting->timer.expires_after(status_patience);
    waiting->timer.async_wait([waiting, alive = alive_](const boost::system::error_code& error) {
        if (!error && *alive) waiting->finish();
    });
    requests_.status([this, waiting](Result<store::StoreStatus> status) {
        if (status) last_status_ = *std::move(status);
        waiting->finish();
    });
}

void DomainRuntime::with_probed_status(std::function<void()> done) {
    if (stopped_) return with_store_status(std::move(done));
    const bool is_probing = service_->look_for_crashes(system_now().mono);
    arm_timer();
    if (!is_probing) return with_store_status(std::move(done));
    const auto timer =
        std::make_shared<boost::asio::steady_timer>(shared_.context, service::Timing::probe_answer);
    timer->async_wait([this, timer, alive = alive_, done = std::move(done)](
                          const boost::system::error_code& /*error*/) {
        if (*alive) with_store_status(done);
    });
}

void DomainRuntime::status(std::function<void(DomainStatus)> done) {
    transfers_.refresh_backup_status();
    with_probed_status([this, done = std::move(done)] {
        DomainStatus status = service::domain_status(snapshot());
        if (transports_) {
            status.datagrams_sent = transports_->sent();
            status.datagrams_dropped = transports_->dropped();
        }
        if (groups_) {
            const discovery::Spdp& spdp = service_->participant_of(service::Side::ingest).spdp();
            std::ranges::move(groups_->remarks(spdp), std::back_inserter(status.hidden));
        }
        status.backup = transfers_.backup_status();
        status.clock = clock_state_name(clock_state());
        status.sync_times = store_->sync_times();
        status.queue_depth = store_->queue_depth();
        done(std::move(status));
    });
}

service::DomainSnapshot DomainRuntime::snapshot() const {
    return {service_->view(), last_status_, system_now()};
}

}  // namespace durability::runtime
