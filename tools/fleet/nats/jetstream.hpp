// The fleet's stream on a JetStream server, through plain requests.
#pragma once

#include "fleet/nats/connection.hpp"
#include "fleet/pki/signer.hpp"
#include "fleet/protocol/ports.hpp"

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace durability::fleet {

// No request tells whether a server's max_file_store is fixed. A configuration that fixes it maps
// this subject to one that JetStream answers.
inline constexpr std::string_view fixed_limit_subject = "fleet.has_max_file_store";

class JetStream final : public Stream {
  public:
    explicit JetStream(const Settings& settings) : settings_(settings) {}

    // Ends the present connection, if any. `random` chooses the first server to try.
    Status connect(std::uint64_t random);
    void disconnect() { connection_.reset(); }
    // All further functions need a connection.
    [[nodiscard]] Connection& connection() const { return *connection_; }

    // A message that its owner has not written comes without its bytes.
    Result<std::optional<Message>> read(const std::string& subject) override;
    Result<std::uint64_t> write(const std::string& subject,
                                ByteView bytes,
                                std::optional<std::uint64_t> expected) override;
    Result<std::optional<std::uint64_t>> sequence_of(const std::string& subject) override;
    [[nodiscard]] bool is_server_alive() const override { return is_server_alive_; }

    // The rest needs the site's rights.
    struct Shape {
        std::uint64_t replicas{1};
        std::optional<std::uint64_t> max_bytes{};  // empty: as much as the server allows
        friend bool operator==(const Shape&, const Shape&) = default;
    };
    struct Info {
        Shape shape;
        std::uint64_t bytes{0};
        // Settings that an operator has changed, and that can lose states or stop the links.
        std::vector<std::string> hazards{};
    };
    // Nothing if the stream does not exist. Errors: in_use (it is another program's).
    Result<std::optional<Info>> info();
    // Makes the stream, or changes nothing of it but its shape.
    Status configure(const Shape& shape);
    // Whether the server's configuration says that max_file_store is a fixed size.
    Result<bool> has_fixed_store_limit();
    // The names that have a head, sorted.
    Result<std::vector<std::string>> members();
    // Removes the messages whose subjects match.
    Status purge(const std::string& filter);

  private:
    Result<Connection::Reply> request(const std::string& subject,
                                      ByteView bytes,
                                      const Connection::Headers& headers = {});

    [[nodiscard]] bool is_authentic(const std::string& subject, Connection::Reply& reply);

    const Settings& settings_;
    std::optional<Signer> signer_;
    std::set<std::string> signed_subjects_;  // whose owners are known to sign
    std::unique_ptr<Connection> connection_;
    bool is_server_alive_{false};
    // The longest silence within a request. It follows the duration of transfers, because a slow
    // link also retransmits late.
    Duration timeout_{std::chrono::seconds{5}};
};

}  // namespace durability::fleet
