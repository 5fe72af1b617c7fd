#include "tool_steps.hpp"

#include "numbers.hpp"

#include "support/places.hpp"

#include <fmt/format.h>

#include <cmath>
#include <fstream>

namespace durability::bench {

std::string socket_of(const World& world) {
    return (world.directory() / "run" / "control.sock").string();
}

std::unique_ptr<test::Process> start_tool(const World& world, Words words) {
    words.insert(words.end(), {"--socket", socket_of(world)});
    return world.start(test::program_path("durabilityctl"), words);
}

std::string write_map(const World& world, std::size_t side, std::size_t wall_spacing) {
    std::string pixels(side * side, '\xfe');
    for (std::size_t at = 0; at < pixels.size(); at += wall_spacing)
        pixels[at] = 0;
    std::ofstream(world.directory() / "site.pgm")
        << fmt::format("P5\n{0} {0}\n255\n", side) << pixels;
    std::string yaml = (world.directory() / "site.yaml").string();
    std::ofstream(yaml) << "{image: site.pgm, resolution: 0.05, origin: [0, 0, 0], negate: 0,\n"
                           " occupied_thresh: 0.65, free_thresh: 0.196}\n";
    return yaml;
}

std::size_t start_with_pinned_map(const Settings& settings, World& world) {
    const auto side = static_cast<std::size_t>(std::sqrt(settings.samples(16'000'000)));
    world.start_daemon();
    need_end(*start_tool(world, {"import", write_map(world, side, 97)}));
    need_end(*start_tool(world, {"pin", "/map"}));
    need_end(*start_tool(world, {"import", write_map(world, side, 89)}));
    return side;
}

double median_ms_of(const Settings& settings, const std::function<void()>& work) {
    std::vector<double> times;
    for (std::size_t run = 0; run < settings.runs; ++run) {
        const auto started = Clock::now();
        work();
        times.push_back(std::chrono::duration<double, std::milli>(Clock::now() - started).count());
    }
    return median(times);
}

}  // namespace durability::bench
