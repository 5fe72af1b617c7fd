// durability-fleet: the link between a daemon and its fleet.
#include "fleet/commands/command.hpp"

#include "config/find_installation.hpp"

#include <csignal>
#include <exception>

int main(int argc, char** argv) {
    using namespace durability;
    // OpenSSL writes to sockets without MSG_NOSIGNAL.
    std::ignore = std::signal(SIGPIPE, SIG_IGN);
    try {
        set_installation(config::find_installation(config::Caller::tool));
        return fleet::run_program({argv + 1, argv + argc});
    } catch (const std::exception& error) {
        fleet::warn(std::string("internal error: ") + error.what());
        return exit_status(Errc::internal);
    }
}
