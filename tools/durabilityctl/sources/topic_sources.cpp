#include "durabilityctl/sources/topic_sources.hpp"

#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "state/store_sources.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"
#include "store/fs/posix_file_system.hpp"
#include "store/log/layout.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace durability::ctl {
namespace {

Result<std::vector<state::DomainFolder>> folders_in(const StoreDirectories& directories,
                                                    std::int64_t domain) {
    store::PosixFileSystem files;
    auto folders = state::domain_folders(files, directories.disk, domain);
    if (!folders || directories.memory.empty()) return folders;
    for (state::DomainFolder& folder : *folders) {
        const std::string memory = store::join(directories.memory, std::to_string(folder.domain));
        if (files.list(memory)) folder.memory = memory;
    }
    return folders;
}

// Returns whether there were any.
bool report_remarks(const state::StateSource& source) {
    const std::vector<std::string> remarks = source.remarks();
    for (const std::string& remark : remarks)
        print_error(remark);
    return !remarks.empty();
}

bool is_known(const TopicHistory& history) {
    return history.is_stored || !history.versions.empty();
}

Result<TopicSources> find_in_store(const Arguments& arguments, const std::string& topic) {
    const StoreDirectories directories = store_directories(arguments);
    const auto folders = folders_in(directories, arguments.domain);
    if (!folders) return tl::unexpected(folders.error());
    TopicSources found{{}, "the store in " + directories.disk};
    for (const state::DomainFolder& folder : *folders) {
        auto source = state::stored_state(folder);
        auto history = source ? (*source)->history(topic) : tl::unexpected(source.error());
        if (!history) return tl::unexpected(history.error());
        found.is_damaged = report_remarks(**source) || found.is_damaged;
        if (is_known(*history)) found.domains.push_back({*std::move(source), *std::move(history)});
    }
    return found;
}

TopicSources found_by_daemon(const Arguments& arguments, Histories histories) {
    TopicSources found{{}, "the daemon"};
    for (TopicHistory& history : histories.domains) {
        if (!is_known(history)) continue;
        const auto fallback = [arguments, domain = history.domain] {
            return folders_in(store_directories(arguments), domain).map([](const auto& one) {
                return one.front();
            });
        };
        if (history.current.is_damaged) {
            found.is_damaged = true;
            print_error(
                format_advice("the topic has damaged files, and may be incomplete; see {repair}"));
        }
        auto source = state::daemon_state({socket_path(arguments), history.domain}, fallback);
        found.domains.push_back({std::move(source), std::move(history)});
    }
    return found;
}

Result<std::uint32_t> only_domain_of(const TopicSources& sources) {
    std::vector<std::uint32_t> domains;
    domains.reserve(sources.domains.size());
    for (const TopicSource& one : sources.domains)
        domains.push_back(one.history.domain);
    return only_domain(domains);
}

tl::unexpected<Error> no_such_topic(const Arguments& arguments) {
    const std::string& typed = arguments.words.front();
    std::vector<std::string> names;
    if (const auto source = open_domain(arguments)) {
        const auto topics = (*source)->topics().value_or(std::vector<state::TopicSummary>{});
        for (const state::TopicSummary& topic : topics)
            names.push_back(ros_topic_of_dds(topic.topic).value_or(topic.topic));
    }
    const std::vector<std::string_view> known(names.begin(), names.end());
    const auto near = closest_match(typed, known);
    return fail(Errc::not_found,
                fmt::format("{} {}: no such topic is stored; {}",
                            arguments.command,
                            quote_if_needed(typed),
                            near ? fmt::format("did you mean {}?", quote_if_needed(*near))
                                 : format_advice("'{ctl} topics' lists them")));
}

}  // namespace

Result<std::unique_ptr<state::StateSource>> open_domain(const Arguments& arguments) {
    if (!arguments.state_dir.empty()) return open_domain_files(arguments);
    const auto status = ask_about_domain(arguments, control::Command::topics);
    if (!status) return tl::unexpected(status.error());
    return state::daemon_state({socket_path(arguments), status->domain});
}

Result<std::unique_ptr<state::StateSource>> open_domain_files(const Arguments& arguments) {
    const auto folders = folders_in(store_directories(arguments), arguments.domain);
    const auto domain =
        folders ? only_domain(domains_in(*folders)) : tl::unexpected(folders.error());
    if (!domain) return tl::unexpected(domain.error());
    auto source = state::stored_state(folders->front());
    if (source) report_remarks(**source);
    return source;
}

Result<TopicSources> find_topic(const Arguments& arguments,
                                const std::string& topic,
                                WithoutDaemon without_daemon) {
    if (!arguments.state_dir.empty()) return find_in_store(arguments, topic);
    control::DaemonAddress daemon{socket_path(arguments)};
    if (arguments.domain >= 0) daemon.domain = static_cast<std::uint32_t>(arguments.domain);
    auto histories = control::history(daemon, topic);
    if (histories) return found_by_daemon(arguments, *std::move(histories));
    if (without_daemon == WithoutDaemon::read_store) return find_in_store(arguments, topic);
    return with_advice(arguments, histories.error());
}

Result<TopicSources> find_typed_topic(const Arguments& arguments) {
    for (const std::string& topic : possible_topics(arguments.words.front())) {
        auto found = find_topic(arguments, topic);
        if (!found || !found->domains.empty()) return found;
    }
    return no_such_topic(arguments);
}

Result<TopicSource> find_topic_in_one_domain(const Arguments& arguments) {
    auto found = find_typed_topic(arguments);
    if (!found) return tl::unexpected(found.error());
    if (const auto domain = only_domain_of(*found); !domain) return tl::unexpected(domain.error());
    return std::move(found->domains.front());
}

Result<TopicVersion> find_version(const TopicHistory& history, std::uint64_t number) {
    const auto found = std::ranges::find(history.versions, number, &TopicVersion::number);
    if (found != history.versions.end()) return *found;
    // Not not_found, after which another form of the topic's name would be tried. The exit status
    // is the same.
    return fail(Errc::unavailable,
                fmt::format("there is no version {}; {} lists the versions",
                            number,
                            cited(command_for("history", history.topic))));
}

Status check_version(const TopicSources& sources, std::uint64_t number) {
    if (number == 0 || sources.domains.empty()) return {};
    if (const auto domain = only_domain_of(sources); !domain) return tl::unexpected(domain.error());
    return find_version(sources.domains.front().history, number)
        .map([](const TopicVersion& /*found*/) {});
}

Result<DomainStatus> ask_about_domain(const Arguments& arguments, control::Command command) {
    // The word of these commands is a file, and must not select a topic.
    Arguments without_words = arguments;
    without_words.words.clear();
    auto reply = ask_daemon<ServiceStatus>(without_words, control::Request{command});
    if (!reply) return tl::unexpected(reply.error());
    if (const auto domain = only_domain(domains_in(reply->data.domains)); !domain)
        return tl::unexpected(domain.error());
    return std::move(reply->data.domains.front());
}

Result<std::uint32_t> only_domain(std::span<const std::uint32_t> domains) {
    if (domains.size() == 1) return domains.front();
    return fail(
        Errc::invalid_argument,
        fmt::format("choose one of the domains {} with --domain", fmt::join(domains, ", ")));
}

std::string command_for(std::string_view command, const std::string& topic) {
    return ctl_command(command, ros_topic_of_dds(topic).value_or(topic));
}

}  // namespace durability::ctl
