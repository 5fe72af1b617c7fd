// Which subject each member has now, and which ones are revoked. Pure.
#pragma once

#include "fleet/pki/subject.hpp"

#include "durability/error.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace durability::fleet {

// Facts are only added, so merging an older copy undoes no revocation.
class Revocations {
  public:
    // Adds what text() gave. `path` is for the error, which is `corrupt`.
    Status merge(const std::string& path, std::string_view text);
    [[nodiscard]] std::string text() const;
    [[nodiscard]] bool is_empty() const { return is_issued_.empty(); }

    // The subject of the member's valid bundles, or of its next one.
    [[nodiscard]] Subject current(const std::string& name) const;
    // Empty if the member was never revoked.
    [[nodiscard]] std::vector<Subject> revoked_subjects(const std::string& name) const;
    // True from revoke() until enroll().
    [[nodiscard]] bool is_revoked(const std::string& name) const;

    // `now` is in seconds since 1970.
    void revoke(const std::string& name, std::int64_t now);
    void enroll(const std::string& name);
    // For a user of the server. If the subject is unknown here, it may have a bundle.
    void add_user(const Subject& subject);

  private:
    // Each subject but a member's first, and whether a bundle has it.
    std::map<Subject, bool> is_issued_;
};

}  // namespace durability::fleet
