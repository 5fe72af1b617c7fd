#include "fleet/provisioning/login_probe.hpp"

#include "fleet/nats/connection.hpp"
#include "fleet/provisioning/authority_folder.hpp"

#include "base/unique_fd.hpp"

#include <fmt/format.h>

#include <cerrno>

#include <sys/mman.h>
#include <unistd.h>

namespace durability::fleet {

Result<bool> accepts_any(const ServerAddress& server,
                         const Identity& authority,
                         const std::vector<Subject>& subjects) {
    for (const Subject& subject : subjects) {
        const auto identity = issue_for_member(authority, subject);
        if (!identity) return tl::unexpected(identity.error());
        const std::string pem = identity->certificate + identity->key;
        const UniqueFd file(::memfd_create("probe", MFD_CLOEXEC));
        if (!file ||
            ::write(file.get(), pem.data(), pem.size()) != static_cast<ssize_t>(pem.size()))
            return fail(Errc::io, "prepare a certificate", errno);
        const std::string path = fmt::format("/proc/self/fd/{}", file.get());
        Settings settings;
        settings.policy.name = subject.name;
        settings.servers = {server};
        settings.tls = TlsFiles{authority_certificate_file, path, path};
        const auto connection = Connection::open(settings, 0);
        if (connection) return true;
        if (connection.error().code != Errc::permission) return tl::unexpected(connection.error());
    }
    return false;
}

}  // namespace durability::fleet
