#include "fleet/protocol/link.hpp"

#include "fleet/protocol/leftover_remover.hpp"
#include "fleet/protocol/missed_names.hpp"
#include "fleet/protocol/pin_restorer.hpp"
#include "fleet/protocol/pin_sender.hpp"
#include "fleet/protocol/receiver.hpp"
#include "fleet/protocol/restorer.hpp"
#include "fleet/protocol/sender.hpp"

#include "model/fleet_names.hpp"

#include <algorithm>

namespace durability::fleet {
namespace {

// The topics that the stream had from this store, before another computer took the name.
std::map<std::string, OwnTopic> adopted_topics(const Ledger& ledger) {
    std::map<std::string, OwnTopic> topics;
    for (const auto& [topic, own] : ledger.own) {
        if (own.phase == OwnTopic::Phase::synced || own.phase == OwnTopic::Phase::adopted)
            topics[topic] = {OwnTopic::Phase::adopted, own.revision, own.sha256, own.writers};
    }
    return topics;
}

}  // namespace

// Everything that belongs to one store under one incarnation.
struct Link::Incarnation {
    explicit Incarnation(Context shared) : context(std::move(shared)) {}

    Due step(MonoTime now);
    Status watch_store();
    [[nodiscard]] Report report() const;
    [[nodiscard]] std::uint64_t unsent_seconds(MonoTime now) const {
        return std::max(sender.unsent_seconds(now), pin_sender.unsent_seconds(now));
    }
    [[nodiscard]] BackupReport backup_report(MonoTime now) const;

