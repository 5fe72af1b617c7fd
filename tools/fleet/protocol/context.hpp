// What the parts of a link share: the ledger, the view of the local store, and standing problems.
#pragma once

#include "fleet/protocol/policy.hpp"
#include "fleet/protocol/ports.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace durability::fleet {

// When a step has more to do. An error ends the connection.
using Due = Result<MonoTime>;
inline constexpr MonoTime never = MonoTime::max();

// Problems that last. Each is an event when it begins or changes, and is listed in the head.
class Problems {
  public:
    explicit Problems(Host& host) : host_(host) {}

    // `topic` is empty for a problem of the whole link. `event` is a string literal.
    void raise(std::string_view event, const std::string& topic, const std::string& reason);
    void clear(std::string_view event, const std::string& topic);
    // Clears the problems of this kind for all but `topics`.
    void keep_only(std::string_view event, const std::vector<std::string>& topics);
    [[nodiscard]] std::vector<std::string> texts() const;

  private:
    Host& host_;
    std::map<std::pair<std::string_view, std::string>, std::string> reasons_;
};

// One store of the daemon, as of the last feed. get() and put() fail if the daemon has another
// store afterwards, so that an empty new store is never taken for a delete.
class LocalStore {
  public:
    LocalStore(Daemon& daemon, Feed feed) : daemon_(daemon), feed_(std::move(feed)) {}

    // `feed` is of the same store.
    void update(Feed feed) { feed_ = std::move(feed); }
    [[nodiscard]] const std::vector<FeedTopic>& topics() const { return feed_.topics; }
    [[nodiscard]] std::uint32_t domain() const { return feed_.domain; }
    [[nodiscard]] const FeedTopic* find(const std::string& topic) const;
    // Empty for a topic without samples.
    [[nodiscard]] Revision revision(const std::string& topic) const;
    // False while the topic is damaged or in memory: samples can then vanish without a delete.
    [[nodiscard]] bool is_reliable(const std::string& topic) const;

    [[nodiscard]] const FeedPins& pins() const { return feed_.pins; }

    Result<Daemon::State> get(const std::string& topic);
    // Fails unless the version is still that pin afterwards. `pin` must not refer into pins().
    Result<Daemon::State> get_pin(const FeedPin& pin);
    Result<PutOutcome> put(const std::string& topic, ByteView file, const PutOptions& options);
    Result<PutOutcome> put_live_part(const std::string& topic,
                                     ByteView file,
                                     const PutOptions& options,
                                     const PutOutcome& refusal);

  private:
    Result<PutOutcome> after_put(Result<PutOutcome> outcome);
    Status refresh();

    Daemon& daemon_;
    Feed feed_;
};

// Spaces transfers so that they keep to a rate.
class Pacer {
  public:
    explicit Pacer(std::uint64_t bytes_per_second) : rate_(bytes_per_second) {}

    [[nodiscard]] MonoTime ready() const { return ready_; }
    void charge(std::size_t bytes, MonoTime now);

  private:
    std::uint64_t rate_;
    MonoTime ready_{};
};

// When each topic may be tried again: after a second, and then ever more rarely.
class Backoff {
  public:
    explicit Backoff(Duration longest) : longest_(longest) {}

    [[nodiscard]] MonoTime due(const std::string& topic) const;
    [[nodiscard]] bool has_failed(const std::string& topic) const {
        return topics_.contains(topic);
    }
    // Returns the number of failures in a row.
    unsigned fail(const std::string& topic, MonoTime now);
    void reset(const std::string& topic) { topics_.erase(topic); }

  private:
    struct Attempts {
        unsigned failures{0};
        MonoTime due{};
    };
    Duration longest_;
    std::map<std::string, Attempts> topics_;
};

struct Context {
    const Policy& policy;
    Stream& stream;
    Host& host;
    Ledger ledger;
    LocalStore store;
    Problems problems;
    Pacer down;  // restoring and receiving share the rate

    [[nodiscard]] Status save() const { return host.save(ledger); }
    // Warns if a put's content is stored but not served.
    void note_withheld(const std::string& topic, const PutOutcome& outcome) const;
};

}  // namespace durability::fleet
