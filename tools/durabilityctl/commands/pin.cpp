// durabilityctl pin TOPIC [N], and unpin TOPIC [N]
#include "durabilityctl/commands/options.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/store_in_hand.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "durabilityctl/views/history_view.hpp"
#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/views/transfer_progress.hpp"

#include "base/act_as_owner.hpp"
#include "control/protocol.hpp"
#include "control/transfer_client.hpp"
#include "store/fs/posix_file_system.hpp"

#include <fmt/format.h>

namespace durability::ctl {
namespace {

Result<Histories> pin_at_rest(const Arguments& arguments,
                              const TopicHistory& history,
                              std::uint64_t number,
                              bool is_pinned) {
    using Action = store::AskVersions::Action;
    store::PosixFileSystem files;
    const std::string directory = store_directory(arguments);
    if (auto acting = act_as_owner_of(directory); !acting) return tl::unexpected(acting.error());
    const auto folders = state::domain_folders(files, directory, history.domain);
    if (!folders) return tl::unexpected(folders.error());
    const auto hand = StoreInHand::open(files, folders->front(), {});
    if (!hand) return tl::unexpected(explain_lease(hand.error(), arguments.command));
    auto after = (*hand)->ask({0, history.topic, is_pinned ? Action::pin : Action::unpin, number});
    std::vector<std::string> remarks;
    if (auto closed = (*hand)->close(remarks); !closed) return tl::unexpected(closed.error());
    if (!after) return tl::unexpected(after.error());
    after->domain = history.domain;
    return Histories{{*std::move(after)}};
}

Result<Histories> pin_by_daemon(const Arguments& arguments,
                                const TopicHistory& history,
                                std::uint64_t number,
                                bool is_pinned) {
    ProgressLine progress(arguments.command, arguments.progress);
    const auto daemon = watched({socket_path(arguments), history.domain}, progress);
    return control::set_pinned(daemon, history.topic, number, is_pinned);
}

Outcome change_pin(const Arguments& arguments, bool is_pinned) {
    const auto number = arguments.words.size() > 1 ? parse_version_number(arguments.words[1])
                                                   : Result<std::uint64_t>(0U);
    const auto found =
        number ? find_topic_in_one_domain(arguments) : tl::unexpected(number.error());
    if (!found) return tl::unexpected(found.error());
    const TopicHistory& history = found->history;
    if (*number != 0) {
        if (const auto version = find_version(history, *number); !version)
            return tl::unexpected(version.error());
    }
    const std::string name = people_name(history.topic);
    const auto after = arguments.state_dir.empty()
                           ? pin_by_daemon(arguments, history, *number, is_pinned)
                           : pin_at_rest(arguments, history, *number, is_pinned);
    if (!after)
        return fail(after.error().code,
                    fmt::format("{} {}: {}", arguments.command, name, after.error().text()));
    if (arguments.json) {
        print(control::encode_data(*after) + "\n");
        return 0;
    }
    for (const TopicHistory& domain : after->domains) {
        for (const TopicVersion& version : domain.changed) {
            const bool is_deleted = !find_version(domain, version.number) && version.is_damaged;
            const char* const unpinned =
                is_deleted ? "damaged, and was deleted" : "no longer pinned";
            print_text(fmt::format("Version {} of {} ({}) is {}.\n",
                                   version.number,
                                   name,
                                   origin_text(version),
                                   is_pinned ? "pinned" : unpinned));
        }
        if (domain.changed.empty()) print_text(fmt::format("No version of {} is pinned.\n", name));
    }
    return 0;
}

}  // namespace

Outcome run_pin(const Arguments& arguments) {
    return change_pin(arguments, true);
}

Outcome run_unpin(const Arguments& arguments) {
    return change_pin(arguments, false);
}

}  // namespace durability::ctl
