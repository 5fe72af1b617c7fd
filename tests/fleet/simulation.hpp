// A fleet in one thread: real links, a stream in memory that can fail, and simulated time.
#pragma once

#include "fleet/protocol/head.hpp"
#include "fleet/protocol/link.hpp"
#include "memory_daemon.hpp"

#include <functional>
#include <list>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace durability::fleet {

struct StreamContent {
    std::map<std::string, Stream::Message> messages;
    std::uint64_t sequence{0};

    [[nodiscard]] std::uint64_t bytes() const;
};

class Simulation;

// One computer, with its own connection to the stream.
class Member final : public Host, public Stream {
  public:
    Member(Simulation& simulation, Policy settings);

    Policy policy;
    MemoryDaemon daemon;
    std::optional<Ledger> ledger;  // as saved
    bool is_online{true};
    unsigned percent_failing{0};  // of requests; half of the failed writes take effect
    std::optional<StreamContent> lagging_replica;  // answers the reads, if any
    std::uint64_t bytes_up{0};
    std::uint64_t bytes_down{0};

    // Also stands for a crash, and the start after it.
    void start();
    void stop() { link_.reset(); }
    // A new card.
    void wipe();
    [[nodiscard]] Link& link() { return *link_; }
    [[nodiscard]] std::size_t count(std::string_view event) const;

    // Returns when the link is due again.
    MonoTime step(MonoTime now);
    void announce(ByteView head);

    Status save(const Ledger& saved) override;
    void report(const LinkEvent& event) override { events_.emplace_back(event.name); }
    std::uint64_t random() override;
    Result<std::optional<Message>> read(const std::string& subject) override;
    Result<std::uint64_t> write(const std::string& subject,
                                ByteView bytes,
                                std::optional<std::uint64_t> expected) override;
    Result<std::optional<std::uint64_t>> sequence_of(const std::string& subject) override;
    [[nodiscard]] bool is_server_alive() const override;

  private:
    [[nodiscard]] bool fails();

    Simulation& simulation_;
    std::optional<Link> link_;
    MonoTime due_{};
    std::vector<std::string> events_;
};

class Simulation {
  public:
    explicit Simulation(std::uint64_t seed = 1) : random(seed) {}

    std::mt19937_64 random;
    StreamContent stream;
    std::uint64_t max_bytes{UINT64_MAX};
    bool has_quorum{true};  // without it, the stream is only read
    std::list<Member> members;
    std::function<void()> check;  // called after each step of a member

    // The member is started. It sends every second, at 1 MiB a second.
    Member& add(std::string name,
                std::vector<std::string> send,
                std::vector<std::string> receive = {});
    // Not started.
    Member& copy_card(const Member& original);

    // False if the condition does not come true within `most`.
    bool run_until(const std::function<bool()>& condition,
                   Duration most = std::chrono::minutes{10});
    void run_for(Duration duration);
    [[nodiscard]] MonoTime now() const { return now_; }

    [[nodiscard]] Head head(std::string_view member) const;
    // What a reader would assemble: empty without an entry, and "torn" if it has not the hash.
    [[nodiscard]] std::string stored(std::string_view member,
                                     const std::string& topic,
                                     bool is_former = false) const;
    // The same for the topic's versions, oldest first.
    [[nodiscard]] std::vector<std::string> versions(std::string_view member,
                                                    const std::string& topic) const;
    [[nodiscard]] std::string assemble(std::string_view member, const Entry& entry) const;

  private:
    MonoTime now_{std::chrono::hours{1}};
};

}  // namespace durability::fleet
