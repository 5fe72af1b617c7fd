// The DDS Security keys of a domain's two participants, as files in the runtime directory, so that
// peers do not notice a restart. The files are valid for one boot and are never synced.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <map>
#include <string>

namespace durability::runtime {

class KeyFiles {
  public:
    // Creates `folder` with mode 0700, and empties it if it is from an earlier boot.
    [[nodiscard]] static Result<KeyFiles> open(std::string folder);

    // The files whose names begin with `prefix`, by the rest of the name.
    [[nodiscard]] std::map<std::string, Buffer> read(const std::string& prefix) const;
    // Replaces the file atomically, with mode 0600. Empty content removes it.
    [[nodiscard]] Status write(const std::string& name, ByteView content) const;
    void remove(const std::string& prefix) const;

  private:
    explicit KeyFiles(std::string folder) : folder_(std::move(folder)) {}

    std::string folder_;
};

}  // namespace durability::runtime
