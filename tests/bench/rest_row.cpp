// P11: what the daemon costs when nobody publishes anything.
#include "numbers.hpp"
#include "rows.hpp"
#include "sim/udp_peers.hpp"
#include "world.hpp"

#include "base/clock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

namespace durability::bench {
namespace {

constexpr int rest_publishers = 10;
constexpr int topics_each = 10;
constexpr int rest_readers = 20;
constexpr double rest_target = 0.3;  // of a Cyclone DDS reader's processor time

double cpu_seconds(const test::Process& process) {
    const auto seconds = process.cpu_seconds();
    if (!seconds)
        throw std::runtime_error("a process ended before its use of a processor was measured");
    return *seconds;
}

// A robot that stands still: each topic has its last sample, and each reader has read it.
void settle(test::Peers& peers) {
    std::vector<std::pair<test::Application*, test::ModelWriter*>> writers;
    test::EndpointChoice choice;
    const auto name_topic = [&](int number) { choice.topic = fmt::format("rest/{}", number); };
    for (int i = 0; i < rest_publishers; ++i) {
        test::Application& application = peers.start(vendor::eclipse);
        for (int n = 0; n < topics_each; ++n) {
            name_topic(i * topics_each + n);
            writers.emplace_back(&application, &application.create_writer(choice, system_now()));
        }
    }
    const auto all = [&](auto holds) {
        return [&writers, holds] {
            return std::ranges::all_of(writers,
                                       [&](const auto& one) { return holds(*one.second); });
        };
    };
    if (!peers.run_until(all([](const auto& writer) { return writer.matched() > 0; }), patience))
        throw std::runtime_error("the daemon does not know all topics");
    for (const auto& [application, writer] : writers)
        application->write(*writer, system_now(), 100);
    std::vector<const test::AppReader*> listening;
    for (int i = 0; i < rest_readers; ++i) {
        name_topic(i * rest_publishers * topics_each / rest_readers);
        listening.push_back(&peers.start(vendor::eclipse).create_reader(choice, system_now()));
    }
    const bool settled = peers.run_until(
        [&] {
            return all([](const auto& writer) { return writer.all_acknowledged(); })() &&
                   std::ranges::all_of(listening,
                                       [](const auto* reader) { return reader->count() > 0; });
        },
        patience);
    if (!settled) throw std::runtime_error("the applications do not come to rest");
    peers.run(2s);
}

}  // namespace

Lines rest(const Settings& settings) {
    const Duration window = std::max<Duration>(Duration{10s} / settings.divisor, 1s);
    World world(settings.directory);
    world.start_daemon();
    test::Peers peers(standard_port_base, 0, world.domain());
    // In the same seconds, since it hears the same announcements.
    const auto stock = world.subscriber(Vendor::cyclone, {"--topic", "rest/0", "--stay"});
    settle(peers);
    std::vector<double> theirs;
    std::vector<double> ours;
    for (std::size_t i = 0; i < settings.runs; ++i) {
        const double their_start = cpu_seconds(*stock);
        const double our_start = cpu_seconds(world.daemon());
        const auto started = Clock::now();
        peers.run(window);
        const double seconds = std::chrono::duration<double>(Clock::now() - started).count();
        theirs.push_back(100 * (cpu_seconds(*stock) - their_start) / seconds);
        ours.push_back(100 * (cpu_seconds(world.daemon()) - our_start) / seconds);
        if (settings.verbose)
            say(fmt::format("  {:.2f} %, ours {:.2f} %", theirs.back(), ours.back()));
    }
    world.stop_daemon();
    return {{"P11",
             fmt::format("{} topics, {} readers, nothing published: share of a processor",
                         rest_publishers * topics_each,
                         rest_readers),
             fmt::format("one Cyclone reader {:.2f} %", median(theirs)),
             fmt::format("{:.2f} %", median(ours)),
             fmt::format("{:.2f}", median(theirs) / median(ours)),
             fmt::format("{:.2f} %", rest_target * median(theirs)),
             at_most(median(ours), rest_target * median(theirs))}};
}

}  // namespace durability::bench
