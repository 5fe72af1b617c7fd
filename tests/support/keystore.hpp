// A keystore as SROS 2 lays it out, in a scratch folder. The stock peers of tests/peers use it
// with `--enclave keystore.folder("/talker")`. A second Keystore is a second authority. Failures
// throw.
#pragma once

#include "security/authentication/credentials.hpp"

#include "support/scratch_folder.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace durability::test {

// Kinds are written as in the document: "NONE", "SIGN", "ENCRYPT_WITH_ORIGIN_AUTHENTICATION".
// The defaults here and below are those of SROS 2, except that all domains and topics are allowed.
struct TopicRuleSpec {
    std::string expression{"*"};
    bool discovery_protection{true};
    bool liveliness_protection{true};
    bool read_control{true};
    bool write_control{true};
    std::string submessage{"ENCRYPT"};
    std::string payload{"ENCRYPT"};

    // No protection and no access control.
    [[nodiscard]] static TopicRuleSpec open(const std::string& expression) {
        return {expression, false, false, false, false, "NONE", "NONE"};
    }
};

struct GovernanceSpec {
    bool allow_unauthenticated{false};
    bool join_control{true};
    std::string discovery{"ENCRYPT"};
    std::string liveliness{"ENCRYPT"};
    std::string message{"SIGN"};
    std::vector<TopicRuleSpec> topics{TopicRuleSpec{}};
};

enum class KeyType : std::uint8_t {
    ec,
    rsa
};

// In UTC. The default begins before the time of any simulation.
struct Period {
    std::string not_before{"1970-01-02T00:00:00"};
    std::string not_after{"2099-01-01T00:00:00"};
};

struct EnclaveSpec {
    std::vector<std::string> publish{"*"};
    std::vector<std::string> subscribe{"*"};
    std::vector<std::string> partitions{"*"};  // covers the default partition too
    KeyType key{KeyType::ec};
    Period certificate{};
    Period grant{};
    bool signs_own_grant{false};  // with its own key, in place of the authority
};

[[nodiscard]] std::string governance_xml(const GovernanceSpec& spec);
[[nodiscard]] std::string permissions_xml(const std::string& enclave, const EnclaveSpec& spec);

class Keystore {
  public:
    explicit Keystore(const GovernanceSpec& governance = {}, KeyType authority = KeyType::ec);

    [[nodiscard]] std::string path() const { return folder_.path().string(); }
    // Enclaves are named as in ROS 2, "/talker"; the subject is "CN=/talker".
    [[nodiscard]] std::string folder(const std::string& enclave) const {
        return folder_.path("enclaves" + enclave);
    }
    [[nodiscard]] std::string path(const std::string& enclave, const std::string& file) const;

    // Replaces an enclave of that name, with a new key.
    void add(const std::string& enclave, const EnclaveSpec& spec = {});
    // Sign and replace a document; certificates stay.
    void set_governance(const std::string& xml) const;
    void set_permissions(const std::string& enclave, const std::string& xml) const;
    // Adds the enclave's certificate to the revocation list, and gives that to `informed` only.
    // `period` gives the list's lastUpdate and nextUpdate.
    void revoke(const std::string& enclave,
                const std::string& informed = "/durabilityd",
                const Period& period = {});
    // S/MIME, signed by the authority. `flags` are those of PKCS7_sign(); -1: as SROS 2 signs.
    [[nodiscard]] std::string sign(const std::string& text, int flags = -1) const;

    [[nodiscard]] security::EnclaveFiles files(const std::string& enclave) const;

  private:
    ScratchFolder folder_;
    long next_serial_{2};
    std::map<std::string, long> serials_;
    std::vector<long> revoked_;
};

}  // namespace durability::test
