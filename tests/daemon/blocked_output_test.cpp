// The daemon serves, and stops, while its journal, standard error or service manager does not read.
#include "house.hpp"
#include "standstill.hpp"

#include "base/unique_fd.hpp"
#include "control/client.hpp"
#include "support/notify_socket.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <array>
#include <filesystem>

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace blocked_output_test {

using namespace durability;
using namespace durability::test;
using namespace std::chrono_literals;
using Catch::Contains;

// Fills the receive queue of a datagram socket, so that every further sender blocks.
void fill_socket(const std::string& path) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    const auto* const to = reinterpret_cast<const sockaddr*>(&address);
    // A sender's own buffer can be full first, so the queue is full when a new sender is refused.
    std::vector<UniqueFd> senders;
    for (int sent = 1; sent > 0;) {
        const int sender =
            senders.emplace_back(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)).get();
        for (sent = 0; ::sendto(sender, "x", 1, MSG_DONTWAIT, to, sizeof address) == 1;)
            ++sent;
        REQUIRE(errno == EAGAIN);
    }
}

class Daemon : public House {
  public:
    // `script` ends by executing its arguments; `wrapper` is a command that runs the shell.
    void start(std::vector<std::string> wrapper,
               const std::string& script,
               std::vector<std::string> environment = {}) {
        // The repeated rule causes a warning before the daemon serves.
        const std::string file = write("d.yaml", "topics: [{topic: 'a*'}, {topic: ab}]\n");
        wrapper.insert(wrapper.end(),
                       {"sh",
                        "-c",
                        script,
                        path().string(),
                        program_path("durabilityd"),
                        "--state-dir",
                        path("state"),
                        "--runtime-dir",
                        path("run"),
                        "--config",
                        file});
        process = std::make_unique<Process>(
            Launch{wrapper.front(), {wrapper.begin() + 1, wrapper.end()}, std::move(environment)});
        const bool serves = wait_until(
            [&] { return ask(control::Command::status).has_value() || process->wait(0ms); },
            patience);
        INFO(process->output());
        REQUIRE(serves);
        REQUIRE_FALSE(process->wait(0ms));
    }

    template <class Data = control::NoData>
    [[nodiscard]] Result<control::Reply<Data>> ask(control::Command command) const {
        return control::ask<Data>(path("run/control.sock"), control::Request{command}, patience);
    }

    [[nodiscard]] std::uint64_t dropped_lines() const {
        const auto reply = ask<ServiceStatus>(control::Command::status);
        REQUIRE(reply.has_value());
        return reply->data.log_lines_dropped;
    }

    // Each rejected reload logs an event that quotes the mistake.
    void overflow_log() const {
        write("d.yaml", "shutdown: " + std::string(100, 'x') + "\n");
        for (int round = 0; round < 200 && dropped_lines() == 0; ++round) {
            for (int i = 0; i < 100; ++i)
                REQUIRE(ask(control::Command::reload).has_value());
        }
        REQUIRE(dropped_lines() > 0);
    }

    std::unique_ptr<Process> process;
};

// The daemon has a mount namespace of its own, in which /run is a directory of the test.
class BlockedJournal {
  public:
    explicit BlockedJournal(Daemon& daemon) : socket_(socket_path(daemon)) {
        fill_socket(socket_path(daemon));
        daemon.start({"unshare", "--mount", "--propagation", "private"},
                     R"(mount -n --bind "$0/mock" /run &&)"
                     R"sh( exec env JOURNAL_STREAM=$(stat -Lc %d:%i /proc/$$/fd/2) "$@")sh");
    }
    std::string read(const std::string& event) {
        return socket_.wait("MESSAGE=event=" + event, patience);
    }

  private:
    static std::string socket_path(const Daemon& daemon) {
        std::filesystem::create_directories(daemon.path("mock/systemd/journal"));
        return daemon.path("mock/systemd/journal/socket");
    }
    NotifySocket socket_;
};

