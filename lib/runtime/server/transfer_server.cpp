#include "runtime/server/transfer_server.hpp"

#include "base/clock.hpp"
#include "runtime/server/transfer_session.hpp"

namespace durability::runtime {

struct TransferServer::FeedWait {
    Transfers& transfers;
    std::string known_state;
    std::optional<FleetTopics> fleet;
    MonoTime until;
    control::Respond<Feed> answer;
    boost::asio::steady_timer timer;
};

void TransferServer::feed(const control::Request& request, control::Respond<Feed> answer) {
    const auto transfers = runtime_.transfers(request.domain);
    if (!transfers) return answer(tl::unexpected(transfers.error()));
    const MonoTime now = system_now().mono;
    const bool is_paced = !request.state.empty() && now < after(last_feed_, feed_period);
    look(std::make_shared<FeedWait>(FeedWait{**transfers,
                                             request.state,
                                             request.fleet,
                                             after(now, feed_wait),
                                             std::move(answer),
                                             boost::asio::steady_timer(runtime_.context())}),
         is_paced ? after(last_feed_, feed_period) - now : Duration{});
}

void TransferServer::look(const std::shared_ptr<FeedWait>& wait, Duration delay) {
    const auto on_feed = [this, wait, is_open = is_open_](const Result<Feed>& feed) {
        if (!*is_open) return;
        if (!feed) return wait->answer(feed);
        const MonoTime now = system_now().mono;
        if (feed->state == wait->known_state && now < wait->until) return look(wait, feed_period);
        last_feed_ = now;
        wait->answer(feed);
    };
    wait->timer.expires_after(delay);
    wait->timer.async_wait(
        [wait, on_feed, is_open = is_open_](const boost::system::error_code& error) {
            if (!error && *is_open) wait->transfers.feed(wait->fleet, on_feed);
        });
}

void TransferServer::take(const control::Request& request, UniqueFd socket, std::string input) {
    std::erase_if(sessions_, [](const auto& session) { return session->has_ended(); });
    const auto session =
        std::make_shared<TransferSession>(runtime_.context(),
                                          std::move(socket),
                                          request,
                                          std::move(input),
                                          std::bind_front(&Runtime::disk_traffic, &runtime_));
    const bool is_full = sessions_.size() >= max_sessions;
    sessions_.insert(session);
    const auto transfers = runtime_.transfers(request.domain);
    if (!transfers) return session->refuse(transfers.error());
    if (is_full)
        return session->refuse({Errc::unavailable, 0, "too many transfers are in progress"});
    session->start(**transfers);
}

void TransferServer::close() {
    *is_open_ = false;
    for (const auto& session : std::exchange(sessions_, {}))
        session->end();
}

}  // namespace durability::runtime
