#include "fleet/protocol/site_watch.hpp"

#include "fleet/protocol/ownership.hpp"

namespace durability::fleet {
namespace {

constexpr unsigned most_quick_reads = 6;
constexpr Duration last_quick_delay = std::chrono::milliseconds{3'200};

}  // namespace

Due SiteWatch::step(MonoTime now) {
    if (context_.policy.receive.patterns.empty()) return never;
    if (now < due_) return due_;
    const auto answer = context_.stream.read(head_subject(site_name));
    if (!answer) return tl::unexpected(answer.error());
    const auto& message = *answer;
    due_ = now + heartbeat;
    if (!message) {
        head_.reset();
    } else if (auto head = parse_head(message->bytes)) {
        context_.problems.clear("SiteUnreadable", {});
        consider(*std::move(head), now);
    } else {
        head_.reset();
        context_.problems.raise("SiteUnreadable", {}, head.error().text());
    }
    if (head_ && head_->count >= announced_count_) quick_reads_ = 0;
    if (quick_reads_ > 0) due_ = now + last_quick_delay / (1U << --quick_reads_);
    return due_;
}

// A lower count comes from a replica that lags, or from a server that was restored from a backup.
// Within a heartbeat the replica has caught up, or the site has sent again.
void SiteWatch::consider(Head head, MonoTime now) {
    if (head.count < context_.ledger.site_count) {
        if (!lower_since_) lower_since_ = now;
        if (now < *lower_since_ + heartbeat) return;
    }
    lower_since_.reset();
    context_.ledger.site_count = head.count;
    head_ = std::move(head);
}

void SiteWatch::on_announcement(ByteView bytes) {
    const auto head = parse_head(bytes);
    if (head && head_ && head->token == head_->token) return;
    announced_count_ = head ? head->count : 0;
    quick_reads_ = most_quick_reads;
    read_again();
}

}  // namespace durability::fleet
