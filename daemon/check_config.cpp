#include "daemon/check_config.hpp"

#include "security/authentication/own_validity.hpp"
#include "security/crypto/validity.hpp"

#include "base/exact_pattern.hpp"
#include "base/text.hpp"
#include "config/keystore_access.hpp"
#include "config/schema.hpp"
#include "model/ros_names.hpp"
#include "runtime/host_facts.hpp"
#include "runtime/keystore.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

namespace durability::daemon {
namespace {

using config::Option;
using config::Target;

constexpr std::size_t origin_column = 44;

// "name: value   # origin"
std::string line(std::size_t indent,
                 std::string_view name,
                 const std::string& value,
                 const std::string& origin) {
    std::string out = fmt::format("{:{}}{}: {}", "", indent, name, value);
    out.resize(std::max(out.size() + 2, origin_column), ' ');
    return out + "# " + printable(origin, 4'096) + "\n";
}

// Gives a topic or type of ROS the name that ROS has for it, and says what DDS calls it.
std::string to_ros(std::string_view path, TopicRule& rule) {
    std::string& name = path == "topic" ? rule.topic : rule.type;
    std::optional<std::string> ros;
    if (path == "topic") ros = ros_topic_of_dds(name);
    if (path == "type") ros = ros_type_of_dds(name);
    if (!ros || (path == "topic" && check_ros_topic(*ros))) return {};
    return "; in DDS " + std::exchange(name, *std::move(ros));
}

// Prints the rows of the table in order, opening a section where one begins.
class Printer {
  public:
    explicit Printer(const config::Loaded& loaded) : loaded_(loaded), config_(loaded.config) {}

    std::string print() {
        for (const Option& option : config::options()) {
            const std::string_view list = config::list_of(option);
            if (list.empty())
                row(option, option.path, std::string(option.path), Target{&config_, nullptr}, 0);
            else if (lists_done_.insert(list).second)
                print_list(list);
        }
        return std::move(out_);
    }

  private:
    // `path` is printed from its last section on.
    void row(const Option& option,
             std::string_view path,
             const std::string& full,
             Target target,
             std::size_t indent,
             const std::string& remark = {}) {
        const std::string value = config::format_value(option, option.slot(target));
        if (value.empty()) return;  // an override that is not set
        const auto dot = path.rfind('.');
        const auto section =
            dot == std::string_view::npos ? std::string_view() : path.substr(0, dot);
        const std::size_t depth = open_section(section, indent);
        const auto name = dot == std::string_view::npos ? path : path.substr(dot + 1);
        out_ += line(indent + 2 * depth, name, value, loaded_.origin(full) + remark);
    }

    // Prints the names of the sections ("threads.loop") that the row before was not in; says how
    // many there are around the row.
    std::size_t open_section(std::string_view section, std::size_t indent) {
        std::size_t depth = 0;
        for (std::size_t begin = 0; begin < section.size(); ++depth) {
            const std::size_t end = std::min(section.find('.', begin), section.size());
            const std::string_view outer = section.substr(0, end);
            const bool is_open =
                section_ == outer || section_.starts_with(std::string(outer) + '.');
            if (!is_open) {
                out_ += fmt::format(
                    "{:{}}{}:\n", "", indent + 2 * depth, section.substr(begin, end - begin));
            }
            begin = end + 1;
        }
        section_ = section;
        return depth;
    }

    void print_list(std::string_view list) {
        const bool is_topics = list == "topics";
        const std::size_t count = is_topics ? config_.topics.size() : config_.access.size();
        if (count == 0) {
            out_ += line(0, list, "[]", "default");
            return;
        }
        out_ += fmt::format("{}:\n", list);
        for (std::size_t i = 0; i < count; ++i) {
            print_element(list,
                          i,
                          is_topics ? Target{&config_, &config_.topics[i]}
                                    : Target{.access = &config_.access[i]});
        }
        section_ = "";
    }

    void print_element(std::string_view list, std::size_t index, Target target) {
        const std::size_t start = out_.size();
        section_ = "";
        for (const Option& option : config::options()) {
            if (config::list_of(option) != list) continue;
            const auto path = option.path.substr(list.size() + std::string_view("[].").size());
            const std::string remark = target.rule == nullptr ? "" : to_ros(path, *target.rule);
            row(option, path, fmt::format("{}[{}].{}", list, index, path), target, 4, remark);
        }
        out_[start + 2] = '-';
    }

    const config::Loaded& loaded_;
    Config config_;
    std::string out_;
    std::string_view section_;
    std::set<std::string_view> lists_done_;
};

// Several domains usually share one problem.
void add_once(std::vector<config::Problem>& problems, config::Problem problem) {
    if (std::ranges::count(problems, problem.message, &config::Problem::message) == 0)
        config::add_problem(problems, std::move(problem));
}

std::optional<config::Problem> check_validity(const config::Loaded& loaded,
                                              const security::Credentials& credentials,
                                              WallTime now) {
    if (const auto refusal = credentials.invalid_at(now)) {
        return loaded.problem("security.keystore",
                              refusal->reason,
                              refusal->cure + "; until then the daemon runs, but stays silent");
    }
    if (credentials.own().not_after() - security::OwnValidity::warning_period > now)
        return std::nullopt;
    return loaded.problem(
        "security.keystore",
        fmt::format("the credentials in {} expire at {}",
                    printable(config::enclave_folder(loaded.config.security), 4'096),
                    security::utc_text(credentials.own().not_after())),
        std::string(security::cure_renew_enclave));
}

// The daemon subscribes to a topic to record it, and publishes it to replay it.
void check_granted_topics(const config::Loaded& loaded,
                          const security::Credentials& credentials,
                          std::vector<config::Problem>& problems) {
    for (std::size_t i = 0; i < loaded.config.topics.size(); ++i) {
        const TopicRule& rule = loaded.config.topics[i];
        const auto topic = exact_name(rule.topic);
        if (!topic || rule.serve == ServeKind::never) continue;
        std::vector<std::string> partitions;
        if (const auto partition = exact_name(rule.partition)) partitions.push_back(*partition);
        for (const auto action : {security::Action::subscribe, security::Action::publish}) {
            const auto denial = credentials.denial(&credentials.own(), action, *topic, partitions);
            if (!denial) continue;
            add_once(problems,
                     config::as_warning(loaded.problem(
                         fmt::format("topics[{}].topic", i), denial->reason, denial->cure)));
            break;
        }
    }
}

// The caller has read the files, but the daemon is another user in a sandbox.
std::optional<config::Problem> check_unit_access(const config::Loaded& loaded) {
    const Config::Security& options = loaded.config.security;
    if (config::is_in_home(config::enclave_folder(options))) {
        return loaded.problem("security.keystore",
                              "lies in a home directory",
                              std::string(config::hidden_keystore_advice));
    }
    const auto account = config::service_account();
    const auto closed = account ? config::first_closed_path(options, *account) : std::nullopt;
    if (!closed) return std::nullopt;
    return loaded.problem("security.keystore",
                          printable(*closed, 4'096) + " cannot be read by the user durabilityd",
                          config::file_access_advice(*closed));
}

}  // namespace

std::vector<config::Problem> check_keystore(const config::Loaded& loaded, WallTime now) {
    std::vector<config::Problem> problems;
    if (loaded.config.security.keystore.empty()) return problems;
    for (const std::uint32_t domain : loaded.config.domains) {
        const auto credentials = runtime::load_credentials(loaded.config, domain);
        if (!credentials) {
            add_once(problems, loaded.problem("security.keystore", credentials.error().text()));
            continue;
        }
        if (auto problem = check_validity(loaded, **credentials, now))
            add_once(problems, config::as_warning(*std::move(problem)));
        if (const auto outdated = (*credentials)->outdated_revocations(now)) {
            add_once(problems,
                     config::as_warning(
                         loaded.problem("security.keystore", outdated->reason, outdated->cure)));
        }
        check_granted_topics(loaded, **credentials, problems);
    }
    if (config::has_error(problems)) return problems;
    if (auto problem = check_unit_access(loaded))
        problems.push_back(config::as_warning(*std::move(problem)));
    return problems;
}

std::vector<config::Problem> check_surroundings(const config::Loaded& loaded) {
    const std::string& directory = loaded.config.store.directory;
    if (!runtime::is_in_memory(directory)) return {};
    return {config::as_warning(
        loaded.problem("store.directory",
                       fmt::format("'{}' lies in memory: a restart of the machine empties it",
                                   printable(directory)),
                       "PERSISTENT topics need a disk"))};
}

std::string effective_configuration(const config::Loaded& loaded) {
    std::string out = "# files: ";
    if (loaded.files.empty()) out += "none, built-in defaults";
    for (const std::string& file : loaded.files) {
        if (&file != &loaded.files.front()) out += ", ";
        out += printable(file, 4'096);
    }
    return out + "\n" + Printer(loaded).print();
}

}  // namespace durability::daemon
