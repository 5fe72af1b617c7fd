// The folder of --state-dir: the ledger, and the request that `adopt` leaves for `run`.
#pragma once

#include "fleet/protocol/ledger.hpp"

#include "base/unique_fd.hpp"
#include "durability/error.hpp"

#include <optional>
#include <string>

namespace durability::fleet {

class StateDirectory {
  public:
    explicit StateDirectory(std::string path) : path_(std::move(path)) {}

    // Makes the folder if necessary, and keeps a second `run` out while this object lives.
    Status lock();

    // Nothing if there is none. Errors: corrupt, permission, io.
    [[nodiscard]] Result<std::optional<Ledger>> load() const;
    // Atomic, also across a power cut.
    Status save(const Ledger& ledger) const;

    Status request_adoption() const;
    // Removes the request.
    [[nodiscard]] bool take_adoption() const;

  private:
    [[nodiscard]] std::string ledger_path() const { return path_ + "/ledger.json"; }
    [[nodiscard]] std::string adoption_path() const { return path_ + "/adopt"; }

    std::string path_;
    UniqueFd lock_;
};

}  // namespace durability::fleet
