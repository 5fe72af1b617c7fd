#include "durabilityctl/sources/source.hpp"

#include "durabilityctl/formats/output.hpp"
#include "state/store_at_rest.hpp"

#include "base/advice.hpp"
#include "config/installed_sources.hpp"
#include "config/loader.hpp"
#include "control/topic_rows.hpp"
#include "durability/version.hpp"
#include "model/ros_names.hpp"
#include "store/fs/posix_file_system.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include <grp.h>
#include <sys/stat.h>

namespace durability::ctl {
namespace {

// ", or join the group ...": where that helps.
std::string group_that_may_use(const std::string& socket) {
    struct stat status {};
    if (::stat(socket.c_str(), &status) != 0 || status.st_gid == 0) return "";
    if ((status.st_mode & S_IWGRP) == 0) return "";
    const ::group* group = ::getgrgid(status.st_gid);
    if (group == nullptr) return "";
    return format_advice(", or join the group {0}: {sudo}usermod -aG {0} $USER, then log in again",
                         group->gr_name);
}

// Whether somebody holds the lease in one of the folders of the directory. Asking for it, however
// briefly, could keep a daemon from starting; so the kernel's list of locks is read instead.
bool is_in_use(const std::string& directory) {
    std::set<std::string> leases;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(directory, error)) {
        struct stat lease {};
        if (::stat((entry.path() / "lease").c_str(), &lease) == 0)
            leases.insert(fmt::format(":{} ", lease.st_ino));
        // The folder is locked too, should the file be gone.
        if (entry.is_directory(error) && ::stat(entry.path().c_str(), &lease) == 0)
            leases.insert(fmt::format(":{} ", lease.st_ino));
    }
    if (leases.empty()) return false;
    // "1: FLOCK  ADVISORY  WRITE 4711 08:01:1234 0 EOF"
    std::ifstream locks("/proc/locks");
    for (std::string line; std::getline(locks, line);) {
        if (line.find("FLOCK") == std::string::npos) continue;
        for (const std::string& lease : leases) {
            if (line.find(lease) != std::string::npos) return true;
        }
    }
    return false;
}

// These take the lease themselves, and say who has it.
bool takes_lease(const Arguments& arguments) {
    return arguments.command == "purge" || arguments.command == "compact" ||
           arguments.command == "pin" || arguments.command == "unpin" ||
           arguments.command == "rollback" || (arguments.command == "repair" && !arguments.dry_run);
}

constexpr const char* in_use_remark =
    "a daemon is using this store; the newest samples may be missing";

bool has_topic(const std::vector<DomainStatus>& domains, std::string_view topic) {
    const auto is_it = [&](const auto& row) { return row.topic == topic; };
    return std::ranges::any_of(domains, [&](const DomainStatus& domain) {
        return std::ranges::any_of(domain.topics, is_it) ||
               std::ranges::any_of(domain.writers, is_it) ||
               std::ranges::any_of(domain.readers, is_it);
    });
}

// The topic that was typed, in the form in which it is there.
std::string meant_topic(const std::vector<DomainStatus>& domains, const std::string& typed) {
    const std::vector<std::string> names = possible_topics(typed);
    const auto found = std::ranges::find_if(
        names, [&](const std::string& name) { return has_topic(domains, name); });
    return found == names.end() ? typed : *found;
}

// Rows of other domains and topics leave; the JSON is made anew from what remains.
void filter(const Arguments& arguments, control::Command command, control::StatusReply& reply) {
    if (arguments.domain < 0 && arguments.words.empty()) return;
    auto& domains = reply.data.domains;
    if (arguments.domain >= 0) {
        std::erase_if(
            domains, [&](const DomainStatus& domain) { return domain.domain != arguments.domain; });
    }
    if (!arguments.words.empty())
        control::keep_rows_of({meant_topic(domains, arguments.words.front())}, reply.data);
    reply.json = control::encode_data(command, reply.data);
}

}  // namespace

