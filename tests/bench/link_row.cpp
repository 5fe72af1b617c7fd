// R5: a map to a late reader on another host, behind a link of limited rate.
#include "interop/networks.hpp"
#include "numbers.hpp"
#include "rows.hpp"
#include "world.hpp"

#include <fmt/format.h>

namespace durability::bench {
namespace {

constexpr double link_target = 0.8;

// Two hosts and a switch. The switch limits the rate and drops what its queue does not hold, so the
// sender's socket learns nothing of the bottleneck.
class ShapedLink {
  public:
    explicit ShapedLink(unsigned megabits) {
        switch_.ip(
            {"link", "add", "name", "bridge", "up", "type", "bridge", "mcast_snooping", "0"});
        plug_in(robot, "to_robot", robot_address);
        plug_in(laptop, "to_laptop", laptop_address);
        Words words = switch_.entry();
        words.insert(words.end(),
                     {"tc",
                      "qdisc",
                      "add",
                      "dev",
                      "to_laptop",
                      "root",
                      "tbf",
                      "rate",
                      fmt::format("{}mbit", megabits),
                      "burst",
                      "32kb",
                      "limit",
                      "512kb"});
        test::Process shaping({words.front(), {words.begin() + 1, words.end()}, {}});
        need_end(shaping);
    }

    static constexpr const char* robot_address = "192.0.2.1";
    static constexpr const char* laptop_address = "192.0.2.2";
    interop::Network robot;
    interop::Network laptop;

  private:
    void plug_in(const interop::Network& host,
                 const std::string& port,
                 const std::string& address) const {
        interop::connect(switch_, port, host, "eth0");
        switch_.ip({"link", "set", port, "up", "master", "bridge"});
        host.ip({"link", "set", "lo", "up"});
        host.ip({"address", "add", address + "/24", "dev", "eth0"});
        host.ip({"link", "set", "eth0", "up"});
    }

    interop::Network switch_;
};

Line measure_link(const Settings& settings, Vendor vendor, unsigned megabits) {
    const std::uint32_t size = settings.samples(16'000'000);
    const ShapedLink link(megabits);
    World world(settings.directory);
    world.move_to(link.robot.entry(), "eth0", ShapedLink::robot_address);
    world.start_daemon();
    world.leave_history(vendor, 1, size);
    world.move_to(link.laptop.entry(), "eth0", ShapedLink::laptop_address);
    std::vector<double> times_ms;
    for (std::size_t run = 0; run < settings.runs; ++run) {
        times_ms.push_back(world.join_late(vendor, 1).last_ms);
        if (settings.verbose)
            say(fmt::format("  {}, {} Mbit/s: {:.0f} ms", name(vendor), megabits, times_ms.back()));
    }
    world.stop_daemon();
    const double link_ms = size * 8.0 / megabits / 1e3;
    const double share = link_ms / median(times_ms);
    return {"R5",
            fmt::format("late join from another host, {} reader, {} B, {} Mbit/s",
                        name(vendor),
                        grouped(size),
                        grouped(megabits)),
            fmt::format("the link's rate {} ms", grouped(link_ms)),
            fmt::format("{} ms", grouped(median(times_ms))),
            fmt::format("{:.2f}", share),
            fmt::format("{:.1f} of the link", link_target),
            at_least(share, link_target)};
}

}  // namespace

Lines map_over_a_link(const Settings& settings) {
    Lines lines;
    for (const unsigned megabits : {30U, 1'000U}) {
        for (const Vendor vendor : {Vendor::cyclone, Vendor::fastdds})
            lines.push_back(measure_link(settings, vendor, megabits));
    }
    return lines;
}

}  // namespace durability::bench
