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

void DomainRuntime::with_store_status(const Topics& topics, Report report) {
    const auto timer =
        std::make_shared<boost::asio::steady_timer>(shared_.context, status_patience);
    // Whichever comes first reports: the answer or the end of patience.
    const auto finish = [this, timer, topics, once = std::make_shared<Report>(std::move(report))](
                            const store::StoreStatus& status) {
        timer->cancel();
        if (const Report call = std::exchange(*once, nullptr))
            call({service_->view(), status, system_now(), topics});
    };
    timer->async_wait([this, finish, alive = alive_](const boost::system::error_code& error) {
        if (!error && *alive) finish(last_status_);
    });
    requests_.status(topics,
                     [this, finish, is_whole = topics.empty()](Result<store::StoreStatus> status) {
                         if (status && !is_whole) return finish(*status);
                         if (status) last_status_ = *std::move(status);
                         finish(last_status_);
                     });
}

void DomainRuntime::with_probed_status(const Topics& topics, Report report) {
    if (stopped_) return with_store_status(topics, std::move(report));
    const bool is_probing = service_->look_for_crashes(system_now().mono);
    arm_timer();
    if (!is_probing) return with_store_status(topics, std::move(report));
    const auto timer =
        std::make_shared<boost::asio::steady_timer>(shared_.context, service::Timing::probe_answer);
    timer->async_wait([this, timer, alive = alive_, topics, report = std::move(report)](
                          const boost::system::error_code& /*error*/) {
        if (*alive) with_store_status(topics, report);
    });
}

void DomainRuntime::status(const Topics& topics, std::function<void(DomainStatus)> done) {
    transfers_.refresh_backup_status();
    with_probed_status(
        topics, [this, done = std::move(done)](const service::DomainSnapshot& snapshot) {
            DomainStatus status = service::domain_status(snapshot);
            if (transports_) {
                status.datagrams_sent = transports_->sent();
                status.datagrams_dropped = transports_->dropped();
            }
            if (groups_) {
                const discovery::Spdp& spdp =
                    service_->participant_of(service::Side::ingest).spdp();
                std::ranges::move(groups_->remarks(spdp), std::back_inserter(status.hidden));
            }
            status.backup = transfers_.backup_status();
            status.clock = clock_state_name(clock_state());
            status.sync_times = store_->sync_times();
            status.queue_depth = store_->queue_depth();
            done(std::move(status));
        });
}

}  // namespace durability::runtime
