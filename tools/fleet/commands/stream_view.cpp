#include "fleet/commands/stream_view.hpp"

#include "fleet/commands/command.hpp"
#include "fleet/local/event_lines.hpp"
#include "fleet/protocol/transfer.hpp"

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace durability::fleet {

std::string describe(const JetStream::Info& info) {
    const auto& [replicas, max_bytes] = info.shape;
    return fmt::format("Stream {}: {}, {}{}",
                       stream_name,
                       counted(replicas, "replica"),
                       rounded_size(info.bytes),
                       max_bytes ? " of " + rounded_size(*max_bytes) : "");
}

Result<StoredHead> read_member(Stream& stream, const std::string& name) {
    const auto answer = stream.read(head_subject(name));
    if (!answer) return tl::unexpected(answer.error());
    const auto& message = *answer;
    if (!message) return fail(Errc::not_found, fmt::format("the stream has nothing of {}", name));
    auto head = parse_head(message->bytes);
    if (!head) return fail(head.error().code, fmt::format("{}: {}", name, head.error().text()));
    return StoredHead{*std::move(head), message->sequence, message->time};
}

bool is_unreadable(const Error& error) {
    return error.code == Errc::corrupt || error.code == Errc::version;
}

Result<PinList> read_pins(Stream& stream, const std::string& name) {
    const auto answer = stream.read(pin_list_subject(name));
    if (!answer) return tl::unexpected(answer.error());
    const auto& message = *answer;
    return message ? parse_pin_list(message->bytes) : PinList{};
}

Result<StoredHead> read_member_with_pins(Stream& stream, const std::string& name) {
    auto stored = read_member(stream, name);
    if (!stored && stored.error().code != Errc::not_found) return stored;
    const auto list = read_pins(stream, name);
    if (!list && !is_unreadable(list.error())) return tl::unexpected(list.error());
    if (!list) warn(fmt::format("{}: {}", name, list.error().text()));
    if (!list || list->pins.empty()) return stored;
    if (!stored) stored = StoredHead{{}, 0, system_now().wall};
    std::vector<Entry>& versions = stored->head.versions;
    std::ranges::transform(list->pins, std::inserter(versions, versions.begin()), &Pin::entry);
    return stored;
}

Status check_may_read(const Settings& settings, const std::string& name, std::string_view what) {
    if (auto checked = check_member_name(name); !checked) return checked;
    if (name == settings.policy.name || name == site_name) return {};
    return need_site(settings, fmt::format("the {} of another robot", what));
}

Result<Entry> find_version(const Head& head, const std::string& name, const std::string& number) {
    const auto wanted = parse_integer<std::uint64_t>(number);
    const std::string hint = format_advice("'{fleet} history {0}' lists the versions", name);
    if (!wanted)
        return fail(Errc::invalid_argument,
                    fmt::format("'{}' is not a version's number; {}", printable(number), hint));
    const auto found = std::ranges::find(head.versions, *wanted, &Entry::number);
    if (found != head.versions.end()) return *found;
    return fail(Errc::not_found, fmt::format("{} has no version {}; {}", name, *wanted, hint));
}

Result<Buffer> fetch_state(Stream& stream, const std::string& name, const Entry& entry) {
    EventLines progress;
    Download download(name, entry);
    while (!download.is_whole()) {
        const Status fetched = download.step(stream, progress, system_now().mono);
        if (fetched) continue;
        const Error& error = fetched.error();
        return fail(
            error.code,
            error.text() +
                (error.code == Errc::corrupt ? "; if it was replaced meanwhile, try again" : ""));
    }
    return std::move(download).take_file();
}

}  // namespace durability::fleet
