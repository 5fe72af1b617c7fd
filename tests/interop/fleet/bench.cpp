// The benchmarks of durability-fleet; `tools/bench fleet` runs them. Prints tables in Markdown.
//   fleet_bench [recording | backup | update]
#include "../../fleet/memory_daemon.hpp"
#include "computer.hpp"
#include "fleet/nats/jetstream.hpp"
#include "fleet/protocol/head.hpp"
#include "fleet/protocol/link.hpp"

#include "base/clock.hpp"
#include "support/netns.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <list>
#include <random>
#include <thread>

#include <sys/resource.h>

namespace durability::interop {
namespace {

constexpr std::size_t mebibyte = 1024 * 1024;

double seconds_since(MonoTime start) {
    return std::chrono::duration<double>(system_now().mono - start).count();
}

double median(std::vector<double> values) {
    std::ranges::sort(values);
    return values[values.size() / 2];
}

template <class Condition>
void need(const char* what, Condition condition) {
    if (!test::wait_until(condition, patience))
        throw std::runtime_error(fmt::format("waited in vain for {}", what));
}

// Samples acknowledged a second. The first sample, which waits for discovery, is not measured.
double record(Computer& robot, const std::string& topic) {
    constexpr unsigned samples = 100'000;
    const auto writer = robot.world().publisher(Vendor::cyclone,
                                                {"--topic",
                                                 topic,
                                                 "--durability",
                                                 "persistent",
                                                 "--count",
                                                 "1",
                                                 "--size",
                                                 "1024",
                                                 "--wait-matched",
                                                 "1",
                                                 "--bench"});
    const auto await = [&writer](const std::string& text) {
        if (!writer->wait_line(text, patience)) throw std::runtime_error(writer->output());
    };
    await("BENCH ");
    const MonoTime start = system_now().mono;
    writer->write_line(fmt::format("write {}", samples));
    writer->write_line("wait_acks");
    await(fmt::format("ACKED {}", samples + 1));
    const double seconds = seconds_since(start);
    meet(*writer, Fate::ended);
    return samples / seconds;
}

void measure_recording() {
    constexpr int pairs = 7;
    fmt::print(
        "| Recording 100,000 samples of 1 KiB, while the link | alone /s | with link /s | ratio "
        "(target 0.95) |\n| --- | --- | --- | --- |\n");
    for (const bool is_sent : {false, true}) {
        const NatsServers servers;
        servers.set_up();
        Computer robot(servers, "r1");
        if (!is_sent) robot.publish({1, large_map});
        const std::string topic = is_sent ? "rt/map" : "rt/other_map";
        std::vector<double> alone;
        std::vector<double> linked;
        for (int pair = 0; pair < pairs; ++pair) {
            alone.push_back(record(robot, topic));
            robot.start_link("1MiB");
            ::setpriority(PRIO_PROCESS, static_cast<id_t>(robot.link_pid()), 10);  // as in its unit
            robot.await("event=LinkUp");
            linked.push_back(record(robot, topic));
            robot.kill_link();
        }
        fmt::print("| {} | {:.0f} | {:.0f} | {:.2f} |\n",
                   is_sent ? "sends the recorded topic each second"
                           : "compresses 30 MB, and sends 1 MiB/s",
                   median(alone),
                   median(linked),
                   median(linked) / median(alone));
    }
}

void measure_first_backup() {
    fmt::print("\n| Topics of 100 B | s until the first backup is complete |\n| --- | --- |\n");
    for (const unsigned topics : {20U, 200U}) {
        const NatsServers servers;
        servers.set_up();
        Computer robot(servers, "r1");
        for (unsigned topic = 0; topic < topics; ++topic)
            robot.publish({topic, 100}, fmt::format("rt/n{}_map", topic));
        robot.send("'/n*'");
        const MonoTime start = system_now().mono;
        robot.start_link();
        for (unsigned topic = 0; topic < topics; ++topic)
            robot.await("event=TopicSent");
        fmt::print("| {} | {:.2f} |\n", topics, seconds_since(start));
    }
}

// The real protocol and NATS client on a thread of their own, with a daemon in memory.
class SimulatedMember final : public fleet::Host {
  public:
    SimulatedMember(fleet::Policy policy, std::atomic<std::size_t>& received)
        : settings_{std::move(policy), {{"127.0.0.1"}}, {}, {}},
          received_(received),
          thread_([this](const std::stop_token& stop) { run(stop); }) {}

    void publish(std::size_t size) { to_publish_ = size; }
    void request_stop() { thread_.request_stop(); }

