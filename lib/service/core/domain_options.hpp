// What a domain's service starts from, and the options of its two participants.
#pragma once

#include "security/authentication/credentials.hpp"

#include "durability/config.hpp"
#include "participant/participant.hpp"
#include "service/core/identity.hpp"
#include "service/core/limit_book.hpp"
#include "store/store.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::service {

// A type's description, as the topic's metadata holds one.
struct TypeGiven {
    std::string type;
    Buffer information;
    std::vector<Buffer> objects;
};

// The ids of a participant's process on this host. 0: not known.
struct LocalProcess {
    std::uint32_t id{0};
    std::uint32_t group{0};  // of processes; it has the id of its leader
};

struct DomainOptions {
    std::uint32_t domain{0};
    Config config;
    struct SideOptions {
        ParticipantIdentity identity;
        // Another one than that of an earlier run: what that one told peers is nothing to them.
        bool is_new{false};
        // Where this participant can be reached, with its ports.
        std::vector<Locator> metatraffic;
        std::vector<Locator> user;
        std::optional<security::StoredKeys> keys{};  // set with `credentials`, unless offline
    };
    PerSide<SideOptions> sides;
    std::shared_ptr<const security::Credentials> credentials;  // null: DDS Security is off
    // Multicast group and configured peers, with ports.
    std::vector<Locator> announce_to;
    // For each entry of network.discovery_servers; nothing while its name is not resolved.
    std::vector<std::optional<Locator>> server_addresses;
    Buffer random_seed;                    // another one in each run
    std::vector<IpAddress> broadcasts;     // see discovery::SpdpOptions
    std::vector<IpAddress> own_addresses;  // of this machine: see AccessGate
    std::string host_name;
    // What is on disk is from before the machine was started.
    bool is_first_of_boot{false};
    // The process of a participant on this host. May be null, as the next two.
    std::function<LocalProcess(const discovery::ParticipantData&)> find_process;
    // Asks for calls of DomainService::on_process_ended() with that id. False: none will come.
    std::function<bool(std::uint32_t)> watch_process;
    // The id of a local participant's control group; 0: not known.
    std::function<std::uint64_t(const discovery::ParticipantData&)> control_group_of;
    bool has_ipv6{false};  // the participants have IPv6 sockets
    // Whether network.ipv6 is off although ports of the domain are open for IPv6 on this host. May
    // be null.
    std::function<bool()> has_unheard_ipv6_nodes;
    // What the store holds.
    std::vector<store::OpenedGroup> groups;
    std::vector<store::Record> records;  // of all kinds
    bool has_unread_folders{false};
    void take(store::Inventory inventory) {
        groups = std::move(inventory.groups);
        records = std::move(inventory.records);
        has_unread_folders = inventory.has_unread_folders;
    }
    // From participants before these in the same run: the store may still answer what they asked.
    std::uint64_t last_ticket{0};
    std::map<std::string, std::vector<TypeGiven>> given_types;  // by topic
    LimitBook limits;
};

using Participants = PerSide<std::unique_ptr<participant::Participant>>;

[[nodiscard]] wire::StringLimits string_limits(const Limits& limits);
// `reserved`: the numbers that earlier runs may have used. `access` must outlive the participant.
[[nodiscard]] participant::ParticipantOptions participant_options(const DomainOptions& domain,
                                                                  Side side,
                                                                  const Reserved& reserved,
                                                                  discovery::Properties properties,
                                                                  const AccessList& access);

}  // namespace durability::service
