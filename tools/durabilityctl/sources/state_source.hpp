// The topics of one domain and their content, from the daemon or from the store in --state-dir.
#pragma once

#include "durabilityctl/cli/command.hpp"

#include "control/protocol.hpp"
#include "model/status.hpp"
#include "model/topic_content.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string>

namespace durability::ctl {

class StateSource {
  public:
    // Errors: those of ask_daemon() or StoreAtRest::open(), and of only_domain().
    [[nodiscard]] static Result<std::unique_ptr<StateSource>> open(const Arguments& arguments);
    virtual ~StateSource() = default;

    [[nodiscard]] virtual const DomainStatus& status() const = 0;
    // Whether files were passed over when the store was read. That was reported.
    [[nodiscard]] virtual bool is_damaged() const = 0;
    [[nodiscard]] virtual Result<std::unique_ptr<ContentSource>> content(
        const std::string& topic) = 0;
};

// The daemon's answer for --domain, or for its only domain.
[[nodiscard]] Result<DomainStatus> ask_about_domain(const Arguments& arguments,
                                                    control::Command command);

// The single element of `domains`. Error: invalid_argument, which asks for --domain.
[[nodiscard]] Result<std::uint32_t> only_domain(std::span<const std::uint32_t> domains);

}  // namespace durability::ctl
