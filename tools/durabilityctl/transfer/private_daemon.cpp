#include "durabilityctl/transfer/private_daemon.hpp"

#include "durabilityctl/sources/child_program.hpp"
#include "durabilityctl/transfer/private_config.hpp"

#include "base/act_as_owner.hpp"
#include "exchange/file_stream.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <vector>

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace durability::ctl {
namespace {

constexpr std::size_t longest_log = 16U << 10U;
constexpr int start_poll_ms = 10;
// A daemon whose disk hangs is killed after this time.
constexpr int stop_patience_ms = 60'000;

// Started by root, the daemon becomes the owner of its store, and must still reach the folder.
Status give_to_owner_of(const std::string& state_directory, const std::string& folder) {
    struct stat owner {};
    if (::geteuid() != 0 || ::stat(state_directory.c_str(), &owner) != 0) return {};
    std::vector<std::filesystem::path> paths(std::filesystem::recursive_directory_iterator(folder),
                                             {});
    paths.emplace_back(folder);
    for (const auto& path : paths) {
        if (::lchown(path.c_str(), owner.st_uid, owner.st_gid) != 0)
            return exchange::file_error("change the owner of", path.string());
    }
    return {};
}

[[noreturn]] void become_daemon(std::vector<std::string> words) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    // They are meant for durabilityctl, if that runs as a service.
    for (const char* variable : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "JOURNAL_STREAM"})
        ::unsetenv(variable);
    std::vector<char*> arguments(words.size() + 1);
    std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
    ::execvp(arguments.front(), arguments.data());
    ::dprintf(STDERR_FILENO, "run %s: %s\n", arguments.front(), std::strerror(errno));
    ::_exit(exit_status(Errc::unavailable));
}

