// What a row is measured with: a directory and a DDS domain of its own, the daemon, stock peers.
// Every wait has a deadline; what does not happen in time throws std::runtime_error with the output
// of the process that failed.
#pragma once

#include "support/keystore.hpp"
#include "support/process.hpp"

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::bench {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using Words = std::vector<std::string>;

enum class Vendor {
    cyclone,
    fastdds
};
[[nodiscard]] std::string_view name(Vendor vendor);

// Of the RTPS standard: where the ports of domain 0 begin.
inline constexpr std::uint16_t standard_port_base = 7'400;
// Longest wait for one step of a benchmark.
inline constexpr auto patience = 180s;
// What a living writer has for its late readers. A Fast DDS writer on a busy machine may never get
// a large history across.
inline constexpr auto living_patience = 30s;

// What a reader of the peers said at its end, in milliseconds since it was matched.
struct Reading {
    double first_ms{};
    double last_ms{};
    double joined_ms{};  // the last one, since the reader was created
    double rate{};       // samples a second from its first to its last
};

// What the daemon is told to do: `store.sync`, and the rule for every topic.
struct Service {
    std::string sync{"commit"};
    std::string history{"history: keep_all, max_samples: unlimited"};
    std::string storage{"disk"};
    std::string after{"any_end"};
    std::string flush{"0s"};
    bool secured{false};             // the daemon and all peers, with the governance of SROS 2
    bool has_packaged_rules{false};  // and cover for all topics, instead of the above; in domain 0
};

// What a daemon retains, over all topics.
struct Retained {
    std::uint64_t samples{0};
    std::uint64_t bytes{0};  // serialized
    std::uint64_t disk_written{0};
};

class World {
  public:
    explicit World(const std::string& parent, const Service& service = {});
    World(const World&) = delete;
    World& operator=(const World&) = delete;
    ~World();

    [[nodiscard]] std::uint32_t domain() const { return domain_; }
    [[nodiscard]] std::filesystem::path directory() const { return directory_; }
    [[nodiscard]] std::filesystem::path state_directory() const { return directory_ / "state"; }

    // From now on every peer gets these options too.
    void add_peer_options(const Words& options) {
        peer_options_.insert(peer_options_.end(), options.begin(), options.end());
    }

    // From now on processes start by this command, such as nsenter, and use this address and its
    // interface in place of loopback.
    void move_to(Words entry, std::string interface, std::string address);

    // Before either daemon starts: both become the members of one set, in the domain of `first`.
    void join(const World& first);

    // Starts the daemon and waits until it serves; answers the seconds that took.
    double start_daemon();
    // SIGTERM and SIGKILL; both return when it has ended.
    void stop_daemon();
    void kill_daemon();
    [[nodiscard]] test::Process& daemon() { return *daemon_; }
    [[nodiscard]] Retained retained() const;
    // Throws when the daemon has not kept exactly so many.
    void need_retained(std::uint64_t samples) const;
    // Bytes of all files of the store.
    [[nodiscard]] std::uint64_t stored_bytes() const;

    std::unique_ptr<test::Process> publisher(Vendor vendor, const Words& options) const;
    std::unique_ptr<test::Process> subscriber(Vendor vendor, const Words& options) const;
    std::unique_ptr<test::Process> start(const std::string& program, Words arguments) const;

    // Options of a writer whose whole history is to be kept, by itself and by the daemon.
    [[nodiscard]] static Words latched(std::uint32_t count, std::uint32_t size);
    // Such a writer that has written everything, and stays.
    std::unique_ptr<test::Process> living_writer(Vendor vendor,
                                                 std::uint32_t count,
                                                 std::uint32_t size) const;
    // Late readers of such a history, at once and each a process, run to their end; answers the
    // slowest. Throws when one did not get each sample once.
    Reading join_late(Vendor vendor, std::uint32_t expected, std::uint32_t readers = 1) const;
    // The same of a writer that may never get its history across: nothing after `timeout`.
    std::optional<Reading> join_living(Vendor vendor,
                                       std::uint32_t expected,
                                       std::uint32_t readers = 1,
                                       std::chrono::seconds timeout = living_patience) const;
    // Lets such a writer, alone with the daemon, write everything and end.
    void leave_history(Vendor vendor, std::uint32_t count, std::uint32_t size);

    // A Fast DDS writer that puts each sample into a database of its own (SQLite), and stays.
    std::unique_ptr<test::Process> database_writer(std::uint32_t count, std::uint32_t size) const;
    [[nodiscard]] std::filesystem::path database() const { return directory_ / "fastdds.db"; }

  private:
    using Processes = std::vector<std::unique_ptr<test::Process>>;
    Processes late_readers(Vendor vendor,
                           std::uint32_t expected,
                           std::uint32_t readers,
                           std::chrono::seconds timeout) const;

    std::uint32_t domain_;
    std::filesystem::path directory_;
    Words peer_options_;
    Words entry_;
    std::string interface_{"lo"};
    std::optional<test::Keystore> keystore_;
    std::unique_ptr<test::Process> daemon_;
};

// The line that holds `text`, or a throw.
std::string need_line(test::Process& process, std::string_view text);
// The process ends with status 0, or a throw.
void need_end(test::Process& process);
[[nodiscard]] double need_resident_kib(const test::Process& process);
// A reader that ended: judged and read.
Reading reading(const test::Process& reader, std::uint32_t expected);

}  // namespace durability::bench
