// I1 to I3: the commands and the library, with a small input and a large one.
#include "numbers.hpp"
#include "rows.hpp"
#include "state/recording.hpp"
#include "tool_steps.hpp"

#include "control/transfer_client.hpp"
#include "durability/service.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <stdexcept>

namespace durability::bench {
namespace {

template <class T>
void need(const Result<T>& result) {
    if (!result) throw std::runtime_error(result.error().text());
}

void put_topics(const World& world, std::uint32_t first, std::uint32_t end) {
    const Buffer payload{0, 1, 0, 0, 7, 0, 0, 0};
    for (std::uint32_t number = first; number < end; ++number) {
        TopicDescription description;
        description.topic = fmt::format("rt/state_{}", number);
        description.groups = {state::latched_group(description.topic, "bench::Number", 1, 0)};
        description.writers.emplace_back();
        const auto put = control::Put::begin({socket_of(world)}, description, {});
        need(put);
        ContentSample sample;
        sample.payload = payload;
        need((*put)->add(sample));
        need((*put)->commit());
    }
}

double tool_ms(const Settings& settings, const World& world, const Words& command) {
    return median_ms_of(settings, [&] { need_end(*start_tool(world, command)); });
}

Line growth_line(std::string row, std::string workload, double small, double large, double most) {
    return {std::move(row),
            std::move(workload),
            fmt::format("{:.0f} ms", small),
            fmt::format("{:.0f} ms", large),
            fmt::format("{:.1f} times as long", large / small),
            fmt::format("{:.0f} times at most", most),
            at_most(large / small, most)};
}

double serve_ms(const Settings& settings, std::uint32_t topics) {
    std::vector<double> times;
    for (std::size_t run = 0; run < settings.runs; ++run) {
        const World world(settings.directory);
        auto service = DurabilityService::start_from_text(
            fmt::format("{{domains: [{}], network: {{interfaces: [lo]}}, "
                        "store: {{directory: '{}', runtime_directory: '{}'}}}}",
                        world.domain(),
                        world.state_directory().string(),
                        (world.directory() / "run").string()));
        need(service);
        const auto started = Clock::now();
        for (std::uint32_t topic = 0; topic < topics; ++topic)
            need(service->serve(fmt::format("state_{}", topic), "Number", KeyedChoice::no));
        times.push_back(std::chrono::duration<double, std::milli>(Clock::now() - started).count());
    }
    return median(times);
}

}  // namespace

Lines commands_among_topics(const Settings& settings) {
    const std::uint32_t many = std::max(settings.samples(2'000), 100U);
    const std::vector<Words> commands{{"dump", "/state_0"},
                                      {"explain", "/state_0"},
                                      {"history", "/state_0"},
                                      {"wait", "/state_0"},
                                      {"writers", "/state_0"},
                                      {"purge", "/state_0", "--dry-run"},
                                      {"topics"},
                                      {"status"}};
    World world(settings.directory, {.history = "history: keep_last"});
    world.start_daemon();
    put_topics(world, 0, many / 100);
    std::vector<double> among_few;
    among_few.reserve(commands.size());
    for (const Words& command : commands)
        among_few.push_back(tool_ms(settings, world, command));
    put_topics(world, many / 100, many);
    Lines lines;
    for (std::size_t i = 0; i < commands.size(); ++i) {
        lines.push_back(growth_line(
            "I1",
            fmt::format(
                "{}, {} and {} topics", fmt::join(commands[i], " "), many / 100, grouped(many)),
            among_few[i],
            tool_ms(settings, world, commands[i]),
            commands[i].size() > 1 ? 2 : 120));
    }
    return lines;
}

Lines commands_on_a_map(const Settings& settings) {
    World world(settings.directory, {.history = "history: keep_last"});
    const std::size_t side = start_with_pinned_map(settings, world);
    const std::string yaml = write_map(world, side, 83);
    const std::string image = (world.directory() / "site.pgm").string();
    const std::string name = (world.directory() / "exported").string();
    const auto other_ms = [&](const std::string& program, const Words& arguments) {
        return median_ms_of(settings, [&] { need_end(*world.start(program, arguments)); });
    };
    const double copied = other_ms("dd", {"if=" + image, "of=" + name, "bs=1M", "conv=fdatasync"});
    const double zipped = other_ms("gzip", {"-kf", image});
    const double explained = tool_ms(settings, world, {"explain", "/map"});

    Lines lines;
    const auto add = [&](const std::string& what,
                         const Words& command,
                         std::string_view reference,
                         double reference_ms) {
        const double ours = tool_ms(settings, world, command);
        lines.push_back({"I2",
                         fmt::format("{0}, a map of {1} x {1} cells", what, side),
                         fmt::format("{} {:.0f} ms", reference, reference_ms),
                         fmt::format("{:.0f} ms", ours),
                         fmt::format("{:.2f}", reference_ms / ours),
                         "0.5",
                         at_least(reference_ms / ours, 0.5)});
    };
    add("history with one pin", {"history", "/map"}, "explain", explained);
    add("export --map", {"export", "--map", name, "--force"}, "a synced copy", copied);
    add("export --map --mode scale",
        {"export", "--map", name, "--force", "--mode", "scale"},
        "gzip",
        zipped);
    add("import --dry-run", {"import", yaml, "--dry-run"}, "a synced copy", copied);
    return lines;
}

Lines library_serve(const Settings& settings) {
    const std::uint32_t many = std::max(settings.samples(1'000), 10U);
    return {growth_line("I3",
                        fmt::format("serve(), {} and {} topics", many / 10, grouped(many)),
                        serve_ms(settings, many / 10),
                        serve_ms(settings, many),
                        12)};
}

}  // namespace durability::bench
