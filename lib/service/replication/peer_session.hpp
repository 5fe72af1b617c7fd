// The exchange with one run of another member: which topics are to be fetched from it, and which of
// its requests and orders are being served. No I/O.
#pragma once

#include "model/status.hpp"
#include "service/replication/order_book.hpp"
#include "service/replication/order_run.hpp"
#include "service/replication/topic_fetch.hpp"

namespace durability::service {

class PeerSession {
  public:
    // `peer` is that daemon's replay participant, and `name` its name among the members.
    PeerSession(const DomainParts& parts,
                OrderBook& orders,
                GuidPrefix peer,
                std::string name,
                std::uint64_t run,
                MonoTime now)
        : parts_(parts),
          orders_(orders),
          peer_(peer),
          name_(std::move(name)),
          run_(run),
          began_(now),
          heard_(now) {}

    void fetch(const std::string& topic, MonoTime due);
    // Fetches each topic for which the peer has a replay writer.
    void list_topics(MonoTime due);
    void on_listed(const store::SamplesListed& listed);
    // The store's answer to a command with a ticket.
    void on_answer(std::uint64_t ticket, bool has_succeeded) {
        if (order_run_) order_run_->on_answer(ticket, has_succeeded);
    }
    // After an outage, the peer's list of changes may arrive later than a new reader. So the
    // reader's topic is fetched first.
    void on_reader_found(const discovery::EndpointData& reader, MonoTime now);
    // Moves fetches and requests on, and sends the message if it has changed. `own` has the fields
    // that are the same for all peers, and `others` the other members. Returns whether a fetch has
    // ended.
    bool step(const SyncMessage& own, const std::set<std::string>& others, Now now);

    [[nodiscard]] std::uint64_t run() const { return run_; }
    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] bool is_reachable() const;
    // Whether the peer's topics are known, and its orders carried out.
    [[nodiscard]] bool is_acquainted() const { return has_listed_ && !has_orders(); }
    [[nodiscard]] bool has_orders() const { return received_ && received_->orders > 0; }
    // The topics of which the peer has samples that were never fetched, or are not kept here.
    [[nodiscard]] std::set<std::string> lacking_topics() const;
    // The last change of this daemon up to which the peer has fetched everything.
    [[nodiscard]] std::uint64_t caught_up_with() const {
        return received_ ? received_->caught_up_with.value_or(0) : 0;
    }
    // Whether the peer's topics are still to be listed or fetched, its writers to be matched, or
    // its orders to be carried out.
    [[nodiscard]] bool is_busy() const {
        return !has_listed_ || !queue_.empty() || !fetches_.empty() || !awaited_.empty() ||
               has_orders();
    }
    // See PeerSync.
    [[nodiscard]] bool is_fetching(const std::string& topic, MonoTime time) const;
    // Whether the peer may have had samples for the reader at `time` that this daemon lacks.
    [[nodiscard]] bool may_have_more(const discovery::EndpointData& reader, MonoTime time) const;
    [[nodiscard]] SyncState state(std::uint64_t own_last_change) const;
    // The stored topics of which the peer's rules do not keep everything.
    [[nodiscard]] std::vector<std::string> declined_topics() const;

  private:
    // Since when the topic's oldest unfinished fetch is due. max(): there is none.
    [[nodiscard]] MonoTime due_since(const std::string& topic) const;
    void step_order(const std::set<std::string>& others, Now now);
    // Adds the orders for the peer, and what this daemon has done of the peer's.
    void add_orders(SyncMessage& message) const;
    void watch_silence();
    void read_message(std::uint64_t own_run, Now now);
    void on_message(SyncMessage message, MonoTime now);
    void start_fetches(Now now);
    bool step_fetches(Now now);
    [[nodiscard]] std::vector<SyncRequest> open_requests(std::size_t used_bytes) const;
    [[nodiscard]] std::vector<SyncReply> serve_requests(MonoTime now);

    // The peer may record writers that this daemon cannot reach or does not keep.
    struct AwaitedWriters {
        std::uint32_t count{0};
        MonoTime timeout{};
    };
    struct Served {
        std::uint64_t own_ticket{0};
        std::optional<SyncReply> reply{};
        MonoTime since{MonoTime::max()};
        bool was_delayed{false};
    };

    DomainParts parts_;
    OrderBook& orders_;
    GuidPrefix peer_;
    std::string name_;
    std::uint64_t run_;
    MonoTime began_;
    MonoTime heard_;                      // as of the last step
    MonoTime returned_{MonoTime::min()};  // from the peer's last silence
    MonoTime clock_read_{};               // when the peer's SyncMessage::clock_ns first arrived
    std::optional<OrderRun> order_run_;
    std::uint64_t carried_out_{0};
    Buffer last_read_;
    std::optional<SyncMessage> received_;
    std::optional<SyncMessage> sent_;
    std::vector<Guid> missed_exits_;  // those of the first message
    bool has_listed_{false};
    bool is_listing_overdue_{false};
    std::map<std::string, MonoTime> queue_;  // the topics that wait for a fetch, and since when
    std::map<std::string, TopicFetch> fetches_;
    std::map<std::string, MonoTime> partial_;  // see TopicFetch; with the time of the next attempt
    std::map<std::string, std::set<EntityId>> declined_;  // likewise
    std::set<std::string> declined_topics_;
    std::map<std::string, AwaitedWriters> awaited_;  // by topic
    std::map<std::uint64_t, Served> served_;         // by the peer's ticket
};

}  // namespace durability::service
