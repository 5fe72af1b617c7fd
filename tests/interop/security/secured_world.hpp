// A World whose daemon and peers have enclaves in one keystore.
#pragma once

#include "interop/harness.hpp"

#include "support/keystore.hpp"

namespace durability::interop {

// The lower GUID begins a handshake, and a GUID follows from the subject. These two enclaves lie
// on either side of /durabilityd.
inline constexpr const char* lower_enclave = "/talker";
inline constexpr const char* higher_enclave = "/node4";
inline constexpr std::array both_enclaves{lower_enclave, higher_enclave};

struct Node {
    Vendor vendor{Vendor::cyclone};
    std::string enclave{lower_enclave};  // empty: without DDS Security

    [[nodiscard]] std::string text() const;
    // A latched topic of its own.
    [[nodiscard]] std::string topic() const;
};

using ProcessPtr = std::unique_ptr<test::Process>;

class SecuredWorld : public World {
  public:
    explicit SecuredWorld(const test::GovernanceSpec& governance = {},
                          test::KeyType keys = test::KeyType::ec);

    // For the next start of the daemon; `more` are other sections.
    void secure(std::string_view more = "") const;
    [[nodiscard]] std::string security_section(const std::string& enclave) const;

    // TRANSIENT_LOCAL endpoints that keep all samples.
    [[nodiscard]] ProcessPtr writer(const Node& node, const std::string& topic, Words more) const;
    [[nodiscard]] ProcessPtr reader(const Node& node, const std::string& topic, Words more) const;

    // Each node writes `count` samples to its own topic, has them acknowledged, and ends.
    void record(const std::vector<Node>& nodes, std::uint32_t count, const Words& more = {}) const;
    // Late readers, all at once; readers[i] reads the topic of writers[i]. Empty, or what is wrong.
    [[nodiscard]] std::string late_flaws(const std::vector<Node>& readers,
                                         const std::vector<Node>& writers,
                                         std::uint32_t count) const;

    // The first line of the daemon with the event and the text; fails the test without one.
    std::string event(std::string_view kind, std::string_view text = "") const;

    test::Keystore keystore;

  private:
    [[nodiscard]] Words options_of(const Node& node, const std::string& topic, Words more) const;
};

// For Period: so many seconds from now.
[[nodiscard]] std::string date_in(std::chrono::seconds delay);

// Runs nft(8) in the test's network namespace, and returns its output.
std::string nft(const std::string& commands);
// Of a counter in the table `ip faults`.
[[nodiscard]] std::uint64_t counted_bytes(const std::string& counter);

// All datagrams on loopback, from construction on.
class Capture {
  public:
    explicit Capture(const World& world);
    // The capture file, once it has all that was sent before this call.
    [[nodiscard]] std::string bytes() const;

  private:
    std::filesystem::path file_;
    test::Process dumpcap_;
    mutable int markers_{0};
};

}  // namespace durability::interop
