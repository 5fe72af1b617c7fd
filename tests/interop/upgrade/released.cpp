#include "released.hpp"

#include "support/file_content.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>
#include <iterator>
#include <map>
#include <sstream>

namespace durability::interop {

Lines released_lines(const std::string& file, std::string_view prefix) {
    std::ifstream in(test::source_path("tests/released/" + file));
    Lines lines;
    for (std::string line; std::getline(in, line);) {
        if (line.starts_with(prefix)) lines.insert(line);
    }
    REQUIRE_FALSE(lines.empty());
    return lines;
}

Words split_words(const std::string& text) {
    std::istringstream in(text);
    return {std::istream_iterator<std::string>(in), std::istream_iterator<std::string>()};
}

std::string released_config(const std::string& release) {
    const std::filesystem::path root = test::source_path("tests/released");
    const auto own = root / release.substr(0, release.find('/')) / "store.yaml";
    return test::content_of(exists(own) ? own : root / "store.yaml");
}

ReleasedWorld::ReleasedWorld(const std::string& store) : World(0, "", released_config(store)) {
    const std::string archive = test::source_path("tests/released/" + store + ".tar.gz");
    test::Process tar(
        {"tar", {"--no-same-owner", "-xzf", archive, "-C", directory().string()}, {}});
    REQUIRE(tar.wait(patience).value_or(test::Ended{}).status == 0);
}

std::unique_ptr<test::Process> publish(const World& world,
                                       Vendor vendor,
                                       const std::string& options,
                                       int readers) {
    auto publisher = world.publisher(
        vendor,
        split_words(
            fmt::format("--durability transient_local --wait-matched {} {}", readers, options)));
    REQUIRE(not_acknowledged(*publisher) == "");
    return publisher;
}

void check_served(const World& world, const Lines& expected) {
    std::map<std::string, test::Process> readers;
    for (const std::string& line : expected)
        readers.try_emplace(
            line,
            test::Launch{test::program_path("released_reader"), {split_words(line).at(1)}, {}});
    for (auto& entry : readers) {
        const std::string& line = entry.first;
        test::Process& reader = entry.second;
        REQUIRE(await_served(world, split_words(line).at(1), 1));
        std::string received;
        // Cyclone DDS may acknowledge a sample before the application can take it.
        const bool is_as_expected = test::wait_until(
            [&] {
                const std::size_t from = reader.line_count();
                reader.write_line("");
                received = reader.wait_line("served ", patience, from).value_or(reader.output());
                return received == line;
            },
            30s);
        CAPTURE(line, received);
        CHECK(is_as_expected);
        reader.close_stdin();
    }
    for (auto& [line, reader] : readers)
        REQUIRE(reader.wait(patience));
}

}  // namespace durability::interop
