// durabilityctl exec [--timeout DURATION] PROGRAM [ARGUMENT...]
#include "durabilityctl/cli/command.hpp"
#include "durabilityctl/formats/output.hpp"

#include "base/quoting.hpp"
#include "config/default_file.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>

#include <unistd.h>

namespace durability::ctl {

Outcome run_exec(const Arguments& arguments) {
    const std::string library =
        config::program_prefix() / "lib/durabilityd/libdurability-preload.so";
    if (::access(library.c_str(), R_OK) != 0) {
        return fail(Errc::unavailable,
                    fmt::format("{} is missing; it is built only where the headers of Cyclone DDS "
                                "are installed",
                                library));
    }
    if (library.find_first_of(" :") != std::string::npos) {
        return fail(Errc::unavailable,
                    fmt::format("{} cannot be preloaded, because its path has a space or a colon",
                                library));
    }
    // NOLINTBEGIN(concurrency-mt-unsafe)
    const char* const others = std::getenv("LD_PRELOAD");
    ::setenv("LD_PRELOAD",
             (others == nullptr ? library : fmt::format("{}:{}", others, library)).c_str(),
             1);
    if (arguments.timeout) {
        const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(*arguments.timeout);
        ::setenv("DURABILITY_TIMEOUT", fmt::format("{}ms", timeout.count()).c_str(), 1);
    }
    // NOLINTEND(concurrency-mt-unsafe)
    std::vector<std::string> words = arguments.words;
    std::vector<char*> program(words.size() + 1);
    std::ranges::transform(words, program.begin(), [](std::string& word) { return word.data(); });
    ::execvp(program.front(), program.data());
    const Error error{Errc::io, errno, "run " + quote_if_needed(words.front())};
    print_error(error.text());
    return error.sys_errno == ENOENT ? 127 : 126;  // as a shell
}

}  // namespace durability::ctl
