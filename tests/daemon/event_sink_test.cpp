#include "daemon/event_sink.hpp"

#include "daemon/message_ids.hpp"
#include "support/file_content.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <set>

#include <sys/stat.h>
#include <unistd.h>

namespace event_sink_test {

using namespace durability;
using namespace durability::daemon;
using Catch::Contains;

namespace {

std::string_view severity_name(Severity severity) {
    switch (severity) {
        case Severity::error:
            return "error";
        case Severity::warning:
            return "warning";
        case Severity::notice:
            return "notice";
        case Severity::info:
            return "info";
    }
    return "?";
}

}  // namespace

TEST_CASE("the journal is used only when the stream is the named one") {
    struct stat status {};
    REQUIRE(::fstat(STDERR_FILENO, &status) == 0);
    const auto right = fmt::format("{}:{}", status.st_dev, status.st_ino);
    const auto wrong = fmt::format("{}:{}", status.st_dev, status.st_ino + 1);
    CHECK(is_journal_stream(right.c_str(), STDERR_FILENO));
    CHECK_FALSE(is_journal_stream(wrong.c_str(), STDERR_FILENO));
    CHECK_FALSE(is_journal_stream(nullptr, STDERR_FILENO));
    CHECK_FALSE(is_journal_stream("", STDERR_FILENO));
    CHECK_FALSE(is_journal_stream(right.c_str(), -1));
}

TEST_CASE("fields have names the journal takes") {
    CHECK(journal_field("topic") == "DDS_TOPIC");
    CHECK(journal_field("writer") == "DDS_WRITER_GUID");
    CHECK(journal_field("granted_bytes") == "DURABILITY_GRANTED_BYTES");
    CHECK(journal_field("odd-key") == "DURABILITY_ODD_KEY");
}

TEST_CASE("every kind of event has an id of its own and stands in the manual page", "[docs]") {
    const std::string manual = test::content_of(test::source_path("man/durabilityd-events.7"));
    std::set<std::string_view> ids;
    for (std::size_t i = 0; i < event_kind_count; ++i) {
        const auto kind = static_cast<EventKind>(i);
        CAPTURE(name(kind));
        const auto id = message_id(kind);
        CHECK(id.size() == 32);
        CHECK(id.find_first_not_of("0123456789abcdef") == std::string_view::npos);
        CHECK(ids.insert(id).second);
        CHECK_THAT(
            manual,
            Contains(fmt::format(".It Sy {} Pq {}\n", name(kind), severity_name(severity(kind)))));
    }
}

}  // namespace event_sink_test
