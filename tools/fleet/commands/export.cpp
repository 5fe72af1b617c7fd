// `export`: a member's states as one MCAP file.
#include "durabilityctl/sources/ros_environment.hpp"
#include "fleet/commands/command.hpp"
#include "fleet/commands/stream_view.hpp"
#include "fleet/local/socket_daemon.hpp"
#include "state/schema/schema_finder.hpp"

#include "base/text.hpp"
#include "exchange/file_stream.hpp"
#include "exchange/ros_channel.hpp"
#include "exchange/state_writer.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {
namespace {

class MemberExport {
  public:
    MemberExport(exchange::NewFile& file, WallTime moment, bool is_ros_only)
        : file_(file),
          is_ros_only_(is_ros_only),
          writer_(file, {moment, is_ros_only, [this](const GroupMeta& group) {
                             return schema_of(group);
                         }}) {}

    // False, with nothing added, if the topic does not fit the profile "ros2".
    Result<bool> add(const std::string& topic, ByteView bytes) {
        exchange::MemorySource source(bytes);
        const auto state = open_state(source, topic);
        if (!state) return tl::unexpected(state.error());
        const TopicDescription& description = (*state)->topics().front();
        const auto is_ros = [](const GroupMeta& group) {
            return exchange::is_ros_topic(group.key.topic, group.key.type);
        };
        if (is_ros_only_ && !std::ranges::all_of(description.groups, is_ros)) return false;
        if (description.is_protected()) {
            if (auto restricted = file_.restrict_to_owner(); !restricted)
                return tl::unexpected(restricted.error());
            warnings_.push_back(
                fmt::format("{} was recorded under DDS Security, and the file is not encrypted",
                            printable(shown_name(topic))));
        }
        sent_schemas_ = (*state)->schemas();
        const auto disposed = exchange::find_disposed(*(*state)->content(0));
        if (!disposed) return tl::unexpected(disposed.error());
        return writer_.add(*(*state)->content(0), *disposed).map([] { return true; });
    }

    Status finish() {
        for (const std::string& warning : warnings_)
            warn("warning: " + warning);
        for (const auto& [type, reason] : missing_schemas_)
            warn(fmt::format(
                "viewers cannot decode {}, but import can: {}", printable(type), reason));
        if (auto finished = writer_.finish(); !finished) return finished;
        return file_.commit();
    }

  private:
    // The member's own definition comes first: this computer may have no ROS 2, or another release.
    exchange::Schema schema_of(const GroupMeta& group) {
        const std::string name = exchange::empty_schema(group.key).name;
        for (const auto& [id, schema] : sent_schemas_) {
            if (schema.name == name && !schema.data.empty()) return schema;
        }
        return state::find_schema(group, packages_, missing_schemas_);
    }

    exchange::NewFile& file_;
    bool is_ros_only_;
    std::vector<std::string> packages_{ctl::callers_packages()};
    std::map<std::uint16_t, exchange::Schema> sent_schemas_;  // of the state that is being added
    std::map<std::string, std::string> missing_schemas_;      // by type: why
    std::vector<std::string> warnings_;
    exchange::StateWriter writer_;
};

Result<std::unique_ptr<exchange::NewFile>> create_export(const Arguments& arguments) {
    const std::string& path = arguments.operands[1];
    auto file = exchange::NewFile::create(
        path, arguments.has("force") ? exchange::IfExists::replace : exchange::IfExists::refuse);
    if (!file && file.error().code == Errc::in_use)
        return fail(Errc::in_use,
                    fmt::format("{} exists; --force replaces it", quote_if_needed(path)));
    return file;
}

Result<std::vector<Entry>> entries_to_export(const Arguments& arguments, const Head& head) {
    const std::string& name = arguments.operands[0];
    if (arguments.has("version"))
        return find_version(head, name, arguments.value("version")).map([](Entry entry) {
            return std::vector{std::move(entry)};
        });
    const bool is_former = arguments.has("former");
    std::vector<Entry> entries = is_former ? former_states(head) : head.topics;
    if (!entries.empty()) return entries;
    return fail(Errc::not_found,
                fmt::format("{} has {}", name, is_former ? "no former state" : "sent no topic"));
}

// False if a topic does not fit the export's profile.
Result<bool> add_entries(MemberExport&& target,
                         Stream& stream,
                         const std::string& name,
                         const std::vector<Entry>& entries) {
    for (const Entry& entry : entries) {
        const auto bytes = fetch_state(stream, name, entry);
        const auto added = bytes ? target.add(entry.topic, *bytes) : tl::unexpected(bytes.error());
        if (!added)
            return fail(
                added.error().code,
                fmt::format("{}: {}", printable(shown_name(entry.topic)), added.error().text()));
        if (!*added) return false;
    }
    return target.finish().map([] { return true; });
}

}  // namespace

Status export_member(const Arguments& arguments, const Settings& settings) {
    const std::string& name = arguments.operands[0];
    if (arguments.has("version") && arguments.has("former"))
        return fail(Errc::invalid_argument, "export takes either --version or --former");
    if (auto allowed = check_may_read(settings, name, "export"); !allowed) return allowed;
    auto file = create_export(arguments);
    if (!file) return tl::unexpected(file.error());
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    const auto stored =
        arguments.has("version") ? read_member_with_pins(stream, name) : read_member(stream, name);
    const auto entries =
        stored ? entries_to_export(arguments, stored->head) : tl::unexpected(stored.error());
    if (!entries) return tl::unexpected(entries.error());

    // The profile stands at the file's start, and a topic's type is known only after its download.
    const auto has_ros_name = [](const Entry& entry) {
        return ros_topic_of_dds(entry.topic).has_value();
    };
    for (bool is_ros_only = std::ranges::all_of(*entries, has_ros_name);; is_ros_only = false) {
        const auto written =
            add_entries(MemberExport(**file, stored->time, is_ros_only), stream, name, *entries);
        if (!written) return tl::unexpected(written.error());
        if (*written) break;
        file = create_export(arguments);
        if (!file) return tl::unexpected(file.error());
    }
    print(fmt::format("Wrote {} of {} to {} ({}).\n",
                      counted(entries->size(), "topic"),
                      name,
                      quote_if_needed(arguments.operands[1]),
                      rounded_size((*file)->size())));
    return {};
}

}  // namespace durability::fleet
