#include "durabilityctl/commands/other_domains.hpp"

#include "durabilityctl/formats/wrapping.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "durabilityctl/views/overview.hpp"
#include "state/store_at_rest.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"
#include "store/fs/posix_file_system.hpp"
#include "store/log/layout.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace durability::ctl {
namespace {

bool holds_topics(store::FileSystem& files, const std::string& folder) {
    const auto entries = files.list(folder);
    const auto versions = files.list(store::join(folder, store::layout::versions));
    const auto is_group = [](const store::DirectoryEntry& entry) {
        return store::parse_group_folder(entry.name).has_value();
    };
    return (entries && std::ranges::any_of(*entries, is_group)) || (versions && !versions->empty());
}

std::vector<state::DomainFolder> unserved_folders(const std::string& store_directory,
                                                  const std::vector<std::uint32_t>& served) {
    store::PosixFileSystem files;
    auto folders = state::domain_folders(files, store_directory, -1);
    if (!folders || served.empty()) return {};
    std::erase_if(*folders, [&](const state::DomainFolder& folder) {
        return std::ranges::count(served, folder.domain) > 0 || !holds_topics(files, folder.path);
    });
    return *std::move(folders);
}

std::vector<TopicHistory> histories_in(const state::DomainFolder& folder) {
    store::PosixFileSystem files;
    auto stored = state::StoreAtRest::open(files, folder);
    if (!stored) return {};
    std::set<std::string> topics;
    for (const store::GroupStatus& group : stored->groups())
        topics.insert(group.meta.key.topic);
    std::vector<TopicHistory> histories;
    for (const std::string& topic : topics) {
        TopicHistory history = stored->history(topic);
        history.domain = folder.domain;
        std::erase_if(history.versions, [](const TopicVersion& version) {
            return !version.is_pinned || version.is_damaged;
        });
        if (history.current.samples > 0 || !history.versions.empty())
            histories.push_back(std::move(history));
    }
    return histories;
}

// Renaming the folder would be shorter, but it also holds the old domain's peers and identity.
std::string copy_commands(const std::string& store_directory,
                          const TopicHistory& history,
                          std::uint32_t target) {
    const auto copy = [&](const std::string& version) {
        return format_advice(
            "  {ctl} export domain-{0}.mcap --force --state-dir {1} -d {0} --topic={2}{3}\n"
            "  {ctl} import domain-{0}.mcap -d {4} --topic={2}\n",
            history.domain,
            shell_word(store_directory),
            shell_word(ros_topic_of_dds(history.topic).value_or(history.topic)),
            version,
            target);
    };
    std::string text;
    for (auto pin = history.versions.rbegin(); pin != history.versions.rend(); ++pin) {
        text += copy(fmt::format(" --version {}", pin->number));
        text += fmt::format("  {}\n", command_for(fmt::format("pin -d {}", target), history.topic));
    }
    const bool is_copied = !history.versions.empty() && history.versions.front().is_current;
    return is_copied || history.current.samples == 0 ? text : text + copy("");
}

}  // namespace

std::vector<std::string> other_domain_notes(const ServiceStatus& status) {
    const std::vector<std::uint32_t> served = domains_in(status.domains);
    std::vector<std::string> notes;
    for (const state::DomainFolder& folder : unserved_folders(status.store_directory, served)) {
        notes.push_back(format_advice(
            "The store also has topics of domain {0}, which this daemon does not serve. '{env} "
            "ROS_DOMAIN_ID={1} {tools}durabilityctl setup --dry-run' shows how to move them.",
            folder.domain,
            served.back()));
    }
    return notes;
}

std::string other_domain_advice(const std::string& store_directory,
                                const std::vector<std::uint32_t>& served) {
    std::string text;
    for (const state::DomainFolder& folder : unserved_folders(store_directory, served)) {
        std::vector<std::string> names;
        std::string commands;
        for (const TopicHistory& history : histories_in(folder)) {
            names.push_back(people_name(history.topic));
            if (!history.versions.empty())
                names.back() += fmt::format(" (with {})", counted(history.versions.size(), "pin"));
            commands += copy_commands(store_directory, history, served.back());
        }
        text += wrapped(fmt::format(
            "Note: What was kept in domain {} stays on disk, but is not served in domain {}{}{}.",
            folder.domain,
            served.back(),
            names.empty() ? "" : ": ",
            fmt::join(names, ", ")));
        if (!commands.empty()) {
            text += wrapped(fmt::format(
                "To move it, run these commands once the daemon serves domain {}, while your nodes "
                "are stopped. They replace the values of these topics there.",
                served.back()));
        }
        text += commands;
        text += wrapped(fmt::format("When you no longer need the old copy, delete {}.",
                                    printable(folder.path, 4'096))) +
                "\n";
    }
    return text;
}

}  // namespace durability::ctl
