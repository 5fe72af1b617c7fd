#include "runtime/transfers.hpp"

#include "base/byte_writer.hpp"
#include "base/clock.hpp"
#include "base/md5.hpp"
#include "service/domain_service.hpp"
#include "service/report/backup_watch.hpp"
#include "service/report/naming.hpp"
#include "service/report/put_confinement.hpp"
#include "service/topics/put_handler.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <utility>

namespace durability::runtime {
namespace {

std::string state_of_feed(const Feed& feed) {
    Buffer all(feed.store.begin(), feed.store.end());
    ByteWriter out(all);
    for (const FeedTopic& topic : feed.topics) {
        out.u64(topic.topic.size());
        all.insert(all.end(), topic.topic.begin(), topic.topic.end());
        out.u64(topic.revision.newest);
        out.u64(topic.revision.samples);
        out.u8(static_cast<std::uint8_t>(topic.storage));
        for (const bool flag : {topic.is_damaged, topic.is_protected, topic.has_local_writer})
            out.u8(flag ? 1 : 0);
    }
    const FeedPins& pins = feed.pins;
    for (const FeedPin& pin : pins.pinned) {
        out.u64(pin.number);
        all.insert(all.end(), pin.id.begin(), pin.id.end());
    }
    for (const std::string& id : pins.unpinned)
        all.insert(all.end(), id.begin(), id.end());
    return to_hex(md5(all));
}

tl::unexpected<Error> put_has_ended() {
    return fail(Errc::unavailable, "the put has ended");
}

}  // namespace

void Transfers::feed(const std::optional<FleetTopics>& fleet,
                     std::function<void(Result<Feed>)> done) {
    if (fleet) {
        service_->set_fleet_topics(*fleet);
        turn_();
    }
    requests_.send<store::TopicsListed>(
        store::ListTopics{0, fleet ? Authors::own : Authors::all},
        [this, done = std::move(done)](Result<Feed> feed) {
            if (!feed) return done(std::move(feed));
            feed->domain = service_->domain();
            for (FeedTopic& topic : feed->topics) {
                for (const service::ServedGroup* group : service_->groups().of_topic(topic.topic))
                    topic.has_local_writer = topic.has_local_writer || !group->writers.empty();
            }
            feed->state = state_of_feed(*feed);
            done(std::move(feed));
        });
}

void Transfers::on_backup_report(BackupReport report) {
    if (!service_->announced()) return;  // its record may not be read yet; the link repeats it
    service_->backup().on_report(std::move(report), system_now());
    turn_();
}

void Transfers::refresh_backup_status() {
    if (!service_->backup().has_link()) return;
    requests_.send<store::TopicsListed>(store::ListTopics{0, Authors::own},
                                        [this](Result<Feed> feed) {
                                            if (feed) own_topics_ = std::move(feed->topics);
                                        });
}

std::optional<BackupStatus> Transfers::backup_status() const {
    if (!service_->backup().has_link()) return std::nullopt;
    return service_->backup().status(own_topics_, system_now());
}

void Transfers::get(const std::string& topic,
                    std::uint64_t version,
                    Authors authors,
                    const Piece& before,
                    std::function<void(Result<Piece>)> done) {
    store::ReadContent command{0, topic, before.snapshot, version, authors};
    const bool begins_upload = authors == Authors::own && version == 0 && !before.snapshot;
    const MonoTime until =
        begins_upload ? service::name_awaited_until(service_->view(), topic) : MonoTime::min();
    if (until <= system_now().mono)
        return requests_.send<store::ContentRead>(std::move(command), std::move(done));
    gets_.push_back({std::move(command), std::move(done), until});
    turn_();  // arms the timer
}

void Transfers::resume_gets(MonoTime now) {
    for (WaitingGet& get : std::exchange(gets_, {})) {
        if (now <
            std::min(get.until, service::name_awaited_until(service_->view(), get.command.topic))) {
            gets_.push_back(std::move(get));
        } else {
            requests_.send<store::ContentRead>(std::move(get.command), std::move(get.done));
        }
    }
}

MonoTime Transfers::next_deadline() const {
    return gets_.empty() ? MonoTime::max()
                         : std::ranges::min_element(gets_, {}, &WaitingGet::until)->until;
}

Result<std::uint64_t> Transfers::begin_put(const TopicDescription& content,
                                           const PutOptions& options) {
    if (puts_.size() >= max_puts)
        return fail(Errc::unavailable,
                    fmt::format("{} other puts are in progress; try again", max_puts));
    std::random_device random;
    const std::uint64_t id = std::uniform_int_distribution<std::uint64_t>()(random);
    // A version is never served. The rules are checked when a rollback makes it current.
    auto plan = options.mode == PutMode::pin
                    ? Result<store::BeginPut>(store::BeginPut{.id = id,
                                                              .description = content,
                                                              .mode = options.mode,
                                                              .dry_run = options.dry_run,
                                                              .stood = options.stood})
                    : service_->puts().plan(content, options, id);
    if (!plan) return tl::unexpected(plan.error());
    plan->now = system_now().wall;
    auto put = std::make_shared<service::PendingPut>(
        *plan,
        options.origin,
        service_->config().limits.sample_size,
        options.is_confined || service::is_put_confined(service_->view(), content.topic));
    if (!requests_.tell(*std::move(plan))) return put_has_ended();
    puts_.emplace(id, std::move(put));
    return id;
}

void Transfers::add(std::uint64_t id, Buffer piece, std::function<void(Status)> done) {
    const auto found = puts_.find(id);
    if (found == puts_.end()) return done(put_has_ended());
    found->second->inspect(piece);
    requests_.send<store::PutAnswered>(
        store::PutSamples{0, id, std::move(piece)},
        [this, put = found->second, done = std::move(done)](Result<store::PutResult> result) {
            if (!result) {
                abort(put->id);
                return done(tl::unexpected(result.error()));
            }
            put->arrivals = std::move(result->arrivals);
            done({});
        });
}

void Transfers::commit(std::uint64_t id, std::function<void(Result<PutOutcome>)> done) {
    const auto found = puts_.find(id);
    if (found == puts_.end()) return done(put_has_ended());
    // What live writers have sent so far reaches the store first.
    turn_();
    requests_.send<store::PutAnswered>(
        service_->puts().commit_command(*found->second, system_now().mono),
        [this, put = found->second, done = std::move(done)](
            const Result<store::PutResult>& result) {
            abort(put->id);
            if (!result) return done(tl::unexpected(result.error()));
            done(service_->puts().on_answer(*put, *result, system_now()));
        });
}

void Transfers::abort(std::uint64_t id) {
    if (puts_.erase(id) != 0) std::ignore = requests_.tell(store::AbortPut{id});
}

void Transfers::versions(store::AskVersions request, std::function<void(Result<Histories>)> done) {
    request.now = system_now().wall;
    // What live writers have sent so far reaches the store first.
    turn_();
    requests_.send<store::VersionsAnswered>(
        std::move(request),
        [domain = service_->domain(), done = std::move(done)](Result<TopicHistory> history) {
            if (!history) return done(tl::unexpected(history.error()));
            history->domain = domain;
            done(Histories{{*std::move(history)}});
        });
}

}  // namespace durability::runtime
