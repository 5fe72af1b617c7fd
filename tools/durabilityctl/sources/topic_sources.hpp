// Which state sources the command line names: the daemon's domains, or those of --state-dir.
#pragma once

#include "durabilityctl/cli/command.hpp"
#include "state/state_source.hpp"

#include "control/protocol.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace durability::ctl {

// Of --domain, or of the only domain. Errors: those of ask_daemon() or of the store, and of
// only_domain().
[[nodiscard]] Result<std::unique_ptr<state::StateSource>> open_domain(const Arguments& arguments);

// The same domain from the files of the store, also while a daemon uses them.
[[nodiscard]] Result<std::unique_ptr<state::StateSource>> open_domain_files(
    const Arguments& arguments);

// A domain that has the topic.
struct TopicSource {
    std::unique_ptr<state::StateSource> source;
    TopicHistory history;
};
struct TopicSources {
    std::vector<TopicSource> domains;  // empty: the topic is not stored
    std::string place;                 // "the daemon", "the store in DIR"
    bool is_damaged{false};            // which was reported
};
enum class WithoutDaemon : std::uint8_t {
    fail,
    read_store  // that of the default configuration
};
// With a daemon, the cost does not depend on its other topics.
[[nodiscard]] Result<TopicSources> find_topic(const Arguments& arguments,
                                              const std::string& topic,
                                              WithoutDaemon without_daemon = WithoutDaemon::fail);
// Of the command's first word. Further errors: not_found, and that of only_domain().
[[nodiscard]] Result<TopicSource> find_topic_in_one_domain(const Arguments& arguments);

// Error: unavailable, which says how to list the versions.
[[nodiscard]] Result<TopicVersion> find_version(const TopicHistory& history, std::uint64_t number);
// Whether the sources have that version, unless it is 0. Errors: those of find_version() and
// only_domain().
[[nodiscard]] Status check_version(const TopicSources& sources, std::uint64_t number);

// The daemon's answer for --domain, or for its only domain.
[[nodiscard]] Result<DomainStatus> ask_about_domain(const Arguments& arguments,
                                                    control::Command command);

// The single element of `domains`. Error: invalid_argument, which asks for --domain.
[[nodiscard]] Result<std::uint32_t> only_domain(std::span<const std::uint32_t> domains);

// "sudo durabilityctl history /map", for any DDS name.
[[nodiscard]] std::string command_for(std::string_view command, const std::string& topic);

// The command's topic, by its DDS or ROS 2 name. Error: not_found, which suggests a similar name.
[[nodiscard]] Result<TopicSources> find_typed_topic(const Arguments& arguments);

}  // namespace durability::ctl
