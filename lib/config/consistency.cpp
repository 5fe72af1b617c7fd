// Checks over the whole configuration, after every file and the command line have been read.
#include "base/text.hpp"
#include "config/address_families.hpp"
#include "config/interpret.hpp"
#include "config/rule_order.hpp"
#include "model/member_names.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace durability::config {
namespace {

// " at file:line", where that is known.
std::string place_of(const Loaded& loaded, const std::string& path) {
    const auto found = loaded.origins.find(path);
    return found == loaded.origins.end() ? std::string() : " at " + found->second.text();
}

// Which options and sections something is wrong with already.
class Troubled {
  public:
    explicit Troubled(const std::vector<Problem>& problems) {
        for (const Problem& problem : problems) {
            if (problem.gravity == Gravity::warning) continue;
            paths_.push_back(problem.path);
            // There the path is the option's name, so it may be any that can be given.
            if (problem.file == command_line)
                paths_.insert(paths_.end(), {"domains", "network.port_base", "store"});
        }
    }
    // `path` itself, or something below it.
    [[nodiscard]] bool at(std::string_view path) const {
        return std::any_of(paths_.begin(), paths_.end(), [&](std::string_view one) {
            return one.starts_with(path) && (one.size() == path.size() || one[path.size()] == '.' ||
                                             one[path.size()] == '[');
        });
    }