    Status save(const fleet::Ledger& /*ledger*/) override { return {}; }
    void report(const fleet::LinkEvent& event) override {
        if (event.name == "TopicReceived") ++received_;
    }
    std::uint64_t random() override { return random_(); }

  private:
    void run(const std::stop_token& stop) {
        fleet::JetStream stream(settings_);
        fleet::Link link(settings_.policy, stream, daemon_, *this, std::nullopt);
        while (!stop.stop_requested()) {
            if (!stream.connect(0) ||
                !stream.connection().subscribe(fleet::head_subject(fleet::site_name))) {
                std::this_thread::sleep_for(1s);
                continue;
            }
            link.on_connected();
            while (!stop.stop_requested() && step(link, stream.connection())) {
            }
        }
    }

    bool step(fleet::Link& link, fleet::Connection& connection) {
        if (const std::size_t size = to_publish_.exchange(0); size > 0)
            daemon_.publish("site_map", fleet::to_id(random()) + std::string(size - 16, 'm'));
        const fleet::Due due = link.step(system_now().mono);
        if (!due) return false;
        const auto heard = connection.wait(*due - system_now().mono);
        if (heard && *heard) link.on_announcement(heard->value_or(Buffer{}));
        return heard.has_value();
    }

    fleet::Settings settings_;
    fleet::MemoryDaemon daemon_;
    std::mt19937_64 random_{std::random_device{}()};
    std::atomic<std::size_t> to_publish_{0};
    std::atomic<std::size_t>& received_;
    std::jthread thread_;  // last: it uses everything above
};

void measure_update(std::size_t robots, const std::vector<std::size_t>& sizes) {
    const test::ScratchFolder storage;
    test::Process server({"/usr/sbin/nats-server",
                          {"--addr", "127.0.0.1", "--jetstream", "--store_dir", storage.path()},
                          {}});
    if (!server.wait_line("Server is ready", patience)) throw std::runtime_error(server.output());
    need_success({test::program_path("durability-fleet"),
                  {"setup",
                   "--config",
                   storage.write("fleet.yaml", "name: site\nservers: 127.0.0.1\ntls: none\n")},
                  {}});
    std::atomic<std::size_t> received{0};
    std::list<SimulatedMember> members;
    SimulatedMember& site = members.emplace_back(
        fleet::Policy{"site", {{"site_map"}}, {}, 100ms, UINT64_MAX}, received);
    for (std::size_t i = 0; i < robots; ++i)
        members.emplace_back(
            fleet::Policy{fmt::format("r{}", i), {}, {{"site_map"}}, 10s, UINT64_MAX}, received);
    const auto update = [&](std::size_t size) {
        received = 0;
        const MonoTime start = system_now().mono;
        site.publish(size);
        need("every robot to have the map", [&] { return received >= robots; });
        return seconds_since(start);
    };
    update(100);  // every robot is connected afterwards
    for (const std::size_t size : sizes) {
        const double seconds = update(size);
        const double gibibytes = static_cast<double>(robots * size) / (1024 * mebibyte);
        fmt::print("| {} | {} MiB | {:.2f} | {:.2f} | {:.1f} |\n",
                   robots,
                   size / mebibyte,
                   gibibytes,
                   seconds,
                   seconds / gibibytes);
    }
    for (SimulatedMember& member : members)
        member.request_stop();
}

}  // namespace
}  // namespace durability::interop

int main(int argc, char** argv) {
    using namespace durability::interop;
    const std::string row = argc > 1 ? argv[1] : "";
    if (argc > 2 || (!row.empty() && row != "recording" && row != "backup" && row != "update")) {
        fmt::print(stderr, "usage: fleet_bench [recording | backup | update]\n");
        return 64;
    }
    durability::test::enter_private_network();
    std::ignore = std::signal(SIGPIPE, SIG_IGN);
    rlimit files{};
    ::getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
    try {
        if (row.empty() || row == "recording") measure_recording();
        if (row.empty() || row == "backup") measure_first_backup();
        if (!row.empty() && row != "update") return 0;
        fmt::print(
            "\n| Robots | Site's map | GiB sent | s until all have it | s/GiB |\n| --- | --- | --- "
            "| --- | --- |\n");
        measure_update(100, {5 * mebibyte, 10 * mebibyte, 30 * mebibyte});
        measure_update(1'000, {mebibyte, 3 * mebibyte});
        return 0;
    } catch (const std::exception& error) {
        fmt::print(stderr, "fleet_bench: {}\n", error.what());
        return 1;
    }
}
