// R14: the web page of a large map with one pinned version.
#include "rows.hpp"
#include "tool_steps.hpp"

#include <fmt/format.h>

namespace durability::bench {

Lines map_page(const Settings& settings) {
    World world(settings.directory, {.history = "history: keep_last"});
    const std::size_t side = start_with_pinned_map(settings, world);
    const auto web = start_tool(world, {"web", "--listen", "127.0.0.1:7480"});
    need_line(*web, "http://");
    const std::string address = web->lines().front();

    const std::string name = (world.directory() / "exported").string();
    const double exported = median_ms_of(settings, [&] {
        need_end(*start_tool(world, {"export", "--map", name, "--force"}));
        need_end(*start_tool(
            world, {"export", "--map", name, "--force", "--topic", "/map", "--version", "1"}));
    });
    const std::string get = fmt::format(
        R"(exec 3<>/dev/tcp/127.0.0.1/7480; printf 'GET {}api/messages?{}/rt/map HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3; grep -c 'Version 1' <&3)",
        address.substr(address.find('/', address.rfind(':'))),
        world.domain());
    const double shown = median_ms_of(settings, [&] {
        need_end(*world.start("bash", {"-c", get}));
    });
    return {{"R14",
             fmt::format("the page of a map of {0} x {0} cells with one pin", side),
             fmt::format("export --map of both {:.0f} ms", exported),
             fmt::format("{:.0f} ms", shown),
             fmt::format("{:.2f}", exported / shown),
             "no longer",
             at_most(shown, exported)}};
}

}  // namespace durability::bench