// Returns the daemon's exit status. Every signal is blocked, so SIGCHLD stays pending.
int keep_daemon(pid_t daemon, int lifeline) {
    sigset_t child;
    ::sigemptyset(&child);
    ::sigaddset(&child, SIGCHLD);
    const UniqueFd ended(::signalfd(-1, &child, SFD_CLOEXEC));
    std::array<pollfd, 2> watched{{{ended.get(), POLLIN, 0}, {lifeline, POLLIN, 0}}};
    ::poll(watched.data(), 2, -1);
    ::kill(daemon, SIGTERM);
    if (::poll(watched.data(), 1, stop_patience_ms) == 0) ::kill(daemon, SIGKILL);
    int status = 0;
    ::waitpid(daemon, &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

[[noreturn]] void become_keeper(const std::vector<std::string>& words,
                                const std::string& folder,
                                int lifeline,
                                int output) {
    // Signals for durabilityctl's terminal or process group must not end the clean-up.
    sigset_t all;
    ::sigfillset(&all);
    ::sigprocmask(SIG_SETMASK, &all, nullptr);
    ::setsid();
    struct sigaction on_exit {};
    on_exit.sa_handler = SIG_DFL;
    on_exit.sa_flags = SA_NOCLDSTOP;
    ::sigaction(SIGCHLD, &on_exit, nullptr);
    ::dup2(output, STDOUT_FILENO);
    ::dup2(output, STDERR_FILENO);
    const pid_t daemon = ::fork();
    if (daemon == 0) become_daemon(words);
    const int status = daemon > 0 ? keep_daemon(daemon, lifeline) : exit_status(Errc::io);
    // Root must not walk through a folder in which another user can make links.
    std::error_code ignored;
    if (act_as_owner_of(folder)) std::filesystem::remove_all(folder, ignored);
    ::_exit(status);
}

Errc code_of_status(int status) {
    for (const Errc code : {Errc::invalid_argument,
                            Errc::corrupt,
                            Errc::io,
                            Errc::in_use,
                            Errc::permission,
                            Errc::configuration}) {
        if (exit_status(code) == status) return code;
    }
    return Errc::unavailable;
}

}  // namespace

Result<std::unique_ptr<PrivateDaemon>> PrivateDaemon::start(const PrivateDaemonOptions& options) {
    std::error_code error;
    const auto temporary = std::filesystem::temp_directory_path(error);
    if (error) return fail(Errc::io, "find the temporary folder (TMPDIR)", error.value());
    std::string folder = (std::filesystem::absolute(temporary) / "durabilityctl-XXXXXX").string();
    if (::mkdtemp(folder.data()) == nullptr) return exchange::file_error("create", folder);
    std::unique_ptr<PrivateDaemon> daemon(new PrivateDaemon);
    daemon->address_ = {folder + "/run/control.sock", options.domain};
    if (auto spawned = daemon->spawn(folder, options); !spawned) {
        std::filesystem::remove_all(folder, error);
        return tl::unexpected(spawned.error());
    }
    while (daemon->wait(-1, start_poll_ms)) {
        const auto answer = control::feed(daemon->address_);
        if (answer) return daemon;
        if (answer.error().code != Errc::unavailable) return tl::unexpected(answer.error());
    }
    if (auto stopped = daemon->stop(); !stopped) return tl::unexpected(stopped.error());
    return fail(Errc::unavailable, "durabilityd was stopped before it answered");
}

Status PrivateDaemon::spawn(const std::string& folder, const PrivateDaemonOptions& options) {
    const bool is_temporary = options.state_directory.empty();
    const auto config = write_private_config(folder, options.topics, is_temporary);
    if (!config) return tl::unexpected(config.error());
    if (auto given = give_to_owner_of(options.state_directory, folder); !given) return given;
    std::vector<std::string> words{
        daemon_program(),
        "--config=" + *config,
        "--state-dir=" + (is_temporary ? folder + "/store" : options.state_directory),
        "--runtime-dir=" + folder + "/run",
        fmt::format("--domain={}", options.domain)};
    if (options.is_offline) words.emplace_back("--offline");
    if (options.is_loopback_only) words.emplace_back("--interface=lo");

    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return fail(Errc::io, "create a pipe", errno);
    const UniqueFd keepers_lifeline(ends[0]);
    lifeline_ = UniqueFd(ends[1]);
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return fail(Errc::io, "create a pipe", errno);
    output_ = UniqueFd(ends[0]);
    const UniqueFd keepers_output(ends[1]);
    // An inherited SIG_IGN would discard the keeper's exit status.
    std::signal(SIGCHLD, SIG_DFL);
    keeper_ = ::fork();
    if (keeper_ < 0) return fail(Errc::io, "start durabilityd", errno);
    if (keeper_ > 0) return {};
    lifeline_.reset();
    output_.reset();
    become_keeper(words, folder, keepers_lifeline.get(), keepers_output.get());
}

PrivateDaemon::~PrivateDaemon() {
    (void)stop();
}

bool PrivateDaemon::wait(int other, int timeout_ms) {
    std::array<pollfd, 2> watched{{{output_.get(), POLLIN, 0}, {other, POLLIN, 0}}};
    while (::poll(watched.data(), 2, timeout_ms) > 0 && watched[1].revents == 0) {
        std::array<char, 4'096> buffer{};
        const ssize_t count = ::read(output_.get(), buffer.data(), buffer.size());
        if (count <= 0) return false;
        log_.append(buffer.data(), static_cast<std::size_t>(count));
        if (log_.size() > longest_log) log_.erase(0, log_.size() - longest_log);
    }
    return true;
}

Status PrivateDaemon::stop() {
    if (keeper_ < 0) return {};
    lifeline_.reset();
    while (wait(-1, -1)) {
    }
    int status = 0;
    ::waitpid(std::exchange(keeper_, -1), &status, 0);
    if (status == 0) return {};
    const int code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    while (log_.ends_with('\n'))
        log_.pop_back();
    return fail(
        code_of_status(code),
        fmt::format("durabilityd ended with status {}{}{}", code, log_.empty() ? "" : ":\n", log_));
}

}  // namespace durability::ctl
