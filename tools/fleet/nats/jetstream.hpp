// The fleet's stream on a JetStream server, through plain requests.
#pragma once

#include "fleet/nats/connection.hpp"
#include "fleet/protocol/ports.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::fleet {

class JetStream final : public Stream {
  public:
    explicit JetStream(const Settings& settings) : settings_(settings) {}

    // Ends the present connection, if any. `random` chooses the first server to try.
    Status connect(std::uint64_t random);
    void disconnect() { connection_.reset(); }
    // All further functions need a connection.
    [[nodiscard]] Connection& connection() const { return *connection_; }

    Result<std::optional<Message>> read(const std::string& subject) override;
    Result<std::uint64_t> write(const std::string& subject,
                                ByteView bytes,
                                std::optional<std::uint64_t> expected) override;
    Result<std::optional<std::uint64_t>> sequence_of(const std::string& subject) override;

    // The rest needs the site's rights.
    struct Shape {
        std::uint64_t replicas{1};
        std::optional<std::uint64_t> max_bytes{};  // empty: as much as the server allows
        friend bool operator==(const Shape&, const Shape&) = default;
    };
    struct Info {
        Shape shape;
        std::uint64_t bytes{0};
    };
    // Nothing if the stream does not exist. Errors: in_use (it is another program's).
    Result<std::optional<Info>> info();
    Status configure(const Shape& shape, bool exists);
    // The names that have a head, sorted.
    Result<std::vector<std::string>> members();
    // Removes the messages whose subjects match.
    Status purge(const std::string& filter);

  private:
    Result<Connection::Reply> request(const std::string& subject,
                                      ByteView bytes,
                                      const Connection::Headers& headers = {});

    const Settings& settings_;
    std::unique_ptr<Connection> connection_;
    // Follows the duration of transfers: short enough to notice a dead link, and long enough for a
    // part on a slow one.
    Duration timeout_{std::chrono::seconds{5}};
};

}  // namespace durability::fleet
