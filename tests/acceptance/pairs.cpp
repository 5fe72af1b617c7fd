#include "acceptance/pairs.hpp"

#include "sim/forgeries.hpp"
#include "sim/udp_peers.hpp"

#include "base/clock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <stdexcept>
#include <thread>
#include <vector>

namespace durability::acceptance {
namespace {

using namespace std::chrono_literals;

constexpr auto pair_patience = 60s;
constexpr int samples = 20;

// `served_groups` of 0 leaves that limit at its default.
std::string keep_all(std::uint32_t served_groups = 0) {
    return fmt::format(
        "topics: [{{ topic: \"*\", contract: {{ history: keep_all }} }}]\n"
        "limits: {{ remote_writers: 20000{} }}\n",
        served_groups == 0 ? "" : fmt::format(", served_groups: {}", served_groups));
}

double median(std::vector<double>& values) {
    std::ranges::sort(values);
    return values.empty() ? 0 : values[values.size() / 2];
}

// Called often; what is forged is in the name of the writer.
using Disturbance = std::function<void(test::Peers&, const Guid& writer)>;

PairTimes measure(test::Peers& peers,
                  const InstalledDaemon& daemon,
                  std::uint64_t rounds,
                  const Disturbance& disturb = {}) {
    PairTimes times;
    std::vector<double> kept;
    std::vector<double> joined;
    std::vector<double> read;
    test::EndpointChoice choice;
    choice.durability = DurabilityKind::transient;
    for (std::uint64_t round = 0; round < rounds; ++round) {
        choice.topic = fmt::format("acceptance/pair/{}", round);
        test::Application& talker = peers.start(vendor::eclipse);
        test::ModelWriter& writer = talker.create_writer(choice, system_now());
        const auto wait_for = [&](const std::function<bool()>& done) {
            const MonoTime begun = system_now().mono;
            const bool happened = peers.run_until(
                [&] {
                    if (disturb) disturb(peers, writer.guid());
                    return done();
                },
                pair_patience);
            if (!happened) throw std::runtime_error("a genuine pair waited in vain");
            return std::chrono::duration<double, std::milli>(system_now().mono - begun).count();
        };
        wait_for([&] { return writer.matched() > 0; });
        for (int i = 0; i < samples; ++i) {
            talker.write(writer, system_now(), 1'000);
            const double took = wait_for([&] { return writer.all_acknowledged(); });
            // The daemon lets a new writer stay until its readers have met it.
            if (i > 0) kept.push_back(took);
        }
        test::Application& listener = peers.start(vendor::eprosima);
        for (std::vector<double>* times_of : {&joined, &read}) {
            const test::AppReader& reader = listener.create_reader(choice, system_now());
            times_of->push_back(wait_for([&] { return reader.count() >= samples; }));
            peers.run(20ms);
            times.exact =
                times.exact && reader.numbers_of(writer.guid()) == test::numbers(1, samples);
        }
        peers.end(listener);
        peers.end(talker);
        daemon.purge(choice.topic);
    }
    times.kept = median(kept);
    times.joined = median(joined);
    times.read = median(read);
    return times;
}

// A process with many writers that never write; lives on a thread of its own.
class Crowd {
  public:
    Crowd(std::uint16_t port_base, std::uint32_t topics) : peers_(port_base, 1) {
        test::Application& application = peers_.start(vendor::eclipse);
        test::EndpointChoice choice;
        choice.durability = DurabilityKind::transient;
        for (std::uint32_t i = 0; i < topics; ++i) {
            choice.topic = fmt::format("acceptance/announced/{}", i);
            application.announce_writer(choice);
        }
        thread_ = std::jthread([this](const std::stop_token& stop) {
            while (!stop.stop_requested())
                peers_.run(10ms);
        });
    }

  private:
    test::Peers peers_;
    std::jthread thread_;  // last: it uses the above
};

}  // namespace

PairReport beside_announced_topics(const Programs& programs,
                                   std::uint16_t port_base,
                                   std::uint64_t rounds,
                                   std::uint32_t topics,
                                   std::uint32_t served_groups) {
    const InstalledDaemon daemon(programs, port_base, keep_all(served_groups));
    test::Peers peers(port_base);
    PairReport report;
    report.alone = measure(peers, daemon, rounds);
    const Crowd crowd(port_base, topics);
    const auto are_known = [&] {
        const Limits limits = daemon.limits();
        return limits.find("limits.remote_writers")->second.used >= topics;
    };
    if (!peers.run_until(are_known, pair_patience))
        throw std::runtime_error("the daemon does not know all announced topics");
    const bool is_full = daemon.limits().at("limits.served_groups").refused > 0;
    report.beside = fmt::format("{} topics that are announced and not written{}",
                                topics,
                                is_full ? ", more than limits.served_groups" : "");
    report.crowded = measure(peers, daemon, rounds);
    return report;
}

PairReport beside_forger(const Programs& programs, std::uint16_t port_base, std::uint64_t rounds) {
    const InstalledDaemon daemon(programs, port_base, keep_all());
    test::Peers peers(port_base);
    PairReport report;
    report.beside = "a forged message each millisecond";
    report.alone = measure(peers, daemon, rounds);
    std::uint32_t sent = 0;
    MonoTime last{};
    report.crowded = measure(peers, daemon, rounds, [&](test::Peers& others, const Guid& writer) {
        const MonoTime now = system_now().mono;
        if (now - last < 1ms) return;
        last = now;
        const auto kind = sent % (test::forgery_count + 1U);
        if (kind < test::forgery_count) {
            others.send(test::forge(static_cast<test::Forgery>(kind), writer, 1 + sent % samples));
        } else {
            const auto which = static_cast<std::uint8_t>(sent / 16U);
            others.send(test::announcement(
                test::made_up_participant(which, Locator::udp_v4(0x7f000001U, 9))));
        }
        ++sent;
    });
    return report;
}

}  // namespace durability::acceptance