  private:
    std::vector<std::string> paths_;
};

void check_domains(const Loaded& loaded, std::vector<Problem>& problems) {
    const Config& config = loaded.config;
    if (config.domains.empty())
        add_problem(problems, loaded.problem("domains", "no domain is given"));
    std::set<std::uint32_t> seen;
    for (const std::uint32_t domain : config.domains) {
        if (!seen.insert(domain).second) {
            add_problem(problems,
                        loaded.problem("domains", fmt::format("domain {} is given twice", domain)));
        }
        if (!config.network.port_base) continue;
        // RTPS 2.5, 9.6.2: PB + DG * domain + the greater unicast offset + PG * participant; two of
        // ours.
        const std::uint64_t last = *config.network.port_base + 250ULL * domain + 11 + 2;
        if (last > 65'535) {
            add_problem(problems,
                        loaded.problem("domains",
                                       fmt::format("domain {} has no ports above port base {}",
                                                   domain,
                                                   *config.network.port_base),
                                       "ports end at 65535, and each domain takes 250"));
        }
    }
}

// A discovery server ignores domain ids, so its clients cannot be assigned to one of several.
void check_discovery_servers(const Loaded& loaded, std::vector<Problem>& problems) {
    const Config& config = loaded.config;
    if (config.network.discovery_servers.empty() || config.domains.size() < 2) return;
    add_problem(problems,
                loaded.problem("network.discovery_servers",
                               fmt::format("needs a single domain, but domains{} has {}",
                                           place_of(loaded, "domains"),
                                           config.domains.size()),
                               "a discovery server does not keep domains apart; run one daemon "
                               "for each domain"));
}

void check_security(const Loaded& loaded, std::vector<Problem>& problems) {
    const Config& config = loaded.config;
    if (config.security.keystore.empty()) {
        if (config.security.enclave == Config::Security{}.enclave) return;
        // Whoever names an enclave expects protection, and must not get clear text.
        add_problem(problems,
                    loaded.problem("security.enclave",
                                   "needs security.keystore, without which DDS Security is off",
                                   "set security.keystore, or remove the enclave"));
    } else if (!config.network.discovery_servers.empty()) {
        add_problem(
            problems,
            loaded.problem("network.discovery_servers",
                           "is not supported together with security.keystore" +
                               place_of(loaded, "security.keystore"),
                           "let the nodes discover the daemon by multicast or network.peers"));
    }
}

void check_access(const Loaded& loaded, std::vector<Problem>& problems) {
    const Config& config = loaded.config;
    std::map<std::optional<std::uint32_t>, std::size_t> seen;
    for (std::size_t i = 0; i < config.access.size(); ++i) {
        const std::optional<std::uint32_t> domain = config.access[i].domain;
        const std::string path = fmt::format("access[{}]", i);
        const std::string name = domain ? fmt::format("domain {}", *domain) : "domain all";
        if (const auto [first, is_new] = seen.emplace(domain, i); !is_new) {
            add_problem(problems,
                        loaded.problem(
                            path,
                            fmt::format("{} has two rules: the first is access[{}]{}",
                                        name,
                                        first->second,
                                        place_of(loaded, fmt::format("access[{}]", first->second))),
                            "write one rule"));
        } else if (domain && std::ranges::find(config.domains, *domain) == config.domains.end()) {
            add_problem(
                problems,
                loaded.problem(
                    path, name + " is not served", "add it to domains, or remove the rule"));
        }
    }
}

void check_members(const Loaded& loaded, std::vector<Problem>& problems) {
    const auto complain = [&](std::string message, std::string hint) {
        add_problem(problems,
                    loaded.problem("redundancy.members", std::move(message), std::move(hint)));
    };
    std::set<std::string> names;
    for (const std::string& member : loaded.config.redundancy.members) {
        if (!names.insert(daemon_name(member)).second) {
            complain(fmt::format("names '{}' twice", daemon_name(member)),
                     "a host name counts up to its first dot; redundancy.name gives a daemon "
                     "another name");
        }
    }
    if (names.size() > most_set_members)
        complain(fmt::format("has {} names", names.size()),
                 fmt::format("at most {}", most_set_members));
}

void check_directories(const Loaded& loaded, std::vector<Problem>& problems) {
    const auto& store = loaded.config.store;
    if (store.directory != store.runtime_directory) return;
    add_problem(problems,
                loaded.problem("store.runtime_directory",
                               "is the same as store.directory",
                               "memory topics need a directory of their own, on a tmpfs"));
}

// Fragments of a sample have half of the buffers.
void check_buffers(const Loaded& loaded, std::vector<Problem>& problems) {
    const Limits& limits = loaded.config.limits;
    if (limits.sample_size <= limits.buffers / 2) return;
    add_problem(
        problems,
        loaded.problem(
            "limits.sample_size",
            fmt::format("{} is more than half of limits.buffers", format_size(limits.sample_size)),
            fmt::format("write limits.buffers: {}", format_size(2 * limits.sample_size))));
}

// DDS 1.4, 2.2.3.19: a limit for each instance above the total limit could never be reached.
void check_contract(const Loaded& loaded,
                    const std::string& section,
                    const Contract& contract,
                    std::vector<Problem>& problems) {
    const std::uint64_t per_instance = contract.max_samples_per_instance;
    const bool bounded = per_instance != unlimited;
    if (bounded && per_instance > contract.max_samples) {
        add_problem(
            problems,
            loaded.problem(
                section + ".max_samples_per_instance",
                fmt::format("{} is above max_samples {}", per_instance, contract.max_samples)));
    }
    const std::uint64_t bound = std::min(per_instance, contract.max_samples);
    if (contract.history == ContractHistory::keep_last && contract.depth > bound) {
        const std::string_view by =
            bound == per_instance ? "max_samples_per_instance" : "max_samples";
        add_problem(problems,
                    loaded.problem(section + ".depth",
                                   fmt::format("{} is above {} {}", contract.depth, by, bound)));
    }
}

// A rule's contract as far as the rule writes it. A field left out comes from the writer or the
// default and is not this rule's mistake, so it is taken as no limit.
Contract written(const ContractOverride& fields) {
    Contract contract;
    contract.history = fields.history.value_or(ContractHistory::keep_last);
    contract.depth = fields.depth.value_or(1);
    contract.max_samples = fields.max_samples.value_or(unlimited);
    contract.max_samples_per_instance = fields.max_samples_per_instance.value_or(unlimited);
    return contract;
}

void check_threads(const Loaded& loaded, std::vector<Problem>& problems) {
    const auto& threads = loaded.config.threads;
    const std::array named{std::pair{std::string("threads.loop"), &threads.loop},
                           std::pair{std::string("threads.store"), &threads.store},
                           std::pair{std::string("threads.sync"), &threads.sync},
                           std::pair{std::string("threads.cleanup"), &threads.cleanup}};
    for (const auto& [section, settings] : named) {
        // sched(7): SCHED_OTHER has no priority, the others need one.
        const bool realtime =
            settings->policy == ThreadPolicy::fifo || settings->policy == ThreadPolicy::rr;
        if (realtime && !settings->priority) {
            add_problem(problems,
                        loaded.problem(section + ".policy",
                                       "fifo and rr need a priority",
                                       fmt::format("add {}.priority, from 1 to 99", section)));
        } else if (!realtime && settings->priority) {
            add_problem(problems,
                        loaded.problem(section + ".priority",
                                       "has no meaning without policy fifo or rr",
                                       fmt::format("add {}.policy: rr", section)));
        }
    }
}

void check_flush(const Loaded& loaded, std::size_t index, std::vector<Problem>& problems) {
    const TopicRule& rule = loaded.config.topics[index];
    if (rule.flush.count() == 0) return;
    const std::string path = fmt::format("topics[{}].flush", index);
    if (rule.contract.history == ContractHistory::keep_all) {
        add_problem(problems,
                    loaded.problem(path,
                                   "applies only to history: keep_last",
                                   "remove flush, or set a contract.depth in place of keep_all"));
    } else if (rule.storage == StorageChoice::memory) {
        add_problem(problems,
                    as_warning(loaded.problem(path,
                                              "has no effect with storage: memory",
                                              "remove flush, or write storage: disk")));
    }
}

// A name that looks like one of ROS 2 and is not valid there stays a DDS name.
void check_names(const Loaded& loaded, std::size_t index, std::vector<Problem>& problems) {
    const auto warn = [&](std::string_view option,
                          const std::string& name,
                          const std::optional<RosNameProblem>& problem) {
        if (!problem) return;
        add_problem(problems,
                    as_warning(loaded.problem(fmt::format("topics[{}].{}", index, option),
                                              fmt::format("'{}' matches nothing of ROS 2: {}",
                                                          printable(name, 60),
                                                          problem->message),
                                              problem->hint)));
    };
    const TopicRule& rule = loaded.config.topics[index];
    if (rule.topic.starts_with('/')) warn("topic", rule.topic, check_ros_topic(rule.topic));
    if (rule.type.find('/') != std::string::npos)
        warn("type", rule.type, check_ros_type(rule.type));
}

}  // namespace

