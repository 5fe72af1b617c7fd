// Who may use the control socket: its owner and its group, and nobody else.
#include "house.hpp"

#include "control/client.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>
#include <string>

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace control_rights_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;
namespace fs = std::filesystem;

namespace {

constexpr unsigned nobody = 65'534;
constexpr int not_permitted = 77;

// Everybody may look into it, as into /run; and run the tool, wherever that was built.
void open_to_all(const House& house) {
    fs::copy_file(program_path("durabilityctl"), house.path("durabilityctl"));
    for (const char* name : {"", "run", "durabilityctl"})
        REQUIRE(::chmod(house.path(name).c_str(), 0755) == 0);
}

// Only root can become another user.
Ran run_as(unsigned user, unsigned group, const House& house, std::vector<std::string> words) {
    std::vector<std::string> all{"--reuid",
                                 std::to_string(user),
                                 "--regid",
                                 std::to_string(group),
                                 "--clear-groups",
                                 house.path("durabilityctl"),
                                 "--socket",
                                 house.path("run/control.sock")};
    all.insert(all.end(), words.begin(), words.end());
    Process process({"setpriv", std::move(all), {}});
    const int status = exit_of(process);
    return {status, process.output()};
}

void check_rights(const std::string& socket) {
    struct stat file {};
    REQUIRE(::lstat(socket.c_str(), &file) == 0);
    CHECK(S_ISSOCK(file.st_mode));
    CHECK((file.st_mode & 07777U) == 0660U);
    CHECK(file.st_uid == ::geteuid());
    CHECK(file.st_gid == ::getegid());
}

// What a daemon leaves behind that was killed, with other rights than ours.
void leave_socket(const std::string& path, mode_t mode) {
    const UniqueFd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    REQUIRE(path.size() < sizeof address.sun_path);
    path.copy(address.sun_path, path.size());
    REQUIRE(::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
    REQUIRE(::chmod(path.c_str(), mode) == 0);
    if (::geteuid() == 0) REQUIRE(::lchown(path.c_str(), nobody, nobody) == 0);
}

}  // namespace

TEST_CASE("the control socket is for its owner and its group, whatever was there before") {
    const House house;
    const std::string socket = house.path("run/control.sock");
    fs::create_directory(house.path("run"));
    leave_socket(socket, 0777);
    const mode_t mask = ::umask(GENERATE(0U, 0077U));
    for (const int end : {SIGKILL, SIGTERM}) {
        const auto daemon = house.serving();
        check_rights(socket);
        CHECK(control::ask(socket, {}).has_value());
        daemon->kill(end);
        CHECK(exit_of(*daemon) == (end == SIGKILL ? 1'000 + SIGKILL : 0));
    }
    ::umask(mask);
}

TEST_CASE("another user can neither ask the daemon nor change anything") {
    if (!can_switch_user()) return skip_test("only root can act as another user");
    const House house;
    const auto daemon = house.serving();
    open_to_all(house);
    const std::vector<std::vector<std::string>> commands{
        {"status"}, {"stop"}, {"reload"}, {"compact", "/map"}, {"purge", "/map", "--yes"}};
    for (const auto& command : commands) {
        CAPTURE(command.front());
        const Ran refused = run_as(nobody, nobody, house, command);
        CHECK(refused.status == not_permitted);
        CHECK_THAT(refused.output,
                   Contains("control.sock") && Contains("Permission denied") &&
                       Contains("run it with sudo"));
    }
    CHECK_FALSE(daemon->wait_line("event=Stopping", std::chrono::milliseconds{0}));
    CHECK_FALSE(daemon->wait_line("event=ConfigReloaded", std::chrono::milliseconds{0}));

    // Of the daemon's group.
    CHECK(run_as(nobody, ::getegid(), house, {"reload"}).status == 0);
    CHECK(run_as(nobody, ::getegid(), house, {"stop"}).status == 0);
    CHECK(exit_of(*daemon) == 0);
}

TEST_CASE("who is refused is told of the group that may use the socket") {
    if (!can_switch_user()) return skip_test("only root can act as another user");
    const House house;
    const auto daemon = house.serving();
    open_to_all(house);
    constexpr unsigned games = 60;  // of every Debian
    REQUIRE(::chown(house.path("run/control.sock").c_str(), 0, games) == 0);
    CHECK_THAT(run_as(nobody, nobody, house, {"status"}).output,
               Contains("or join the group games: sudo usermod -aG games $USER"));
    CHECK(run_as(nobody, games, house, {"status"}).status == 0);
}

}  // namespace control_rights_test
