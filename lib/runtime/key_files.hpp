// The DDS Security keys of a domain's two participants, as files in the runtime directory, so that
// peers do not notice a restart. The files are valid for one boot, and are never synced.
//
// A participant whose keys cannot be written has no files at all. Its next run is then another
// participant, which is safe; half of the keys would leave it deaf.
#pragma once

#include "security/security_options.hpp"

#include "durability/error.hpp"
#include "service/core/identity.hpp"

#include <optional>
#include <string>

namespace durability::runtime {

class KeyFiles {
  public:
    // Touches no file.
    KeyFiles(const std::string& runtime_directory, std::uint32_t domain);

    // The keys that an earlier run has left for this prefix and these credentials, with a new
    // session id that is stored already.
    [[nodiscard]] std::optional<security::StoredKeys> resume(
        service::Side side, const GuidPrefix& prefix, const security::Credentials& credentials);
    // Replaces all files of the participant.
    [[nodiscard]] Status begin(service::Side side, const security::OwnSecret& secret);
    // Does nothing after a failure or after remove().
    [[nodiscard]] Status save(service::Side side, const security::KeyRecords& records);
    void remove(service::Side side);

  private:
    [[nodiscard]] std::string folder_of(service::Side side) const;
    [[nodiscard]] Status write(service::Side side, const std::string& name, ByteView content);

    std::string folder_;
    std::string secret_name_;  // has the boot id
    service::PerSide<bool> is_kept_{};
};

}  // namespace durability::runtime