std::string socket_path(const Arguments& arguments) {
    if (!arguments.socket.empty()) return arguments.socket;
    return config::control_socket(config::installed_options());
}

std::vector<std::uint32_t> configured_domains() {
    return config::installed_options().domains;
}

Result<std::string> exchange_with_advice(const Arguments& arguments,
                                         const control::Request& request) {
    // Longer than the daemon takes to say that its disk does not answer.
    constexpr auto patience = std::chrono::seconds{40};
    auto line = control::exchange(socket_path(arguments), request, patience);
    if (!line) return with_advice(arguments, line.error());
    return line;
}

template <>
Result<control::StatusReply> ask_daemon<ServiceStatus>(const Arguments& arguments,
                                                       const control::Request& request) {
    control::Request narrowed = request;
    if (!arguments.words.empty() && request.command != control::Command::limits)
        narrowed.topic = arguments.words.front();
    auto reply = control::decode_reply<ServiceStatus>(request.command,
                                                      exchange_with_advice(arguments, narrowed));
    if (!reply || reply->data.domains.empty()) return reply;
    const auto known = domains_in(reply->data.domains);
    filter(arguments, request.command, *reply);
    if (!reply->data.domains.empty()) return reply;
    return fail(Errc::not_found,
                fmt::format("the daemon does not serve domain {}; it serves {}",
                            arguments.domain,
                            fmt::join(known, ", ")));
}

tl::unexpected<Error> with_advice(const Arguments& arguments, Error error) {
    if (error.code == Errc::unavailable) {
        error.detail += "; is durabilityd running? Name its socket with --socket";
        const Command* command = find_command(arguments.command);
        if (command != nullptr && command->takes("state-dir")) {
            error.detail += ", or name its store with --state-dir";
        }
    }
    if (error.code == Errc::permission) {
        error.detail +=
            format_advice("; run it {as_root}") + group_that_may_use(socket_path(arguments));
    }
    return tl::unexpected(std::move(error));
}

Result<std::string> exchange_again(const Arguments& arguments, const control::Request& request) {
    // Longer than the daemon waits for an event or, with a disk that does not answer, for its
    // store.
    constexpr auto patience = std::chrono::seconds{8};
    static const std::string path = socket_path(arguments);
    return control::exchange(path, request, patience);
}

StoreDirectories store_directories(const Arguments& arguments) {
    std::string directory = arguments.state_dir;
    std::string memory;
    if (directory.empty()) {
        const auto reply = control::ask<ServiceStatus>(socket_path(arguments), control::Request{});
        if (reply) {
            print_error(in_use_remark);
            directory = reply->data.store_directory;
            memory = reply->data.runtime_directory;
        } else {
            const Config config = config::installed_options();
            directory = config.store.directory;
            memory = config.store.runtime_directory;
        }
    } else if (!takes_lease(arguments) && is_in_use(directory)) {
        print_error(in_use_remark);
    }
    while (directory.size() > 1 && directory.ends_with('/'))
        directory.pop_back();
    return {directory, memory};
}

std::string store_directory(const Arguments& arguments) {
    return store_directories(arguments).disk;
}

Result<control::StatusReply> snapshot(const Arguments& arguments, control::Command command) {
    if (arguments.state_dir.empty())
        return ask_daemon<ServiceStatus>(arguments, control::Request{command, false});
    store::PosixFileSystem files;
    control::StatusReply reply;
    reply.data.version = version();
    reply.data.store_directory = store_directory(arguments);
    const auto folders = state::domain_folders(files, reply.data.store_directory, arguments.domain);
    if (!folders) return tl::unexpected(folders.error());
    for (const state::DomainFolder& folder : *folders) {
        const auto store = state::StoreAtRest::open(files, folder);
        if (!store) return tl::unexpected(store.error());
        for (const std::string& remark : store->remarks())
            print_error(remark);
        reply.data.domains.push_back(store->status());
    }
    filter(arguments, command, reply);
    if (reply.json.empty()) reply.json = control::encode_data(command, reply.data);
    return reply;
}

}  // namespace durability::ctl
