// `adopt` and `forget`: an operator's work on one member.
#include "fleet/commands/command.hpp"
#include "fleet/commands/stream_view.hpp"
#include "fleet/local/state_directory.hpp"
#include "fleet/protocol/ownership.hpp"

#include "base/advice.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <iostream>

#include <unistd.h>

namespace durability::fleet {
namespace {

// Asks only on a terminal, so that scripts run as they are.
Status confirm_loss(const Arguments& arguments, const std::string& loss) {
    if (arguments.has("yes") || ::isatty(STDIN_FILENO) != 1) return {};
    std::cerr << loss << "\nDelete? [y/N] ";
    std::string answer;
    std::getline(std::cin, answer);
    if (answer == "y" || answer == "Y" || answer == "yes") return {};
    return fail(Errc::unavailable, "nothing was deleted");
}

// The head keeps its token, so its owner takes it for its own. The parts go first, because the
// owner may use their places again once the head is written.
Status forget_versions(const Arguments& arguments, JetStream& stream, const std::string& name) {
    auto stored = read_member(stream, name);
    if (!stored) return tl::unexpected(stored.error());
    if (const std::vector<Entry> shown = stored->head.versions; !shown.empty()) {
        const std::string loss =
            fmt::format("This deletes {} of {}. The server may have the only copy.",
                        counted(shown.size(), "version"),
                        name);
        if (auto confirmed = confirm_loss(arguments, loss); !confirmed) return confirmed;
        // The answer may have taken long, and the owner may have used a place again.
        stored = read_member(stream, name);
        if (!stored) return tl::unexpected(stored.error());
        if (stored->head.versions != shown)
            return fail(Errc::in_use, fmt::format("{} has sent meanwhile; try again", name));
    }
    const std::vector<Entry> former = std::exchange(stored->head.versions, {});
    for (const Entry& entry : former) {
        if (auto purged = stream.purge(place_subject(name, entry) + ".*"); !purged) return purged;
    }
    if (!former.empty()) {
        const auto written =
            stream.write(head_subject(name), encode_head(stored->head), stored->sequence);
        if (!written && written.error().code == Errc::in_use)
            return fail(Errc::in_use, fmt::format("{} has sent meanwhile; try again", name));
        if (!written) return tl::unexpected(written.error());
    }
    print(fmt::format("Removed {} of {}.\n", counted(former.size(), "former state"), name));
    return {};
}

Status forget_topics(const Arguments& arguments,
                     JetStream& stream,
                     const std::string& name,
                     bool has_pins) {
    const auto stored = read_member(stream, name);
    // This command is also the cure for a head that cannot be read.
    if (!stored && !is_unreadable(stored.error())) return tl::unexpected(stored.error());
    if (!stored || !stored->head.topics.empty() || !stored->head.versions.empty()) {
        const std::string held = stored
                                     ? fmt::format("{} and {}",
                                                   counted(stored->head.topics.size(), "topic"),
                                                   counted(stored->head.versions.size(), "version"))
                                     : "all topics";
        const std::string loss = format_advice(
            "This deletes the only backup of {0}: {1}.\n"
            "'{fleet} export {0} FILE' saves its topics first.",
            name,
            held);
        if (auto confirmed = confirm_loss(arguments, loss); !confirmed) return confirmed;
    }
    std::vector<std::string> subjects{fmt::format("dur.{}.>", name)};
    if (has_pins) subjects = {fmt::format("dur.{}.part.>", name), fmt::format("dur.{}.*", name)};
    for (const std::string& subject : subjects) {
        if (auto purged = stream.purge(subject); !purged) return purged;
    }
    print(fmt::format(
        "Removed {} from the stream. If its link still runs, it sends its topics again.\n", name));
    return {};
}

// `pins` says how many there are.
Status forget_pins(const Arguments& arguments,
                   JetStream& stream,
                   const std::string& name,
                   const std::string& pins) {
    if (!arguments.has("pinned")) {
        print(fmt::format("Kept {} of {}; add --pinned to delete pins too.\n", pins, name));
        return {};
    }
    const std::string loss =
        fmt::format("This deletes {} of {}. The server may have the only copy.", pins, name);
    if (!confirm_loss(arguments, loss)) return fail(Errc::unavailable, "no pin was deleted");
    if (auto purged = stream.purge(fmt::format("dur.{}.pins.>", name)); !purged) return purged;
    print(fmt::format(
        "Removed {} of {}. Its link sends those again that are still pinned there.\n", pins, name));
    return {};
}

}  // namespace

Status adopt_name(const Arguments& arguments, const Settings& settings) {
    const std::string& name = settings.policy.name;
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    // Tokens are saved before they are used, so the ledger is read last.
    const auto stored = read_member(stream, name);
    if (!stored) return tl::unexpected(stored.error());
    const StateDirectory directory(arguments.state_directory());
    const auto loaded = directory.load();
    if (!loaded) return tl::unexpected(loaded.error());
    const auto& ledger = *loaded;
    if (!ledger) {
        return fail(Errc::not_found,
                    fmt::format("'durability-fleet run' has not used {} yet; its first start takes "
                                "the name by itself",
                                quote_if_needed(arguments.state_directory())));
    }
    if (ledger->name != name || judge_head(stored->head, *ledger) != Authorship::rival) {
        print(fmt::format("No other computer has taken the name {}; nothing was changed.\n", name));
        return {};
    }
    if (auto requested = directory.request_adoption(); !requested) return requested;
    print(fmt::format(
        "This computer takes the name {} as soon as its link runs, and restores the newest state\n"
        "from the server. A topic that a new publisher has changed here since its last upload\n"
        "stays, and the server's state of it becomes a version.\n",
        name));
    return {};
}

Status forget_member(const Arguments& arguments, const Settings& settings) {
    const std::string& name = arguments.operands[0];
    if (auto checked = check_member_name(name); !checked) return checked;
    if (auto allowed = need_site(settings, "forget"); !allowed) return allowed;
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    const auto list = read_pins(stream, name);
    if (!list && !is_unreadable(list.error())) return tl::unexpected(list.error());
    const bool has_pins = !list || !list->pins.empty();
    Status done = arguments.has("former") ? forget_versions(arguments, stream, name)
                                          : forget_topics(arguments, stream, name, has_pins);
    // An earlier `forget` may have left only the pins.
    if (!has_pins || (!done && done.error().code != Errc::not_found)) return done;
    return forget_pins(
        arguments, stream, name, list ? counted(list->pins.size(), "pin") : "the pins");
}

}  // namespace durability::fleet
