// What DDS Security lets the daemon do with a topic: the protection that it is recorded under,
// whether the daemon's own grant allows it, and whether samples of another protection may be
// served. No I/O.
#pragma once

#include "security/authentication/credentials.hpp"

#include "model/group.hpp"
#include "store/api/commands.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace durability::service {

// Why samples that were recorded under `recorded` must not be served under `current`. Empty: they
// may be.
[[nodiscard]] std::string_view protection_conflict(const Protection& recorded,
                                                   const Protection& current);

class TopicAccess {
  public:
    TopicAccess() = default;
    // `credentials` is null without DDS Security.
    explicit TopicAccess(std::shared_ptr<const security::Credentials> credentials)
        : credentials_(std::move(credentials)) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record);

    [[nodiscard]] Protection protection_of(const std::string& topic) const;
    // Nothing: the daemon may both subscribe and publish. One without the other is of no use,
    // because a daemon that cannot see live values would replay outdated ones.
    [[nodiscard]] std::optional<security::Refusal> denial(const GroupKey& key) const;
    // Nothing: the group's samples may be served under the present protection.
    [[nodiscard]] std::optional<security::Refusal> withholding(const GroupKey& key) const;
    // The denial, or else the withholding.
    [[nodiscard]] std::optional<security::Refusal> obstacle(const GroupKey& key) const;

    // The group counts as recorded under the present protection. The command stores that.
    [[nodiscard]] store::SaveRecord adopt(const GroupKey& key);
    // Nothing: the group was not adopted.
    [[nodiscard]] std::optional<store::EraseRecord> forget_adoption(const GroupKey& key);

  private:
    std::shared_ptr<const security::Credentials> credentials_;
    std::map<Buffer, Protection> adopted_;  // by the key of the record
};

}  // namespace durability::service
