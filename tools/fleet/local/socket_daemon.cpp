#include "fleet/local/socket_daemon.hpp"

#include "fleet/local/described_content.hpp"
#include "fleet/protocol/head.hpp"
#include "fleet/protocol/live_part.hpp"
#include "state/schema/schema_finder.hpp"

#include "base/text.hpp"
#include "exchange/state_writer.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {

Result<Feed> SocketDaemon::feed() {
    return control::feed(address_, {}, topics_);
}

Result<Daemon::State> SocketDaemon::get(const std::string& topic) {
    return get_version(topic, 0);
}

Result<Daemon::State> SocketDaemon::get_version(const std::string& topic, std::uint64_t number) {
    const auto content = control::get(address_, topic, number, Authors::own);
    if (!content) return tl::unexpected(content.error());
    const TopicDescription& description = (*content)->description();
    if (description.revision.samples == 0) return State{};
    if (description.payload_bytes > largest_state)
        return fail(Errc::resource_limit,
                    fmt::format("it is larger than {}", format_size(largest_state)));
    const auto is_confined = [](const GroupMeta& group) { return group.key.stays_on_host; };
    State result{{},
                 description.revision,
                 description.is_protected(),
                 std::ranges::any_of(description.groups, is_confined)};
    const auto find_schema = [this](const GroupMeta& group) {
        std::map<std::string, std::string> missing;
        return state::find_schema(group, packages_, missing);
    };
    DescribedContent described(**content);
    // The file has no time of its own, so that an unchanged state keeps its hash.
    auto file = exchange::to_state_file(described, {}, find_schema);
    if (!file) return tl::unexpected(file.error());
    result.file = *std::move(file);
    result.provenance = described.provenance();
    result.writers = described.writers();
    return result;
}

Result<PutOutcome> SocketDaemon::put(const std::string& topic,
                                     ByteView file,
                                     const PutOptions& options) {
    if (file.empty()) {
        const auto emptying = control::Put::begin(address_, {topic}, options);
        if (!emptying) return tl::unexpected(emptying.error());
        return (*emptying)->commit();
    }
    exchange::MemorySource source(file);
    const auto state = open_state(source, topic);
    if (!state) return tl::unexpected(state.error());
    return control::put(address_, *(*state)->content(0), options);
}

Result<PutOutcome> SocketDaemon::put_live_part(const std::string& topic,
                                               ByteView file,
                                               const PutOptions& options,
                                               const PutOutcome& refusal) {
    exchange::MemorySource source(file);
    const auto delivery = open_state(source, topic);
    if (!delivery) return tl::unexpected(delivery.error());
    const auto compared = control::get(address_, topic, 0, Authors::own);
    if (!compared) return tl::unexpected(compared.error());
    LivePart candidate(**compared, refusal.publishers);
    const auto is_current = has_newest_values_of(candidate, *(*delivery)->content(0));
    if (!is_current) return tl::unexpected(is_current.error());
    if (!*is_current) return refusal;
    // The comparison has used the first stream up.
    const auto stored = control::get(address_, topic, 0, Authors::own);
    if (!stored) return tl::unexpected(stored.error());
    LivePart part(**stored, refusal.publishers);
    if (part.description().revision != candidate.description().revision) return refusal;
    return control::put(address_, part, options);
}

void SocketDaemon::report_backup(const BackupReport& report) {
    std::ignore = control::report_backup(address_, report);
}

Result<std::unique_ptr<exchange::StateFile>> open_state(exchange::Source& source,
                                                        const std::string& topic) {
    exchange::ReadLimits limits;
    limits.record_size = largest_state;
    limits.total_size = 2 * largest_state;  // the samples, and the headers of their records
    auto state = exchange::StateFile::open(source, limits);
    if (!state) return state;
    const std::vector<TopicDescription>& topics = (*state)->topics();
    if (topics.size() != 1 || topics.front().topic != topic)
        return fail(Errc::corrupt, "the file in the stream is not that of this topic");
    return state;
}

}  // namespace durability::fleet
