// I1 to I5: the commands, the library, the client headers and a second daemon, with a small input
// and a large one.
#include "numbers.hpp"
#include "rows.hpp"
#include "state/recording.hpp"
#include "tool_steps.hpp"

#include "control/transfer_client.hpp"
#include "durability/service.hpp"
#include "support/places.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <stdexcept>
#include <thread>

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

double ms_since(Clock::time_point start) {
    return std::chrono::duration<double, std::milli>(Clock::now() - start).count();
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
        times.push_back(ms_since(started));
    }
    return median(times);
}

// Each reader is created, and waits for its history before the next one.
double history_ms(const Settings& settings, const std::string& client, std::uint32_t readers) {
    World world(settings.directory);
    world.start_daemon();
    const Words domain{std::to_string(world.domain())};
    const auto writer = world.start(test::program_path(client), domain);
    writer->write_line("writer durable service 10000 write 1 100 stored 10000");
    writer->close_stdin();
    need_end(*writer);
    const auto program = world.start(test::program_path(client), domain);
    // The first wait includes discovery.
    program->write_line("reader history 10000");
    need_line(*program, "= ok");
    const auto started = Clock::now();
    for (std::uint32_t reader = 0; reader < readers; ++reader)
        program->write_line("reader history 10000");
    program->write_line("take");
    need_line(*program, "1:1:new");
    const double ms = ms_since(started);
    if (std::ranges::count(program->lines(), "= ok") != 2 + 2 * std::ptrdiff_t{readers})
        throw std::runtime_error("a wait has failed:\n" + program->output());
    return ms;
}

struct CatchUp {
    double ms{};
    double peak_bytes{};
};

// A second daemon starts beside one that `fill` has given so many samples, each in its own topic.
CatchUp catch_up(const Settings& settings,
                 std::uint32_t samples,
                 const std::function<void(World&)>& fill) {
    World first(settings.directory, {.history = "history: keep_last"});
    World second(settings.directory, {.history = "history: keep_last"});
    second.join(first);
    first.start_daemon();
    fill(first);
    const auto started = Clock::now();
    second.start_daemon();
    while (second.retained().samples < samples) {
        if (Clock::now() > started + patience) throw std::runtime_error(second.daemon().output());
        std::this_thread::sleep_for((Clock::now() - started) / 10);
    }
    return {ms_since(started),
            static_cast<double>(second.daemon().peak_resident_kib().value()) * 1024};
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
                                      {"keep", "/state_0"},
                                      {"topics"},
                                      {"status"}};
    World world(settings.directory, {.history = "history: keep_last"});
    std::filesystem::create_directory(world.directory() / "conf.d");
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

Lines client_headers(const Settings& settings) {
    const std::uint32_t many = std::max(settings.samples(500), 10U);
    Lines lines;
    for (const std::string client : {"client_cyclone", "client_fastdds"}) {
        lines.push_back(growth_line(
            "I4",
            fmt::format("wait_for_history in {}, {} and {} readers", client, many / 10, many),
            history_ms(settings, client, many / 10),
            history_ms(settings, client, many),
            12));
    }
    return lines;
}

Lines second_daemon(const Settings& settings) {
    const std::uint32_t many = std::max(settings.samples(2'000), 10U);
    const auto topics_ms = [&](std::uint32_t topics) {
        return catch_up(settings, topics, [&](World& world) { put_topics(world, 0, topics); }).ms;
    };
    const std::uint32_t size = settings.samples(160'000'000);
    const CatchUp map =
        catch_up(settings, 1, [&](World& world) { world.leave_history(Vendor::cyclone, 1, size); });
    return {
        growth_line(
            "I5",
            fmt::format("a second daemon's catch-up, {} and {} topics", many / 10, grouped(many)),
            topics_ms(many / 10),
            topics_ms(many),
            12),
        {"I5",
         fmt::format("its peak memory for a map, which takes {:.0f} ms", map.ms),
         fmt::format("the map {:.0f} MB", size / 1e6),
         fmt::format("{:.0f} MB", map.peak_bytes / 1e6),
         fmt::format("{:.2f} times", map.peak_bytes / size),
         "2 times at most",
         at_most(map.peak_bytes / size, 2)}};
}

}  // namespace durability::bench
