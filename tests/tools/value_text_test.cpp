// Values as YAML and JSON. What is expected is what PyYAML 6 writes, which `ros2 topic echo` uses.
#include "durabilityctl/formats/json_value.hpp"
#include "durabilityctl/formats/yaml_text.hpp"
#include "durabilityctl/formats/yaml_value.hpp"

#include <catch2/catch.hpp>

#include <limits>
#include <utility>

namespace value_text_test {

using namespace durability;
using namespace durability::ctl;

namespace {

std::string written;
void write(std::string_view text) {
    written += text;
}

void tell_transforms(types::ValueSink& sink) {
    sink.begin_members();
    sink.member("transforms");
    sink.begin_elements();
    for (const std::string_view frame : {"laser", "no"}) {
        sink.begin_members();
        sink.member("header");
        sink.begin_members();
        sink.member("frame_id");
        sink.scalar(frame);
        sink.end_members();
        sink.member("matrix");
        sink.begin_elements();
        for (int row = 0; row < 2; ++row) {
            sink.begin_elements();
            sink.scalar(1.0);
            sink.scalar(std::int64_t{-2});
            sink.end_elements();
        }
        sink.begin_elements();
        sink.end_elements();
        sink.end_elements();
        sink.end_members();
    }
    sink.end_elements();
    sink.member("nothing");
    sink.begin_members();
    sink.end_members();
    sink.member("none");
    sink.scalar({});
    sink.member("yes");
    sink.scalar(true);
    sink.end_members();
}

}  // namespace

TEST_CASE("a text is read back as a text, and stays bare where it can") {
    for (const auto& [text, expected] : std::initializer_list<std::pair<std::string, std::string>>{
             {"map", "map"},
             {"/robot1/map", "/robot1/map"},
             {"", "''"},
             {"no", "'no'"},
             {"12", "'12'"},
             {"1.5e+3", "'1.5e+3'"},
             {"1e3", "1e3"},
             {"0x1F", "'0x1F'"},
             {"10.0.0.7", "10.0.0.7"},
             {"12:30", "'12:30'"},
             {"2024-05-01", "'2024-05-01'"},
             {"2024-05-01 12:00:00.5 +02:00", "'2024-05-01 12:00:00.5 +02:00'"},
             {"a: b", "'a: b'"},
             {"a:b", "a:b"},
             {"a #b", "'a #b'"},
             {"- a", "'- a'"},
             {"-a", "-a"},
             {"it's", "it's"},
             {"'it", "'''it'"},
             {" a", "' a'"},
             {"a\nb", "'a\n\n  b'"},
             {"a\n  b", "\"a\\n  b\""},
             {"a\tb\x1b[2J", "\"a\\tb\\e[2J\""},
             {"Grüße €", "Grüße €"},
             {"\u202e\"", "\"\\u202E\\\"\""}}) {
        CHECK(yaml_text(text, 2) == expected);
    }
    CHECK(yaml_name("a\nb") == "\"a\\nb\"");
}

TEST_CASE("numbers are as short as they can be and have a point") {
    for (const auto& [value, expected] : std::initializer_list<std::pair<double, std::string>>{
             {0.0, "0.0"},
             {-0.0, "-0.0"},
             {0.05F, "0.05000000074505806"},
             {1e15, "1000000000000000.0"},
             {1e16, "1.0e+16"},
             {1.5e-5, "1.5e-05"},
             {std::numeric_limits<double>::infinity(), ".inf"},
             {-std::numeric_limits<double>::infinity(), "-.inf"},
             {std::numeric_limits<double>::quiet_NaN(), ".nan"}}) {
        CHECK(yaml_number(value) == expected);
    }
}

TEST_CASE("a value is laid out as ros2 does") {
    written.clear();
    YamlValue yaml(write);
    tell_transforms(yaml);
    CHECK(written ==
          "transforms:\n"
          "- header:\n"
          "    frame_id: laser\n"
          "  matrix:\n"
          "  - - 1.0\n"
          "    - -2\n"
          "  - - 1.0\n"
          "    - -2\n"
          "  - []\n"
          "- header:\n"
          "    frame_id: 'no'\n"
          "  matrix:\n"
          "  - - 1.0\n"
          "    - -2\n"
          "  - - 1.0\n"
          "    - -2\n"
          "  - []\n"
          "nothing: {}\n"
          "none: null\n"
          "'yes': true\n");
}

TEST_CASE("a value in JSON") {
    written.clear();
    JsonValue json(write, "value: ");
    tell_transforms(json);
    const std::string matrix = "\"matrix\":[[1.0,-2],[1.0,-2],[]]";
    CHECK(written == "value: {\"transforms\":[{\"header\":{\"frame_id\":\"laser\"}," + matrix +
                         "},{\"header\":{\"frame_id\":\"no\"}," + matrix +
                         "}],\"nothing\":{},\"none\":null,\"yes\":true}");
    CHECK(json_text("a\"\\\n\x1b€") == "\"a\\\"\\\\\\u000a\\u001b€\"");
    written.clear();
    JsonValue(write).scalar(std::numeric_limits<double>::infinity());
    CHECK(written == "null");
}

}  // namespace value_text_test
