// Where an export goes: an MCAP file, or the folder of a bag. Either appears under its name only
// when it is complete.
#pragma once

#include "durabilityctl/cli/command.hpp"

#include "exchange/file_stream.hpp"
#include "exchange/state_writer.hpp"

#include <memory>
#include <span>
#include <string>

namespace durability::ctl {

class ExportTarget {
  public:
    // Errors: in_use (the name is taken), and those of exchange::NewFile.
    [[nodiscard]] static Result<ExportTarget> create(const Arguments& arguments);

    [[nodiscard]] const std::string& path() const { return path_; }
    [[nodiscard]] bool is_bag() const { return is_bag_; }
    [[nodiscard]] exchange::NewFile& file() { return *file_; }
    Status commit(WallTime moment, std::span<const exchange::WrittenChannel> channels);

  private:
    ExportTarget() = default;
    Status fill_bag(const std::string& folder, const std::string& metadata);

    std::string path_;
    bool is_bag_{false};
    std::unique_ptr<exchange::NewFile> file_;
};

}  // namespace durability::ctl
