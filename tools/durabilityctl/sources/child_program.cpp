#include "durabilityctl/sources/child_program.hpp"

#include "base/unique_fd.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

namespace durability::ctl {

std::string daemon_program() {
    std::error_code error;
    const auto folder = std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
    // An ordinary user's PATH lacks sbin.
    for (const auto& program : {folder / "durabilityd", folder / "../sbin/durabilityd"}) {
        if (!error && ::access(program.c_str(), X_OK) == 0) return program.string();
    }
    return "durabilityd";
}

Result<ChildOutcome> run_child(std::vector<std::string> words, std::string_view input) {
    // Files instead of pipes, so that neither side waits for the other.
    const UniqueFd in(::memfd_create("input", MFD_CLOEXEC));
    const UniqueFd out(::memfd_create("output", MFD_CLOEXEC));
    if (!in || !out ||
        (!input.empty() &&
         ::pwrite(in.get(), input.data(), input.size(), 0) != static_cast<ssize_t>(input.size())))
        return fail(Errc::io, "prepare the input of " + words.front(), errno);

    std::vector<char*> arguments(words.size() + 1);
    std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
    posix_spawn_file_actions_t actions{};
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, in.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, out.get(), STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, out.get(), STDERR_FILENO);
    pid_t child = 0;
    const int refusal =
        ::posix_spawnp(&child, arguments.front(), &actions, nullptr, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    if (refusal != 0) return fail(Errc::unavailable, "run " + words.front(), refusal);
    int status = 0;
    while (::waitpid(child, &status, 0) < 0) {
        if (errno != EINTR) return fail(Errc::io, "wait for " + words.front(), errno);
    }

    constexpr std::size_t longest_output = 64U << 10U;
    ChildOutcome outcome{WIFEXITED(status) && WEXITSTATUS(status) == 0,
                         std::string(longest_output, '\0')};
    const ssize_t size = ::pread(out.get(), outcome.output.data(), longest_output, 0);
    outcome.output.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
    if (outcome.output.ends_with('\n')) outcome.output.pop_back();
    return outcome;
}

}  // namespace durability::ctl
