// What setup plans for a profile, on a host with the interfaces lo, eth0, wlan0 and docker0.
#pragma once

#include "config/loader.hpp"
#include "config/node_host.hpp"
#include "config/setup_plan.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

namespace durability::test {

struct ProfileCase {
    std::string text;                      // of the profile, as the test's function takes it
    std::string changes;                   // "network.peers=a,b network.multicast=false"
    std::string note{};                    // part of a note; empty: there is no note
    std::vector<std::string> variables{};  // NAME=VALUE
    std::string configuration{};
};

// Marks an expected note as one on a skipped setting, which makes setup fail.
inline std::string skipped(const std::string& note) {
    return "!" + note;
}

inline config::SetupPlan plan_for(const ProfileCase& one, const ScratchFolder& directory) {
    const auto address = [](const char* name, const char* text, unsigned prefix) {
        const IpAddress ip = parse_ip(text).value_or(IpAddress{});
        return config::InterfaceAddress{name, ip, IpAddress::netmask(ip.family(), prefix)};
    };
    config::NodeHost host{{},
                          directory.path().string(),
                          {address("lo", "127.0.0.1", 8),
                           address("eth0", "192.0.2.1", 24),
                           address("eth0", "2001:db8::1", 64),
                           address("wlan0", "198.51.100.1", 25),
                           address("wlan0", "198.51.100.129", 25),
                           address("docker0", "172.17.0.1", 16)}};
    config::RosEnvironment environment;
    for (const std::string& variable : one.variables) {
        const std::size_t equals = variable.find('=');
        host.variables[variable.substr(0, equals)] = variable.substr(equals + 1);
        environment[variable.substr(0, equals)].value = variable.substr(equals + 1);
    }
    const config::RosDiscovery nodes = config::discovery_of(environment, host).value();
    return config::plan_setup(
        nodes, nodes.keystore, config::load_text("d.yaml", one.configuration).value().config);
}

// Also checks that the daemon accepts the edited configuration.
inline void check_plan(const ProfileCase& one, const ScratchFolder& directory) {
    const config::SetupPlan plan = plan_for(one, directory);
    std::string changes;
    std::vector<config::ListEdit> edits;
    for (const config::PlannedSetting& setting : plan.settings) {
        if (!setting.is_change()) continue;
        edits.push_back(setting.wanted);
        changes += (changes.empty() ? "" : " ") + setting.wanted.path + "=";
        for (const std::string& value : setting.wanted.values)
            changes += (changes.back() == '=' ? "" : ",") + value;
    }
    std::string notes;
    for (const std::string& note : plan.notes)
        notes += note + "\n";
    CAPTURE(one.text, one.variables, one.configuration, notes);
    CHECK(changes == one.changes);
    const bool is_skipped = one.note.starts_with('!');
    CHECK((plan.skipped > 0) == is_skipped);
    CHECK(notes.empty() == one.note.empty());
    CHECK_THAT(notes, Catch::Contains(one.note.substr(is_skipped ? 1 : 0)));
    CHECK(config::edit_lists("d.yaml", one.configuration, edits).has_value());
}

}  // namespace durability::test
