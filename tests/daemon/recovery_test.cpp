// The start on a store that holds something, as a service manager and an operator see it.
#include "house.hpp"

#include "store/log/layout.hpp"
#include "store/log/log_format.hpp"
#include "support/file_content.hpp"
#include "support/notify_socket.hpp"
#include "support/prepared_store.hpp"

#include <csignal>

namespace recovery_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;
namespace fs = std::filesystem;

namespace {

bool any_has(const std::vector<std::string>& messages, const std::string& part) {
    for (const std::string& message : messages) {
        if (message.find(part) != std::string::npos) return true;
    }
    return false;
}

std::string first_log(const std::string& directory) {
    for (const auto& entry : fs::recursive_directory_iterator(directory)) {
        if (store::parse_log_name(entry.path().filename().string())) return entry.path().string();
    }
    FAIL("no log in " << directory);
    return {};
}

}  // namespace

TEST_CASE("a service manager is told how far the start is, and given time, until it is ready") {
    const House house;
    for (const char* topic : {"rt/a", "rt/b", "rt/c"})
        prepare_store(house.path("state"), house.path("run"), 0, {topic}, 20, true);
    NotifySocket manager(house.path("notify"));
    const auto daemon = house.launch({}, {manager.environment()});
    REQUIRE(manager.wait("READY=1", patience) != "");
    for (const char* step : {"1 of 3 topics read", "2 of 3 topics read", "3 of 3 topics read"})
        CHECK(any_has(manager.messages(), std::string("STATUS=domain 0: ") + step));
    CHECK(any_has(manager.messages(), "EXTEND_TIMEOUT_USEC="));
    CHECK(exit_after_sigterm(*daemon) == 0);
    CHECK(manager.wait("STOPPING=1", patience) != "");
}

TEST_CASE("stored topics that no rule serves are loaded before the daemon is ready") {
    const House house;
    for (const char* topic : {"rq/a", "rq/b", "rq/c"}) {
        prepare_store(
            house.path("state"),
            house.path("run"),
            0,
            {.name = topic, .depth = 50'000, .durability = DurabilityKind::transient_local},
            50'000);
    }
    NotifySocket manager(house.path("notify"));
    const auto daemon = house.launch({}, {manager.environment()});
    REQUIRE(manager.wait("READY=1", patience) != "");
    std::string messages;
    for (const std::string& message : manager.messages())
        messages += message + '\n';
    CHECK_THAT(messages.substr(0, messages.find("READY=1")), Contains("3 of 3 topics read"));
    CHECK_THAT(run_tool({"--socket", house.path("run/control.sock"), "topics"}).output,
               Contains("rq/a") && Contains("rq/b") && Contains("rq/c"));
    CHECK(exit_after_sigterm(*daemon) == 0);
}

TEST_CASE("a log of a newer version stops the start with a status of its own, and stays as it is") {
    const House house;
    for (const char* topic : {"rt/a", "rt/b"})
        prepare_store(house.path("state"), house.path("run"), 0, {topic}, 5);
    const std::string log = first_log(house.path("state/0"));
    const std::string before = content_of(log);
    SECTION("its header says so") {
        store::FileHeader header;
        header.version = store_format_version + 1;
        Buffer bytes;
        store::encode_file_header(header, bytes);
        std::string newer = before;
        std::copy(bytes.begin(), bytes.end(), newer.begin());
        std::ofstream(log, std::ios::binary) << newer;
    }
    SECTION("a frame says so") {
        Buffer frame;
        store::encode_frame(static_cast<store::FrameKind>(99), 0, Buffer(8, 1), frame);
        store::FileHeader header;
        const Buffer bytes(before.begin(), before.end());
        REQUIRE(store::decode_file_header(bytes, header) == store::HeaderVerdict::good);
        store::salt_frames(frame, header.salt);
        std::ofstream(log, std::ios::binary | std::ios::app)
            .write(reinterpret_cast<const char*>(frame.data()),
                   static_cast<std::streamsize>(frame.size()));
    }
    const std::string newer = content_of(log);
    const auto daemon = house.launch();
    CHECK(exit_of(*daemon) == 65);
    CHECK_THAT(daemon->output(), Contains(log));
    CHECK_THAT(daemon->output(), !Contains("event=Ready"));
    CHECK(content_of(log) == newer);
}

}  // namespace recovery_test
