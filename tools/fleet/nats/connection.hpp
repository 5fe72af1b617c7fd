// One connection to one NATS server: requests with their replies, and one subscription. It never
// reconnects by itself, because libnats would then send a request that had timed out. One thread
// uses it, and nothing is read or written between its calls.
#pragma once

#include "fleet/settings/settings.hpp"

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "durability/error.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace durability::fleet {

class Connection {
  public:
    using Headers = std::map<std::string, std::string>;
    struct Reply {
        Buffer bytes;
        Headers headers;  // of a repeated one the last value, which is the server's
        bool has_repeated_sequence{false};
    };
    static constexpr const char* certificates_header = "Durability-Certificates";
    static constexpr const char* signature_header = "Durability-Signature";

    // Tries the servers in turn, beginning with number `first` modulo their count. Errors:
    // configuration (the TLS files), permission, unavailable.
    [[nodiscard]] static Result<std::unique_ptr<Connection>> open(const Settings& settings,
                                                                  std::uint64_t first);
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;
    ~Connection();

    [[nodiscard]] const ServerAddress& server() const;

    // Waits until no byte has moved for `timeout`, however slow the link is. Errors: not_found
    // (nothing serves the subject), permission, io (timeout), unavailable.
    Result<Reply> request(const std::string& subject,
                          ByteView bytes,
                          const Headers& headers,
                          Duration timeout);

    // Whether the server answers a ping within a second.
    [[nodiscard]] bool is_responsive();

    Status subscribe(const std::string& subject);
    // Waits for the subscription's next message, or for the time to pass.
    // A message is empty if some were dropped. Error: unavailable.
    Result<std::optional<Buffer>> wait(Duration timeout);

  private:
    struct Handles;
    explicit Connection(std::unique_ptr<Handles> handles);

    std::unique_ptr<Handles> handles_;
};

}  // namespace durability::fleet
