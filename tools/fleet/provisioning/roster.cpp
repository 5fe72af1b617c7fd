#include "fleet/provisioning/roster.hpp"

#include "fleet/provisioning/authority_folder.hpp"
#include "fleet/provisioning/local_server.hpp"

#include <filesystem>

namespace durability::fleet {

Result<Roster> read_roster(const Settings& settings) {
    if (!has_local_server(settings))
        return fail(Errc::not_found, "only the server's computer knows who is enrolled");
    const auto config = read_server_config();
    if (!config) return tl::unexpected(config.error());
    // Nothing updates the copy on a cluster's other servers.
    std::error_code error;
    const auto revocations = std::filesystem::exists(authority_folder, error)
                                 ? read_public_revocations()
                                 : Revocations{};
    if (!revocations) return tl::unexpected(revocations.error());
    Roster roster{{}, {}, *revocations};
    for (const Subject& user : users_of(*config)) {
        if (user < revocations->current(user.name)) roster.readmitted.insert(user.name);
        if (!revocations->is_revoked(user.name)) roster.enrolled.insert(user.name);
    }
    return roster;
}

}  // namespace durability::fleet
