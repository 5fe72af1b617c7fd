// Nav2 maps: the cells that map_server would publish, and files that load as the same cells.
#include "robot.hpp"
#include "state/map/nav2_map.hpp"

#include "support/file_content.hpp"
#include "wire/occupancy_grid.hpp"

#include <catch2/catch.hpp>

#include <cmath>

#include <png.h>

namespace durability::test::map_test {
namespace {

using namespace offline;
using Catch::Contains;
using state::MapMode;

constexpr std::uint8_t unknown = 255;
constexpr std::string_view saved_map =
    "image: floor.pgm\nmode: trinary\nresolution: 0.05\norigin: [-1.5, 2, 1.5]\nnegate: 0\n"
    "occupied_thresh: 0.65\nfree_thresh: 0.196\n";

// Three columns and two rows.
const Buffer& greys() {
    static const Buffer all{0, 89, 90, 205, 206, 254};
    return all;
}

std::string pgm_of(const Buffer& pixels) {
    return "P5\n# by a test\n3 2\n255\n" + text_of(pixels);
}

std::string png_of(std::uint32_t format, const Buffer& pixels) {
    png_image image{};
    image.version = PNG_IMAGE_VERSION;
    image.width = 3;
    image.height = 2;
    image.format = format;
    std::string file(1'000, '\0');
    png_alloc_size_t size = file.size();
    REQUIRE(::png_image_write_to_memory(&image, file.data(), &size, 0, pixels.data(), 0, nullptr));
    return file.substr(0, size);
}

Buffer cells_in(const Buffer& message) {
    const ByteView cells = wire::decode_occupancy_grid(message).value().cells;
    return {cells.begin(), cells.end()};
}

Result<Buffer> cells_of(const std::string& image,
                        MapMode mode = MapMode::trinary,
                        bool negate = false,
                        state::MapLoader loader = state::MapLoader::current) {
    const state::MapSettings settings{"", mode, 0.05, {}, negate, 0.65, 0.196};
    return state::grid_of_map(settings, bytes_of(image), loader, {})
        .map([](const state::LoadedMap& map) { return cells_in(map.message); });
}

TEST_CASE("each kind of image gives the same cells, with the bottom row first") {
    Buffer colours;
    Buffer wide;
    for (const std::uint8_t grey : greys()) {
        colours.insert(colours.end(), 3, grey);
        wide.insert(wide.end(), 2, grey);
    }
    for (const std::string& image : {pgm_of(greys()),
                                     std::string("P2 3 2 255\r\n0 89 90 # top\r\n205 206 254"),
                                     "P5 3 2 65535\n" + text_of(wide),
                                     "P6 3 2 255\n" + text_of(colours),
                                     png_of(PNG_FORMAT_GRAY, greys()),
                                     png_of(PNG_FORMAT_RGB, colours)}) {
        CHECK(cells_of(image).value() == Buffer{unknown, 0, 0, 100, 100, unknown});
        CHECK(cells_of(image, MapMode::trinary, true).value() ==
              Buffer{100, 100, 100, 0, unknown, unknown});
        CHECK(cells_of(image, MapMode::scale).value() == Buffer{0, 0, 0, 100, 100, 99});
        CHECK(cells_of(image, MapMode::raw).value() ==
              Buffer{unknown, unknown, unknown, 0, 89, 90});
        CHECK(cells_of(image.substr(0, 18)).error().code == Errc::corrupt);
    }
    const std::string with_alpha =
        png_of(PNG_FORMAT_GA, {0, 255, 0, 0, 254, 255, 254, 254, 128, 255, 0, 255});
    CHECK(cells_of(with_alpha, MapMode::scale).value() ==
          Buffer{unknown, 67, 100, 100, unknown, 0});
    CHECK(cells_of(with_alpha, MapMode::scale, false, state::MapLoader::humble).value() ==
          Buffer{0, 67, 100, 100, 100, 0});
    CHECK(cells_of("P5 100000 100000 255\n").error().code == Errc::resource_limit);
    CHECK(cells_of("BM a bitmap").error().code == Errc::unsupported);
}

TEST_CASE("an imported map is exported as files that load as the same grid") {
    Robot robot;
    robot.start();
    robot.folder.write("in/floor.pgm", pgm_of(greys()));
    for (const std::string mode : {"trinary", "scale"}) {
        std::string text(saved_map);
        text.replace(text.find("trinary"), 7, mode);
        succeeded(robot.tool({"import", robot.folder.write("in/floor.yaml", text)}));
        const Buffer message = robot.payloads("rt/map").at(0);
        const wire::OccupancyGrid grid = wire::decode_occupancy_grid(message).value();
        CHECK(grid.frame == "map");
        CHECK(std::tuple(grid.width, grid.height, grid.resolution) == std::tuple(3U, 2U, 0.05F));
        CHECK(grid.position == std::array{-1.5, 2.0, 0.0});
        CHECK(grid.orientation[2] == Approx(std::sin(0.75)));

        const std::string name = robot.folder.path(mode);
        succeeded(mode == "trinary" ? robot.tool({"export", "--map", name})
                                    : robot.tool({"export", "--map", name, "--mode", "raw"}));
        failed(75, robot.tool({"export", "--map", name}));
        succeeded(robot.tool({"import", name + ".yaml", "--topic", "/copy"}));
        CHECK(cells_in(robot.payloads("rt/copy").at(0)) == cells_in(message));
    }
    CHECK(content_of(robot.folder.path("trinary.pgm")) ==
          "P5\n3 2\n255\n" + text_of({0, 0, 205, 205, 254, 254}));
    CHECK_THAT(succeeded(robot.tool({"echo", "/map"})), Contains("resolution: 0.05"));

    // The same map, loaded at another time, is no new state.
    succeeded(robot.tool({"import", robot.folder.path("in/floor.yaml")}));
    const auto history = control::history({robot.socket()}, "rt/map").value();
    CHECK(history.domains.at(0).versions.size() == 1);
    succeeded(robot.tool({"export", "--map", robot.folder.path("old"), "--version", "1"}));
    CHECK(content_of(robot.folder.path("old.pgm")) == content_of(robot.folder.path("trinary.pgm")));
}

TEST_CASE("a map with a mistake is refused with the key or the file") {
    const ScratchFolder folder;
    const auto import = [&](std::string_view from, std::string_view to) {
        std::string text(saved_map);
        text.replace(text.find(from), from.size(), to);
        const std::string file = folder.write("floor.yaml", text);
        return run_tool({"import", file, "--state-dir", folder.path("store"), "-d", "7"});
    };
    CHECK_THAT(failed(65, import("0.05", "0,05")), Contains("line 3: 'resolution'"));
    CHECK_THAT(failed(65, import("negate: 0\n", "")), Contains("lacks 'negate'"));
    CHECK_THAT(failed(65, import(", 1.5]", "]")), Contains("x, y and yaw"));
    CHECK_THAT(failed(65, import(saved_map, "")), Contains("the file is empty"));
    CHECK_THAT(failed(69, import("floor.pgm", "absent.pgm")), Contains("absent.pgm"));
}

}  // namespace
}  // namespace durability::test::map_test
