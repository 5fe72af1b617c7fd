// Map files through the command line, judged by what Nav2 makes of them.
#include "nav2_model.hpp"
#include "robot.hpp"

#include "support/file_content.hpp"

#include <catch2/catch.hpp>

#include <cmath>
#include <numeric>

#include <png.h>

namespace durability::test::nav2_test {
namespace {

using namespace offline;
using namespace nav2_model;
using Catch::Contains;
using Cells = std::vector<int>;
using Row = std::vector<Rgba>;  // the images have one row

std::string png_of(const Row& row) {
    png_image image{};
    image.version = PNG_IMAGE_VERSION;
    image.width = static_cast<std::uint32_t>(row.size());
    image.height = 1;
    image.format = PNG_FORMAT_RGBA;
    std::string file(1'000 + 5 * row.size(), '\0');
    png_alloc_size_t size = file.size();
    REQUIRE(::png_image_write_to_memory(&image, file.data(), &size, 0, row.data(), 0, nullptr));
    return file.substr(0, size);
}

Row row_in(const std::string& file) {
    Row row;
    if (file.starts_with("P5")) {
        for (const std::uint8_t grey : bytes_of(file).subspan(file.find("\n255\n") + 5))
            row.push_back({grey, grey, grey});
        return row;
    }
    png_image image{};
    image.version = PNG_IMAGE_VERSION;
    REQUIRE(::png_image_begin_read_from_memory(&image, file.data(), file.size()));
    image.format = PNG_FORMAT_RGBA;
    row.resize(std::size_t{image.width} * image.height);
    REQUIRE(::png_image_finish_read(&image, nullptr, row.data(), 0, nullptr));
    return row;
}

Cells cells_of(const Row& row, const MapServer& server) {
    Cells cells(row.size());
    std::ranges::transform(row, cells.begin(), [&](Rgba pixel) { return server.cell(pixel); });
    return cells;
}

struct MapRobot : Robot {
    MapRobot() { start(); }
    explicit MapRobot(const std::string& config) {
        folder.write("durabilityd.yaml", config);
        start();
    }

    [[nodiscard]] std::string yaml_for(const std::string& image, const MapServer& map = {}) const {
        return folder.write(
            "in/floor.yaml",
            fmt::format("image: {}\nmode: {}\nresolution: 0.05\norigin: [0, 0, 0]\nnegate: {}\n"
                        "occupied_thresh: {}e-3\nfree_thresh: {}e-3\n",
                        image,
                        map.mode,
                        map.negate,
                        map.occupied_permille,
                        map.free_permille));
    }
    [[nodiscard]] std::string import_under(const std::string& release,
                                           const std::string& yaml) const {
        Process tool({program_path("durabilityctl"),
                      {"import", yaml, "--socket", socket()},
                      {"ROS_DISTRO=" + release, "AMENT_PREFIX_PATH=" + folder.path("ros")}});
        return succeeded({tool.wait(patience).value_or(Ended{}).status, tool.output()});
    }
    // The cells end the message.
    [[nodiscard]] Cells stored(std::size_t count) const {
        const Buffer message = payloads("rt/map").at(0);
        Cells cells(count);
        std::ranges::transform(ByteView(message).last(count), cells.begin(), [](int byte) {
            return byte == 255 ? -1 : byte;
        });
        return cells;
    }
    // Stores, and returns, the values from -1 to 100.
    [[nodiscard]] Cells store_all_values(const std::string& topic) const {
        Cells cells(102);
        std::iota(cells.begin(), cells.end(), -1);
        folder.write("in/floor.pgm", "P5 102 1 255\n" + std::string(cells.begin(), cells.end()));
        succeeded(tool({"import", yaml_for("floor.pgm", {.mode = "raw"}), "--topic", topic}));
        return cells;
    }
    // What both map servers load from the export.
    [[nodiscard]] Cells exported(std::vector<std::string> words) const {
        words.insert(words.begin(), {"export", "--force", "--map", folder.path("out")});
        succeeded(tool(words));
        const std::string yaml = content_of(folder.path("out.yaml"));
        const auto value = [&](const std::string& key) {
            const std::size_t at = yaml.find_first_not_of(": \"'", yaml.find(key) + key.size());
            return yaml.substr(at, yaml.find_first_of("\"'\n", at) - at);
        };
        const auto permille = [&](const char* key) {
            return static_cast<int>(std::lround(1'000 * std::stod(value(key))));
        };
        const Row row = row_in(content_of(folder.path(value("image"))));
        MapServer server{false,
                         value("mode"),
                         value("image").ends_with(".png"),
                         value("negate") != "0",
                         permille("free_thresh"),
                         permille("occupied_thresh")};
        Cells cells = cells_of(row, server);
        server.is_humble = true;
        CHECK(cells_of(row, server) == cells);
        return cells;
    }
};

// What map_saver makes of the values from -1 to 100.
Cells saved_values() {
    Cells cells{-1};
    cells.insert(cells.end(), 26, 0);
    cells.insert(cells.end(), 39, -1);
    cells.insert(cells.end(), 36, 100);
    return cells;
}

TEST_CASE("the probable walls of an exported map are obstacles for a costmap", "[nav2]") {
    const MapRobot robot;
    for (const std::string topic : {"/map", "/r1/map"}) {
        const Cells values = robot.store_all_values(topic);
        CHECK(robot.exported({"--topic", topic}) == saved_values());
        CHECK(robot.exported({"--topic", topic, "--mode", "RAW"}) == values);
    }
    const Cells scaled = robot.exported({"--mode", "scale"});
    CHECK(Cells{scaled.at(0), scaled.at(1 + 25), scaled.at(1 + 45), scaled.at(1 + 65)} ==
          Cells{-1, 0, 50, 100});
    const std::string name = robot.folder.path("other");
    CHECK_THAT(succeeded(robot.tool({"export", "--map", name})),
               Contains("99 cells") && Contains("--mode raw"));
    CHECK_THAT(failed(64, robot.tool({"export", "--map", name, "--mode", "binary"})),
               Contains("trinary, scale or raw"));
    CHECK_THAT(failed(64, robot.tool({"export", name, "--mode", "raw"})), Contains("needs --map"));
}

TEST_CASE("an exported mask stays exact unless the mode is trinary", "[nav2]") {
    const MapRobot robot;
    for (const std::string topic : {"/map/speed_mask", "/speed_map"}) {
        const Cells values = robot.store_all_values(topic);
        CHECK(robot.exported({"--topic", topic}) == values);
        CHECK(robot.exported({"--topic", topic, "--mode", "scale"}) == values);
        CHECK(robot.exported({"--topic", topic, "--mode", "trinary"}) == saved_values());
    }
}

TEST_CASE("an image is read as by the map server of ROS_DISTRO", "[nav2]") {
    Row row{{255, 0, 0}, {0, 255, 0}, {0, 0, 255}, {255, 255, 0}, {237, 28, 36}, {34, 177, 76}};
    for (int level = 0; level < 256; ++level) {
        const auto grey = static_cast<std::uint8_t>(level);
        for (const std::uint8_t alpha : Buffer{0, 128, 254, 255})
            row.push_back({grey, grey, grey, alpha});
    }
    const MapRobot robot;
    robot.folder.write("in/floor.png", png_of(row));
    for (MapServer server : {MapServer{false, "trinary", true},
                             MapServer{false, "trinary", true, true, 0, 1'000},
                             MapServer{false, "scale", true},
                             MapServer{false, "raw", true, true}}) {
        CAPTURE(server.mode, server.negate);
        const Cells current = cells_of(row, server);
        server.is_humble = true;
        const Cells humble = cells_of(row, server);
        const auto warning = Contains(fmt::format("differ in {} cells",
                                                  std::inner_product(current.begin(),
                                                                     current.end(),
                                                                     humble.begin(),
                                                                     0,
                                                                     std::plus(),
                                                                     std::not_equal_to())));
        const std::string yaml = robot.yaml_for("floor.png", server);
        CHECK_THAT(robot.import_under("humble", yaml), warning);
        CHECK(robot.stored(row.size()) == humble);
        CHECK_THAT(robot.import_under("kilted", yaml), warning);
        CHECK(robot.stored(row.size()) == current);
    }
    robot.folder.write("in/floor.pgm", "P2 3 1 255 0 205 254");
    CHECK_THAT(robot.import_under("kilted", robot.yaml_for("floor.pgm")), !Contains("warning"));
    robot.folder.write("in/floor.pgm", "P5 1 1 100 d");
    CHECK_THAT(robot.import_under("kilted", robot.yaml_for("floor.pgm")), Contains("neither 255"));
}

TEST_CASE("the installed map server decides where ROS_DISTRO does not", "[nav2]") {
    const MapRobot robot;
    robot.folder.write("in/floor.png", png_of({{60, 60, 60}}));
    const auto cell_under = [&](const std::string& release, const std::string& version) {
        robot.folder.write(
            "ros/share/nav2_map_server/package.xml",
            "<?xml version=\"1.0\"?><package><version>" + version + "</version></package>");
        const std::string said = robot.import_under(release, robot.yaml_for("floor.png"));
        const int cell = robot.stored(1).at(0);
        CHECK(Contains("with 1 of them occupied").match(said) == (cell != 100));
        return cell;
    };
    CHECK(cell_under("jazzy", "1.3.6") == -1);
    CHECK(cell_under("jazzy", "1.3.7") == 100);
    CHECK(cell_under("", "1.1.20") == -1);
    CHECK(cell_under("", "1.3.10") == 100);
    CHECK(cell_under("iron", "1.3.10") == -1);
    CHECK(cell_under("rolling", "1.3.6") == 100);
}

TEST_CASE("an oversized image is refused by its header", "[nav2]") {
    const MapRobot robot("limits: {sample_size: 64MiB}\ntopics: [{topic: '/*', storage: disk}]\n");
    // The files have no pixels, so reading those would report damage.
    const auto refusal = [&](const std::string& header) {
        robot.folder.write("in/floor", header);
        return failed(exit_status(Errc::resource_limit),
                      robot.tool({"import", robot.yaml_for("floor")}));
    };
    const std::string png = png_of({{}}).substr(0, 16);
    CHECK_THAT(refusal("P5 8192 8192 255\n"),
               Contains("8192 x 8192") && Contains("limits.sample_size of 64MiB"));
    CHECK_THAT(refusal("P5 23170 23170 255\n"), Contains("limits.sample_size of 64MiB"));
    CHECK_THAT(refusal(png + text_of({0, 0, 64, 0, 0, 0, 32, 0})),
               Contains("16384 x 8192") && Contains("limits.sample_size"));
    CHECK_THAT(refusal(png + text_of({0, 32, 0, 0, 0, 0, 32, 0})),
               Contains("2097152 x 8192") && Contains("a map may have"));
}

TEST_CASE("a missing image gets a hint at one beside the YAML file", "[nav2]") {
    const MapRobot robot;
    const auto refusal = [&](const std::string& image) {
        return failed(69, robot.tool({"import", robot.yaml_for(image)}));
    };
    const std::string image = "P2 1 1 255 0";
    robot.folder.write("in/hall.pgm", image);
    CHECK_THAT(refusal("map.pgm"), Contains("hall.pgm lies beside"));
    robot.folder.write("in/cellar.pgm", image);
    CHECK_THAT(refusal("map.pgm"), !Contains("beside"));
    robot.folder.write("in/floor.pgm", image);
    CHECK_THAT(refusal("map.pgm"), Contains("floor.pgm lies beside"));
    for (const char* path : {"/home/nobody/maps/hall.pgm", R"(C:\maps\hall.pgm)", "Hall.PNG"})
        CHECK_THAT(refusal(path), Contains("hall.pgm lies beside"));
    CHECK(robot.payloads("rt/map").empty());
}

}  // namespace
}  // namespace durability::test::nav2_test