// Standard error is a pipe that is full before the daemon starts.
class BlockedPipe {
  public:
    explicit BlockedPipe(Daemon& daemon, std::vector<std::string> environment = {}) {
        REQUIRE(::mkfifo(daemon.path("pipe").c_str(), 0600) == 0);
        pipe_ = UniqueFd(::open(daemon.path("pipe").c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC));
        const std::string page(4'096, '\n');
        while (::write(pipe_.get(), page.data(), page.size()) > 0) {
        }
        daemon.start({}, R"(exec "$@" 2>"$0/pipe")", std::move(environment));
    }
    std::string read(const std::string& event) {
        const auto has_line = [&] {
            std::array<char, 65'536> part{};
            for (ssize_t size = 0; (size = ::read(pipe_.get(), part.data(), part.size())) > 0;)
                text_.append(part.data(), static_cast<std::size_t>(size));
            return text_.ends_with('\n') && text_.find("event=" + event) != std::string::npos;
        };
        if (!wait_until(has_line, patience)) return {};
        const std::size_t start = text_.find("event=" + event);
        return text_.substr(start, text_.find('\n', start) + 1 - start);
    }

  private:
    UniqueFd pipe_;
    std::string text_;
};

TEMPLATE_TEST_CASE("the daemon serves with a blocked log, and reports the dropped lines",
                   "",
                   BlockedJournal,
                   BlockedPipe) {
    Daemon daemon;
    TestType log(daemon);
    daemon.overflow_log();
    const std::uint64_t dropped = daemon.dropped_lines();
    CHECK_THAT(daemon.ask<control::MetricsPage>(control::Command::metrics).value().data.text,
               Contains(fmt::format("durabilityd_log_lines_dropped_total {}\n", dropped)));
    CHECK_THAT(log.read("LogLinesDropped"), Contains(fmt::format("lines={}\n", dropped)));
    CHECK(exit_after_sigterm(*daemon.process) == 0);
    CHECK_THAT(log.read("Stopping"), Contains("SIGTERM"));
}

TEMPLATE_TEST_CASE("a blocked log does not hold up a stop", "", BlockedJournal, BlockedPipe) {
    Daemon daemon;
    const TestType log(daemon);
    CHECK(exit_after_sigterm(*daemon.process) == 0);
}

TEMPLATE_TEST_CASE("a stop flushes the queued lines to a log that reads again",
                   "",
                   BlockedJournal,
                   BlockedPipe) {
    Daemon daemon;
    TestType log(daemon);
    REQUIRE(daemon.ask(control::Command::stop).has_value());
    CHECK_THAT(log.read("Ready"), Contains("domains=0"));
    CHECK_THAT(log.read("Stopping"), Contains("control socket"));
    CHECK(exit_of(*daemon.process) == 0);
}

TEST_CASE("further SIGTERMs do not kill a daemon that has given up on a hung disk") {
    Daemon daemon;
    // The blocked log keeps the process alive for a while after the stop. The leak checker cannot
    // inspect a thread that this test traces.
    const BlockedPipe log(daemon, {"LSAN_OPTIONS=detect_leaks=0"});
    Standstill hung_disk(daemon.process->pid(), "durab-store");
    if (!hung_disk.held()) return skip_test("a process may not trace another here");
    CHECK(wait_until(
        [&] {
            daemon.process->kill(SIGTERM);
            std::this_thread::sleep_for(300ms);
            return hung_disk.reap();
        },
        patience));
    CHECK(exit_of(*daemon.process) == 0);
}

TEST_CASE("the daemon serves and stops while the service manager does not read") {
    Daemon daemon;
    NotifySocket manager(daemon.path("notify"));
    fill_socket(daemon.path("notify"));
    daemon.start({}, R"(exec "$@")", {manager.environment()});
    for (int i = 0; i < 1'000; ++i)
        REQUIRE(daemon.ask(control::Command::reload).has_value());
    CHECK_FALSE(manager.wait("READY=1", patience).empty());
    manager.drain();
    fill_socket(daemon.path("notify"));
    CHECK(exit_after_sigterm(*daemon.process) == 0);
}

}  // namespace blocked_output_test
