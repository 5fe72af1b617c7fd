// durabilityd: arguments, configuration, run, exit status; nothing else.
#include "base/clock.hpp"
#include "config/find_installation.hpp"
#include "daemon/app.hpp"
#include "daemon/check_access.hpp"
#include "daemon/check_config.hpp"
#include "daemon/exit_status.hpp"
#include "daemon/options.hpp"
#include "daemon/private_tmp.hpp"
#include "durability/error.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <exception>
#include <fstream>
#include <string>

namespace {

using namespace durability;
using namespace durability::daemon;

void print_error(const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stderr);
}

// What was asked for. Returns how the program ends; a reader that has gone is no error.
int print(const std::string& text) {
    const bool is_taken =
        std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0;
    if (is_taken || errno == EPIPE) return exit_ok;
    const Error error{Errc::io, errno, "cannot write to standard output"};
    print_error("durabilityd: " + error.text() + "\n");
    return exit_status(error.code);
}

int run_program(int argc, const char* const* argv) {
    set_installation(config::find_installation(config::Caller::daemon));
    auto options = parse_options(argc, argv);
    if (!options) {
        print_error("durabilityd: " + options.error() + "\nTry 'durabilityd --help'.\n");
        return exit_usage;
    }
    if (options->help || options->version) {
        return print(options->help ? help_text() : version_text());
    }
    if (options->ros_env) {
        const auto nodes = config::discovery_of(config::own_ros_variables());
        if (!nodes) {
            print_error("durabilityd: " + nodes.error().text() + "\n");
            return exit_configuration;
        }
        options->nodes = *nodes;
    }
    config::Sources sources = sources_of(*options);
    sources.may_be_pipe = true;
    const auto loaded = config::load(sources);
    if (!loaded) {
        print_error(config::to_text(loaded.error()));
        // Wrong words on the command line are the caller's mistake, not the file's.
        const bool usage =
            std::all_of(loaded.error().begin(), loaded.error().end(), [](const auto& problem) {
                return problem.file == config::command_line ||
                       problem.gravity == config::Gravity::warning;
            });
        return usage ? exit_usage : exit_configuration;
    }
    std::ifstream mountinfo("/proc/self/mountinfo");
    const auto sandbox = check_private_tmp(*loaded, mountinfo);
    const std::string problems = config::to_text(loaded->warnings) + config::to_text(sandbox);
    const bool is_refused = config::has_error(sandbox);
    // A daemon that is going to serve must not wait for standard error.
    if (!is_refused && !options->check_config) return run(*options, *loaded, problems);
    print_error(problems);
    if (is_refused) return exit_configuration;
    print_error(config::to_text(check_surroundings(*loaded)));
    const auto keystore = check_keystore(*loaded, system_now().wall);
    const auto access = check_file_access(sources, *loaded);
    print_error(config::to_text(keystore) + config::to_text(access));
    if (config::has_error(keystore) || config::has_error(access)) return exit_configuration;
    return options->quiet ? exit_ok : print(effective_configuration(*loaded));
}

}  // namespace

int main(int argc, char** argv) {
    try {
        return run_program(argc, argv);
    } catch (const std::exception& error) {
        print_error(std::string("durabilityd: internal error: ") + error.what() + "\n");
        return exit_internal;
    }
}
