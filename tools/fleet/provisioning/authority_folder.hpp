// The folder that `init` makes: the authority, its members and revocations, and the settings of new
// bundles.
#pragma once

#include "fleet/pki/authority.hpp"
#include "fleet/provisioning/revocations.hpp"

#include "base/unique_fd.hpp"

#include <set>
#include <string>
#include <string_view>

namespace durability::fleet {

inline constexpr const char* authority_folder = "/etc/durability-fleet";
inline constexpr const char* authority_certificate_file = "/etc/durability-fleet/ca.pem";
inline constexpr const char* site_template_file = "/etc/durability-fleet/site.yaml";
inline constexpr const char* robot_template_file = "/etc/durability-fleet/robot.yaml";

// Each is a fleet.yaml without a name.
struct MemberTemplates {
    std::string site;
    std::string robot;
};

class AuthorityFolder {
  public:
    // Waits until no other command uses the folder, and keeps others out while this object lives.
    // All further functions need this. Errors: not_found, permission, io.
    Status open(bool may_create);

    // Error of both: not_found if there is none yet.
    [[nodiscard]] Result<Identity> read_authority() const;
    [[nodiscard]] Result<MemberTemplates> read_templates() const;
    // Also those that the public copy or the server's configuration shows, in case the folder is
    // from an older backup.
    [[nodiscard]] Result<Revocations> read_revocations(std::string_view server_config) const;

    // The robots that write_members() has noted; none if a release before 0.9.1 made the folder.
    [[nodiscard]] Result<std::set<std::string>> read_members() const;

    // Notes the robots of the server's configuration, for a server that is built anew.
    Status write_members(std::string_view server_config) const;
    Status write_authority(const Identity& authority) const;
    Status write_templates(const MemberTemplates& templates) const;
    Status write_revocations(const Revocations& revocations) const;

  private:
    [[nodiscard]] Result<std::string> read(const char* path) const;
    Status write(const char* path, const std::string& text) const;

    UniqueFd lock_;
};

// From the copy that write_revocations() leaves for commands that run without root.
[[nodiscard]] Result<Revocations> read_public_revocations();

}  // namespace durability::fleet
