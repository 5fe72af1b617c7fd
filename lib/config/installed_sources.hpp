// The files and folders that the daemon and its tools use when the command line names none.
#pragma once

#include "config/loader.hpp"
#include "durability/error.hpp"

#include <cstdint>
#include <string>

namespace durability::config {

enum class Caller : std::uint8_t {
    daemon,
    tool
};

// `file` and the conf.d beside it. Empty: default_file(), or the defaults if that does not exist.
//
// Without systemd, nothing creates /var/lib/durabilityd and /run/durabilityd for an ordinary user.
// Each one that is missing is replaced by a folder of that user. The rules of `keep` then go beside
// the user's store, if the configuration is the system's.
//
// A prefix under /opt may be a ROS 2 distribution, whose programs any user starts. There, each
// folder that the user cannot write is replaced too. A tool still uses the system's folders if a
// system service has them, and the user has no daemon.
[[nodiscard]] Sources installed_sources(const std::string& file = {}, Caller caller = Caller::tool);

// The options of a daemon without arguments, without rule files. The defaults stand in for a file
// that cannot be loaded, because the daemon reports what is wrong with it.
[[nodiscard]] Config installed_options();

// Creates the user's folder in /tmp or /dev/shm, if it is `directory`. Error: another user was
// first.
[[nodiscard]] Status claim_user_runtime_directory(const std::string& directory);

}  // namespace durability::config
