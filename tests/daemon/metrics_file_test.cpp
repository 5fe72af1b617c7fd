#include "daemon/metrics_file.hpp"

#include "base/replace_file.hpp"
#include "support/file_content.hpp"
#include "support/scratch_folder.hpp"
#include "support/wait_until.hpp"

#include <catch2/catch.hpp>

#include <atomic>
#include <filesystem>

#include <sys/stat.h>
#include <unistd.h>

namespace metrics_file_test {

using namespace durability;
using namespace durability::daemon;
using namespace durability::test;
using namespace std::chrono_literals;
using Catch::Contains;
namespace fs = std::filesystem;

namespace {

std::ptrdiff_t files_in(const ScratchFolder& folder) {
    return std::distance(fs::directory_iterator(folder.path()), fs::directory_iterator());
}

// Turns the loop until it is so.
template <class Condition>
bool wait(boost::asio::io_context& context, Condition condition) {
    const auto until = std::chrono::steady_clock::now() + patience;
    while (!condition()) {
        if (std::chrono::steady_clock::now() >= until) return false;
        context.restart();
        context.run_one_for(20ms);
    }
    return true;
}

}  // namespace

TEST_CASE("a file is replaced whole, and can be read by everybody") {
    const ScratchFolder folder;
    const mode_t mask = ::umask(0077);
    const std::string path = folder.path("d.prom");
    CHECK(replace_file(path, "one\n").has_value());
    CHECK(replace_file(path, std::string(1U << 20U, 'x')).has_value());
    ::umask(mask);
    CHECK(content_of(path).size() == 1U << 20U);
    struct stat status {};
    REQUIRE(::stat(path.c_str(), &status) == 0);
    CHECK((status.st_mode & 0777) == 0644);
    CHECK(files_in(folder) == 1);
}

TEST_CASE("a file that cannot be written is named, and nothing is left behind") {
    const ScratchFolder folder;
    const auto missing = replace_file(folder.path("no/d.prom"), "x");
    REQUIRE_FALSE(missing.has_value());
    CHECK_THAT(missing.error().text(), Contains(folder.path("no/d.prom")));
    REQUIRE(::mkdir(folder.path("d.prom").c_str(), 0755) == 0);
    const auto folder_there = replace_file(folder.path("d.prom"), "x");
    REQUIRE_FALSE(folder_there.has_value());
    CHECK(files_in(folder) == 1);
    // A link that somebody put there is replaced, and not followed.
    REQUIRE(::symlink(folder.path("target").c_str(), folder.path("e.prom").c_str()) == 0);
    CHECK(replace_file(folder.path("e.prom"), "x").has_value());
    CHECK(files_in(folder) == 2);
}

TEST_CASE("pages are written again and again, and the file goes with the daemon") {
    const ScratchFolder folder;
    const std::string path = folder.path("d.prom");
    boost::asio::io_context context{1};
    int pages = 0;
    MetricsFile file(
        context,
        path,
        20ms,
        [&](const std::function<void(std::string)>& done) { done(std::to_string(++pages) + "\n"); },
        [](const Error& error) { FAIL(error.text()); });
    CHECK(wait(context, [&] { return content_of(path) == "3\n" || pages > 4; }));
    CHECK(wait(context, [&] { return fs::exists(path); }));
    file.close();
    CHECK(files_in(folder) == 0);
    const int before = pages;
    context.restart();
    context.run_for(60ms);
    CHECK(pages == before);
}

TEST_CASE("what cannot be written is said, and tried again") {
    const ScratchFolder folder;
    const std::string path = folder.path("later/d.prom");
    boost::asio::io_context context{1};
    int failures = 0;
    MetricsFile file(
        context,
        path,
        20ms,
        [](const std::function<void(std::string)>& done) { done("page\n"); },
        [&](const Error& error) {
            CHECK_THAT(error.text(), Contains(path));
            ++failures;
        });
    CHECK(wait(context, [&] { return failures >= 2; }));
    REQUIRE(::mkdir(folder.path("later").c_str(), 0755) == 0);
    CHECK(wait(context, [&] { return content_of(path) == "page\n"; }));
}

TEST_CASE("a page that never comes, and one that comes after the end, do no harm") {
    const ScratchFolder folder;
    boost::asio::io_context context{1};
    std::function<void(std::string)> late;
    {
        MetricsFile file(
            context,
            folder.path("d.prom"),
            10ms,
            [&](std::function<void(std::string)> done) { late = std::move(done); },
            [](const Error& error) { FAIL(error.text()); });
        CHECK(wait(context, [&] { return late != nullptr; }));
    }
    late("late\n");
    CHECK(files_in(folder) == 0);
}

}  // namespace metrics_file_test
