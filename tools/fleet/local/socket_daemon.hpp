// The daemon behind its control socket, and a topic's state as an MCAP file.
#pragma once

#include "fleet/protocol/ports.hpp"

#include "control/transfer_client.hpp"
#include "exchange/state_file.hpp"

#include <memory>
#include <string>
#include <vector>

namespace durability::fleet {

class SocketDaemon final : public Daemon {
  public:
    // A state gets the definitions of the ROS 2 messages that are installed in `packages`.
    // Only the link names its `topics`.
    SocketDaemon(control::DaemonAddress address,
                 std::vector<std::string> packages,
                 std::optional<FleetTopics> topics = {})
        : address_(std::move(address)),
          packages_(std::move(packages)),
          topics_(std::move(topics)) {}

    Result<Feed> feed() override;
    Result<State> get(const std::string& topic) override;
    Result<State> get_version(const std::string& topic, std::uint64_t number) override;
    Result<PutOutcome> put(const std::string& topic,
                           ByteView file,
                           const PutOptions& options) override;
    Result<PutOutcome> put_live_part(const std::string& topic,
                                     ByteView file,
                                     const PutOptions& options,
                                     const PutOutcome& refusal) override;
    void report_backup(const BackupReport& report) override;

  private:
    control::DaemonAddress address_;
    std::vector<std::string> packages_;
    std::optional<FleetTopics> topics_;
};

// Checks an untrusted file whole: it must hold `topic` and no other, within the size limit.
[[nodiscard]] Result<std::unique_ptr<exchange::StateFile>> open_state(exchange::Source& source,
                                                                      const std::string& topic);

}  // namespace durability::fleet