void check_consistency(const Loaded& loaded, std::vector<Problem>& problems) {
    const Troubled troubled(problems);
    if (!troubled.at("domains") && !troubled.at("network.port_base"))
        check_domains(loaded, problems);
    if (!troubled.at("domains")) check_discovery_servers(loaded, problems);
    if (!troubled.at("domains") && !troubled.at("access")) check_access(loaded, problems);
    if (!troubled.at("network.ipv6")) check_address_families(loaded, problems);
    if (!troubled.at("security")) check_security(loaded, problems);
    if (!troubled.at("redundancy")) check_members(loaded, problems);
    if (!troubled.at("store")) check_directories(loaded, problems);
    if (!troubled.at("limits")) check_buffers(loaded, problems);
    if (!troubled.at("threads")) check_threads(loaded, problems);
    if (!troubled.at("default_contract"))
        check_contract(loaded, "default_contract", loaded.config.default_contract, problems);
    const auto& topics = loaded.config.topics;
    std::vector<bool> sound(topics.size());
    for (std::size_t i = 0; i < topics.size(); ++i) {
        sound[i] = !troubled.at(fmt::format("topics[{}]", i));
        if (!sound[i]) continue;
        check_contract(
            loaded, fmt::format("topics[{}].contract", i), written(topics[i].contract), problems);
        check_names(loaded, i, problems);
        check_flush(loaded, i, problems);
    }
    check_rule_order(loaded, sound, problems);
}

}  // namespace durability::config
