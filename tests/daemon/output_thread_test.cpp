#include "daemon/output_thread.hpp"

#include "support/wait_until.hpp"

#include <catch2/catch.hpp>

#include <atomic>
#include <future>
#include <string>
#include <vector>

namespace output_thread_test {

using namespace durability;
using daemon::OutputThread;
using Texts = std::vector<std::string>;

constexpr std::size_t line_bytes = 1'000;

// Returns when the thread is inside a write that lasts until the promise is fulfilled.
std::promise<void> block(OutputThread& output) {
    const auto entered = std::make_shared<std::promise<void>>();
    const auto is_entered = entered->get_future();
    std::promise<void> release;
    output.post({[entered, released = release.get_future().share()] {
        entered->set_value();
        released.wait();
        return true;
    }});
    is_entered.wait();
    return release;
}

OutputThread::Write append(Texts& written, const std::string& text, const std::string& key = {}) {
    return {[&written, text] {
                written.push_back(text);
                return true;
            },
            line_bytes,
            key};
}

TEST_CASE("a full output queue keeps the newest writes and reports the dropped ones once") {
    Texts written;
    std::atomic<std::uint64_t> reported{0};
    {
        OutputThread output("test", 3 * (line_bytes + sizeof(OutputThread::Write)));
        output.on_resume([&](std::uint64_t count) { reported += count; });
        auto release = block(output);
        for (int i = 0; i < 10; ++i)
            output.post(append(written, std::to_string(i)));
        CHECK(output.dropped() == 7);
        CHECK(reported == 0);
        release.set_value();
        CHECK(test::wait_until([&] { return reported > 0; }, test::patience));
    }
    CHECK(written == Texts{"7", "8", "9"});
    CHECK(reported == 7);
}

TEST_CASE("writes with one key do not push a write with another key out of the queue") {
    Texts written;
    {
        OutputThread output("test", 5 * (line_bytes + sizeof(OutputThread::Write)));
        auto release = block(output);
        output.post(append(written, "ready", "READY"));
        for (int i = 0; i < 10; ++i)
            output.post(append(written, std::to_string(i), "STATUS"));
        CHECK(output.dropped() == 0);
        release.set_value();
    }
    CHECK(written == Texts{"ready", "8", "9"});
}

TEST_CASE("a failed write counts as dropped, and is reported after a successful one") {
    std::atomic<std::uint64_t> reported{0};
    OutputThread output("test", line_bytes);
    output.on_resume([&](std::uint64_t count) { reported += count; });
    output.post({[] { return false; }});
    REQUIRE(test::wait_until([&] { return output.dropped() == 1; }, test::patience));
    CHECK(reported == 0);
    output.post({[] { return true; }});
    CHECK(test::wait_until([&] { return reported == 1; }, test::patience));
}

}  // namespace output_thread_test
