// `export`, `adopt` and `forget`: an operator's work on one member.
#include "fleet/commands/command.hpp"
#include "fleet/local/event_lines.hpp"
#include "fleet/local/socket_daemon.hpp"
#include "fleet/local/state_directory.hpp"
#include "fleet/protocol/ownership.hpp"
#include "fleet/protocol/transfer.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"
#include "exchange/file_stream.hpp"
#include "exchange/state_writer.hpp"

#include <fmt/format.h>

namespace durability::fleet {
namespace {

Status export_topic(Stream& stream,
                    Download download,
                    exchange::StateWriter& writer,
                    exchange::NewFile& file) {
    EventLines progress;
    while (!download.is_whole()) {
        if (auto fetched = download.step(stream, progress, system_now().mono); !fetched)
            return fetched;
    }
    exchange::MemorySource source(download.file());
    const auto state = open_state(source, download.entry().topic);
    if (!state) return tl::unexpected(state.error());
    if ((*state)->topics().front().is_protected()) {
        if (auto restricted = file.restrict_to_owner(); !restricted) return restricted;
        warn(fmt::format(
            "warning: {} was recorded under DDS Security, and the file is not encrypted",
            printable(shown_name(download.entry().topic))));
    }
    const auto disposed = exchange::find_disposed(*(*state)->content(0));
    if (!disposed) return tl::unexpected(disposed.error());
    return writer.add(*(*state)->content(0), *disposed);
}

// The head keeps its token, so its owner takes it for its own. The parts go first, because the
// owner may use their places again once the head is written.
Status forget_former(JetStream& stream, const std::string& name) {
    auto stored = read_member(stream, name);
    if (!stored) return tl::unexpected(stored.error());
    const std::vector<Entry> former = std::exchange(stored->head.former, {});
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

}  // namespace

Status export_member(const Arguments& arguments, const Settings& settings) {
    const std::string& name = arguments.operands[0];
    const std::string& path = arguments.operands[1];
    if (auto checked = check_member_name(name); !checked) return checked;
    if (name != settings.policy.name && name != site_name) {
        if (auto allowed = need_site(settings, "the export of another robot"); !allowed)
            return allowed;
    }
    const auto file = exchange::NewFile::create(
        path, arguments.has("force") ? exchange::IfExists::replace : exchange::IfExists::refuse);
    if (!file && file.error().code == Errc::in_use)
        return fail(Errc::in_use,
                    fmt::format("{} exists; --force replaces it", quote_if_needed(path)));
    if (!file) return tl::unexpected(file.error());
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    const auto stored = read_member(stream, name);
    if (!stored) return tl::unexpected(stored.error());
    const bool is_former = arguments.has("former");
    const std::vector<Entry>& entries = is_former ? stored->head.former : stored->head.topics;
    if (entries.empty())
        return fail(
            Errc::not_found,
            fmt::format("{} has {}", name, is_former ? "no former state" : "sent no topic"));

    exchange::StateWriter writer(**file, {stored->time});
    for (const Entry& entry : entries) {
        const Status exported = export_topic(stream, {name, entry}, writer, **file);
        if (exported) continue;
        const Error& error = exported.error();
        return fail(
            error.code,
            fmt::format(
                "{}: {}{}",
                printable(shown_name(entry.topic)),
                error.text(),
                error.code == Errc::corrupt ? "; if it was sent anew meanwhile, try again" : ""));
    }
    if (auto finished = writer.finish(); !finished) return finished;
    if (auto committed = (*file)->commit(); !committed) return committed;
    print(fmt::format("Wrote {} of {} to {} ({}).\n",
                      counted(entries.size(), "topic"),
                      name,
                      quote_if_needed(path),
                      rounded_size((*file)->size())));
    return {};
}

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
        "This computer takes the name {} as soon as its link runs. Topics that were published\n"
        "here stay, and the other computer's states of them are kept as former states.\n",
        name));
    return {};
}

Status forget_member(const Arguments& arguments, const Settings& settings) {
    const std::string& name = arguments.operands[0];
    if (auto checked = check_member_name(name); !checked) return checked;
    if (auto allowed = need_site(settings, "forget"); !allowed) return allowed;
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    if (arguments.has("former")) return forget_former(stream, name);
    const auto stored = read_member(stream, name);
    // This command is also the cure for a head that cannot be read.
    if (!stored && stored.error().code != Errc::corrupt && stored.error().code != Errc::version)
        return tl::unexpected(stored.error());
    if (auto purged = stream.purge(fmt::format("dur.{}.>", name)); !purged) return purged;
    print(fmt::format(
        "Removed {} from the stream. If its link still runs, it sends its topics again.\n", name));
    return {};
}

}  // namespace durability::fleet
