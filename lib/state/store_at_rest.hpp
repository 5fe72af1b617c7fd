// A store that is looked at without a lease: nothing in it is cut, moved or written. Works beside a
// running daemon as well; what the daemon wrote in the last moments may then be missing.
#pragma once

#include "model/status.hpp"
#include "model/topic_content.hpp"
#include "store/api/commands.hpp"
#include "store/api/key_finder.hpp"
#include "store/fs/file_system.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace durability::store {
class StoreReader;
}

namespace durability::state {

struct DomainFolder {
    std::uint32_t domain{0};
    std::string path;
    std::string memory{};  // the folder of its topics in memory; empty: they are not looked at
};

// The folders of a state directory that are named like a domain, by number. `only` < 0 means all.
// Errors: not_found (no such directory, or nothing of ours in it), permission, io.
[[nodiscard]] Result<std::vector<DomainFolder>> domain_folders(store::FileSystem& files,
                                                               const std::string& state_directory,
                                                               std::int64_t only);

// The events among the completions, as lines.
void keep_remarks(const std::vector<store::Completion>& completions,
                  std::vector<std::string>& remarks);

// Keys by the types stored with the topics; a layout in a daemon's rule is not known here.
[[nodiscard]] store::KeyFinders keys_by_type();

// The topics of one domain.
class StoreAtRest {
  public:
    // Reads every log once. Errors: version (a file of a newer format, named), permission, io.
    static Result<StoreAtRest> open(store::FileSystem& files, const DomainFolder& folder);
    StoreAtRest(StoreAtRest&&) noexcept;
    StoreAtRest& operator=(StoreAtRest&&) noexcept;
    StoreAtRest(const StoreAtRest&) = delete;
    StoreAtRest& operator=(const StoreAtRest&) = delete;
    ~StoreAtRest();

    [[nodiscard]] DomainStatus status() const;
    [[nodiscard]] std::vector<store::GroupStatus> groups() const;
    [[nodiscard]] InstanceList instances(const store::GroupStatus& group);
    // What was found wrong while reading (CorruptLog, ForeignFile, ...), as event lines.
    [[nodiscard]] const std::vector<std::string>& remarks() const { return remarks_; }

    // See store::StoreReader. The content must not outlive this object.
    [[nodiscard]] std::unique_ptr<ContentSource> content(const std::string& topic,
                                                         std::uint64_t version);
    [[nodiscard]] TopicHistory history(const std::string& topic);

  private:
    StoreAtRest(std::uint32_t domain, std::unique_ptr<store::StoreReader> reader);

    std::uint32_t domain_{0};
    std::unique_ptr<store::StoreReader> reader_;
    std::vector<std::string> remarks_;
};

}  // namespace durability::state