    Context context;
    Ownership ownership{context};
    Upkeep upkeep{context, ownership};
    Restorer restorer{context, ownership};
    PinRecord pins{context, ownership};
    LeftoverRemover leftovers{context, pins};
    UnrestoredBackups unrestored{context, ownership, pins};
    Sender sender{context, ownership, upkeep, unrestored};
    PinSender pin_sender{context, pins, sender.pacer()};
    PinRestorer pin_restorer{context, pins};
    SiteWatch site{context};
    Receiver receiver{context, site};
    bool has_new_feed{true};
};

Due Link::Incarnation::step(MonoTime now) {
    const bool is_feed_new = std::exchange(has_new_feed, false);
    if (auto watched = is_feed_new ? watch_store() : Status{}; !watched)
        return tl::unexpected(watched.error());
    Due due = leftovers.step(now);
    const auto then = [&due](auto next_step) {
        if (!due) return;
        const Due next = next_step();
        due = next ? Due(std::min(*due, *next)) : next;
    };
    ownership.set_report(report(), unsent_seconds(now), now);

    const bool had_head = ownership.has_head();
    then([&] { return ownership.step(now); });
    if (!had_head && ownership.has_head()) {
        upkeep.distrust_spent(now);
        pins.read_again();
    }
    then([&] { return restorer.step(now); });
    then([&] { return site.step(now); });
    if (is_feed_new) report_missed_names(context, site.head());
    then([&] { return receiver.step(now); });
    then([&] { return upkeep.step(std::bind_front(&Sender::is_uploading, &sender), now); });
    // Pins get the rate after current states on the way down. On the way up they get it first,
    // because a topic that changes all the time would leave them none.
    then([&] { return pins.step(pin_sender.upload(), now); });
    then([&] { return unrestored.step().map([] { return never; }); });
    then([&] { return pin_sender.step(now); });
    then([&] { return pin_restorer.step(now); });
    then([&] { return sender.step(now); });
    return due;
}

Status Link::Incarnation::watch_store() {
    std::vector<std::string> ambiguous;
    for (const FeedTopic& local : context.store.topics()) {
        if (!context.policy.send.matches(local.topic) || context.policy.sends(local.topic))
            continue;
        ambiguous.push_back(local.topic);
        context.problems.raise(
            "TopicAmbiguous",
            local.topic,
            "it matches both 'send' and 'receive' and goes neither way; narrow a pattern");
    }
    context.problems.keep_only("TopicAmbiguous", ambiguous);
    receiver.watch_store();
    return restorer.watch_store();
}

Report Link::Incarnation::report() const {
    Report report{context.policy.receive.patterns, {}, context.problems.texts()};
    for (const auto& [topic, received] : context.ledger.received) {
        if (context.store.revision(topic) == received.revision &&
            report.received.size() < most_topics && context.policy.receives(topic))
            report.received.push_back({topic, received.sha256});
    }
    return report;
}

BackupReport Link::Incarnation::backup_report(MonoTime now) const {
    constexpr std::size_t most_problems = 10;  // a request to the daemon is short
    constexpr Duration longest_delay = std::chrono::minutes{10};
    const Report own = report();
    BackupReport backup{.problems = own.problems};
    backup.problems.resize(std::min(backup.problems.size(), most_problems));
    backup.is_overdue =
        std::chrono::seconds{unsent_seconds(now)} > context.policy.every + longest_delay;
    for (const auto& [topic, sent] : context.ledger.own) {
        if (sent.phase != OwnTopic::Phase::synced || sent.sha256.empty()) continue;
        // The server may have lost what it had.
        const Entry* const entry = find_entry(ownership.head().topics, topic);
        if (!ownership.has_head() || (entry != nullptr && entry->sha256 == sent.sha256))
            backup.sent.push_back(backup_mark(topic, sent.revision));
    }
    if (site.head() == nullptr) return backup;
    for (const Entry& entry : site.head()->topics) {
        if (!context.policy.receives(entry.topic)) continue;
        backup.site.only = ++backup.site.count == 1 ? entry.topic : "";
        if (std::ranges::count(own.received, Report::Received{entry.topic, entry.sha256}) == 0)
            ++backup.site.outdated;
    }
    return backup;
}

Link::Link(
    const Policy& policy, Stream& stream, Daemon& daemon, Host& host, std::optional<Ledger> ledger)
    : policy_(policy), stream_(stream), daemon_(daemon), host_(host), saved_(std::move(ledger)) {}

Link::~Link() = default;

Due Link::step(MonoTime now) {
    if (!follow_daemon(now)) return feed_due_;
    return incarnation_->step(now).map([this, now](MonoTime due) {
        if (now >= report_due_) report_backup({}, now);
        return std::min(due, feed_due_);
    });
}

void Link::step_offline(const std::string& reason, MonoTime now) {
    if (!follow_daemon(now)) return;
    // A ledger that cannot be saved ends the next connection, with its error.
    std::ignore = incarnation_->leftovers.step(now);
    if (!reason.empty()) report_backup(reason, now);
}

void Link::report_backup(const std::string& down_reason, MonoTime now) {
    constexpr std::size_t longest_reason = 1'024;
    report_due_ = feed_due_;
    BackupReport report = incarnation_->backup_report(now);
    report.down_reason = down_reason.substr(0, longest_reason);
    if (report == reported_ && now < reported_at_ + backup_report_period) return;
    daemon_.report_backup(report);
    reported_ = std::move(report);
    reported_at_ = now;
}

void Link::on_connected() {
    if (!incarnation_) return;
    incarnation_->ownership.forget_head();
    incarnation_->site.read_again();
}

void Link::on_announcement(ByteView bytes) {
    if (incarnation_) incarnation_->site.on_announcement(bytes);
}

void Link::adopt() {
    if (incarnation_) saved_ = std::move(incarnation_->context.ledger);
    incarnation_.reset();
    is_adopting_ = true;
    feed_due_ = {};
}

// False while the daemon does not answer.
bool Link::follow_daemon(MonoTime now) {
    if (now < feed_due_) return daemon_error_.empty();
    feed_due_ =
        now + std::clamp<Duration>(
                  policy_.every / 10, std::chrono::milliseconds{100}, std::chrono::seconds{2});
    auto feed = daemon_.feed();
    if (!feed) {
        const std::string reason = feed.error().text();
        if (std::exchange(daemon_error_, reason) != reason)
            host_.report({"DaemonUnavailable", Severity::warning, {{"reason", reason}}});
        return false;
    }
    if (!std::exchange(daemon_error_, {}).empty())
        host_.report({"DaemonAvailable", Severity::notice});
    if (incarnation_ && incarnation_->context.ledger.store == feed->store) {
        incarnation_->context.store.update(*std::move(feed));
        incarnation_->has_new_feed = true;
    } else {
        begin_incarnation(*std::move(feed));
    }
    return true;
}

void Link::begin_incarnation(Feed feed) {
    Ledger ledger = std::exchange(saved_, std::nullopt).value_or(Ledger{});
    const bool is_same_store = ledger.store == feed.store;
    const bool is_same_member = is_same_store && ledger.name == policy_.name;
    if (std::exchange(is_adopting_, false) || !is_same_member) {
        const Ledger former =
            std::exchange(ledger, {policy_.name, feed.store, to_id(host_.random())});
        if (is_same_member) {
            ledger.own = adopted_topics(former);
            ledger.leftovers = former.leftovers;
            ledger.unrestored = former.unrestored;
        } else if (is_same_store) {
            ledger.leftovers = find_leftovers(former, feed, policy_);
        }
        host_.report({"NewIncarnation",
                      Severity::notice,
                      {{"name", ledger.name}, {"incarnation", ledger.incarnation}}});
    }
    incarnation_ = std::make_unique<Incarnation>(Context{policy_,
                                                         stream_,
                                                         host_,
                                                         std::move(ledger),
                                                         LocalStore(daemon_, std::move(feed)),
                                                         Problems(host_),
                                                         Pacer(policy_.max_rate)});
}

}  // namespace durability::fleet
