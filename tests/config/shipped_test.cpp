// The files we ship against the table of options: nothing missing, nothing extra, defaults equal.
#include "config/loader.hpp"
#include "config/schema.hpp"
#include "durability/version.hpp"
#include "model/map_topics.hpp"
#include "support/file_content.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>

#include <fnmatch.h>

namespace shipped_test {

using namespace durability;
using namespace durability::config;
using Catch::Contains;

namespace {

std::string read(const std::filesystem::path& path) {
    REQUIRE(std::filesystem::exists(path));
    return test::content_of(path);
}

const std::filesystem::path source = test::source_path("");

// Options are commented with a bare '#', prose with "# " and a word.
std::string uncommented(const std::string& text) {
    std::istringstream in(text);
    std::string out;
    for (std::string line; std::getline(in, line);) {
        const bool option =
            line.size() > 1 && line[0] == '#' && (line[1] != ' ' || line.substr(0, 3) == "#  ");
        out += (option ? line.substr(1) : std::string()) + "\n";
    }
    return out;
}

// The pages that describe options.
constexpr const char* main_page = "durabilityd.yaml.5";
constexpr const char* dds_page = "durabilityd-dds.5";
constexpr const char* limits_page = "durabilityd-limits.5";
constexpr const char* daemon_page = "durabilityd.8";

// A rule has the options of default_contract too, which are described there; those of threads are
// described together.
bool has_entry(std::string_view path) {
    return !path.starts_with("topics[].contract.") && !path.starts_with("threads.");
}

// Text as the source of a page has it: each sentence begins a line, and no line is long.
std::string as_mdoc(std::string_view text) {
    std::istringstream in{std::string(text)};
    std::string out;
    std::string line;
    for (std::string word; in >> word;) {
        const bool ended = line.ends_with('.') && std::isupper(word.front()) != 0;
        if (ended || line.size() + 1 + word.size() > 79) {
            out += line + "\n";
            line.clear();
        }
        line += (line.empty() ? "" : " ") + word;
    }
    return out + line + "\n";
}

// How the description of an option begins: name, default, what a change needs, and the sentence of
// the table.
std::string entry(const Option& option) {
    Config config;
    TopicRule rule;
    AccessRule access;
    std::string value = format_value(option, option.slot(Target{&config, &rule, &access}));
    for (auto at = value.find('"'); at != std::string::npos; at = value.find('"'))
        value.replace(at, 1, "\\(dq");
    return fmt::format(".It Ic {} : Cm {}{}\n{}",
                       option.path,
                       value,
                       option.reload == Reload::live ? "" : " Pq restart",
                       as_mdoc(option.help));
}

std::string page(const char* name) {
    return read(source / "man" / name);
}

// The names of the options that a page describes.
std::set<std::string> described_in(const char* name) {
    std::istringstream in(page(name));
    std::set<std::string> found;
    const std::string_view item = ".It Ic ";
    for (std::string line; std::getline(in, line);) {
        const auto colon = line.find(" : ");
        if (!line.starts_with(item) || colon == std::string::npos) continue;
        CHECK(found.insert(line.substr(item.size(), colon - item.size())).second);
    }
    return found;
}

}  // namespace

TEST_CASE("the shipped file as it is means the defaults") {
    const auto loaded = load_text("durabilityd.yaml", read(source / "config/durabilityd.yaml"));
    REQUIRE(loaded.has_value());
    CHECK(loaded->origins.empty());
}

TEST_CASE("the shipped file has the options of the main page, each at its default", "[docs]") {
    const auto loaded =
        load_text("durabilityd.yaml", uncommented(read(source / "config/durabilityd.yaml")));
    if (!loaded) FAIL(to_text(loaded.error()));
    REQUIRE(loaded->config.topics.size() == 1);
    Config set = loaded->config;
    Config fresh;
    TopicRule fresh_rule;
    AccessRule access;
    const std::set<std::string> described = described_in(main_page);
    CHECK(described.size() >= 20);
    CHECK(described.size() <= 30);
    for (const Option& option : options()) {
        CAPTURE(option.path);
        std::string path(option.path);
        if (path.starts_with("topics[]")) path.insert(7, "0");
        CHECK(loaded->origins.count(path) == described.count(std::string(option.path)));
        CHECK(format_value(option, option.slot(Target{&set, &set.topics[0], &access})) ==
              format_value(option, option.slot(Target{&fresh, &fresh_rule, &access})));
    }
}

TEST_CASE("every example loads without a warning") {
    std::size_t count = 0;
    for (const char* const folder : {"config/examples", "config/conf.d"}) {
        for (const auto& entry : std::filesystem::directory_iterator(source / folder)) {
            CAPTURE(entry.path().string());
            const auto loaded = load_text(entry.path().string(), read(entry.path()));
            if (!loaded) FAIL(to_text(loaded.error()));
            CHECK(loaded->warnings.empty());
            ++count;
        }
    }
    CHECK(count == 4);
}

TEST_CASE("every option is described on one page, with its default and the words of the table",
          "[docs]") {
    std::map<std::string, std::string> pages;
    for (const char* const name : {main_page, dds_page, limits_page, daemon_page}) {
        for (const std::string& path : described_in(name))
            CHECK(pages.emplace(path, name).second);
    }
    for (const Option& option : options()) {
        if (!has_entry(option.path)) continue;
        CAPTURE(option.path);
        const auto found = pages.find(std::string(option.path));
        if (found == pages.end()) {
            FAIL_CHECK("in no page");
            continue;
        }
        CHECK_THAT(page(found->second.c_str()), Contains(entry(option)));
        pages.erase(found);
    }
    for (const auto& [path, name] : pages)
        FAIL_CHECK(name << " has " << path << ", which is no option");
}

// The list is written anew where DURABILITYD_UPDATE_GOLDEN is set.
TEST_CASE("the page of limits is the table of limits", "[docs]") {
    std::string list;
    for (const Option& option : options()) {
        if (option.path.starts_with("limits.")) list += entry(option);
    }
    std::string text = page(limits_page);
    const auto begin = text.find(".It Ic ");
    REQUIRE(begin != std::string::npos);
    text.replace(begin, text.find(".El\n", begin) - begin, list);
    if (std::getenv("DURABILITYD_UPDATE_GOLDEN") != nullptr)
        std::ofstream(source / "man" / limits_page) << text;
    CHECK(page(limits_page) == text);
}

TEST_CASE("the page of threads shows settings that builds with them take", "[docs]") {
    const std::string text = page("durabilityd-threads.5");
    const auto begin = text.find("threads:\n");
    REQUIRE(begin != std::string::npos);
    const auto loaded = load_text("d.yaml", text.substr(begin, text.find(".Ed", begin) - begin));
    if (!has_realtime()) {
        REQUIRE_FALSE(loaded.has_value());
        REQUIRE(loaded.error().size() == 1);
        CHECK(loaded.error()[0].path == "threads");
        CHECK_THAT(loaded.error()[0].message, Contains("feature missing"));
        CHECK_THAT(loaded.error()[0].message, Contains("DURABILITYD_RT"));
        return;
    }
    if (!loaded) FAIL(to_text(loaded.error()));
    CHECK(loaded->config.threads.loop.policy == ThreadPolicy::rr);
    CHECK(loaded->config.threads.loop.priority == 5);
    CHECK(loaded->config.threads.sync.cpus == std::vector<std::uint32_t>{0});
    for (const Option& option : options()) {
        if (option.path.starts_with("threads."))
            CHECK_THAT(
                text,
                Contains(".It Ic " + std::string(option.path.substr(option.path.rfind('.') + 1))));
    }
}

TEST_CASE("a name that only resembles a map's is none") {
    for (const char* topic : {"rt/save_map", "rt/map/enable", "rt/my_robot_description", "a/map"})
        CHECK_FALSE(is_map(topic, "std_msgs::msg::dds_::String_"));
}

}  // namespace shipped_test
