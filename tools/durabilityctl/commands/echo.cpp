// durabilityctl echo TOPIC
#include "durabilityctl/formats/json_value.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/formats/yaml_text.hpp"
#include "durabilityctl/formats/yaml_value.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/stored_message.hpp"

#include "base/clock.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <map>

namespace durability::ctl {
namespace {

// As many elements and characters as `ros2 topic echo` shows.
constexpr std::size_t usual_length = 128;

// Which node each writer is of, where that is known.
using Nodes = std::map<Guid, std::string>;

class Echo {
  public:
    Echo(const Arguments& arguments, Nodes nodes)
        : nodes_(std::move(nodes)),
          longest_(arguments.full_length || arguments.json ? 0 : usual_length),
          json_(arguments.json) {}

    [[nodiscard]] bool has_shown() const { return has_shown_; }

    void show(const StoredGroup& group) {
        const MessageReader reader(group.status.meta);
        const WallTime now = system_now().wall;
        constexpr std::size_t all = SIZE_MAX;
        for_each_message(group, now, all, [&](const store::ReadSample& sample) {
            has_shown_ = true;
            json_ ? show_json(group, sample, reader) : show_yaml(group, sample, reader);
            return flush();
        });
    }

  private:
    // The comment is for people; what reads YAML passes over it.
    void show_yaml(const StoredGroup& group,
                   const store::ReadSample& sample,
                   const MessageReader& reader) const {
        const Guid& writer = sample.meta.id.writer;
        const auto node = nodes_.find(writer);
        const std::string domain =
            group.domain == 0 ? "" : fmt::format(", domain {}", group.domain);
        print(fmt::format("# from {}, {}{}\n",
                          node == nodes_.end() ? to_string(writer) : printable(node->second),
                          local_time(sample.received.time_since_epoch().count()),
                          domain));
        YamlValue value(print);
        const std::string problem = reader.read(sample.payload, longest_, value);
        if (!problem.empty()) {
            const bool is_cut = longest_ != 0 && 2 * sample.payload.size() > longest_;
            const std::size_t shown = is_cut ? longest_ / 2 : sample.payload.size();
            print(fmt::format("# in hexadecimal: {}\n'{}{}'\n",
                              problem,
                              to_hex(sample.payload.first(shown)),
                              is_cut ? "..." : ""));
        }
        print("---\n");
    }

    void show_json(const StoredGroup& group,
                   const store::ReadSample& sample,
                   const MessageReader& reader) const {
        print("{" + sample_members(group, sample));
        const auto node = nodes_.find(sample.meta.id.writer);
        if (node != nodes_.end()) print(",\"node\":" + json_text(printable(node->second)));
        JsonValue value(print, ",\"value\":");
        const std::string problem = reader.read(sample.payload, longest_, value);
        if (!problem.empty()) {
            print(fmt::format(
                R"(,"payload":"{}","reason":{})", to_hex(sample.payload), json_text(problem)));
        }
        print("}\n");
    }

    Nodes nodes_;
    std::size_t longest_;
    bool json_;
    bool has_shown_{false};
};

// Where the store is, and whose samples are in it.
Result<StoreDirectories> find_store(const Arguments& arguments, Nodes& nodes) {
    if (!arguments.state_dir.empty()) return store_directories(arguments);
    Arguments all = arguments;
    all.words.clear();
    const auto reply = ask_daemon(all, control::Request{});
    if (!reply) return tl::unexpected(reply.error());
    for (const DomainStatus& domain : reply->status.domains) {
        for (const WriterStatus& writer : domain.writers)
            if (!writer.owner.node.empty()) nodes.emplace(writer.guid, writer.owner.node);
    }
    return StoreDirectories{reply->status.store_directory, reply->status.runtime_directory};
}

}  // namespace

Outcome run_echo(const Arguments& arguments) {
    Nodes nodes;
    const auto directories = find_store(arguments, nodes);
    if (!directories) return tl::unexpected(directories.error());
    Echo echo(arguments, std::move(nodes));
    const auto show_all = [&](const std::string& topic) {
        return for_each_group(*directories, arguments.domain, topic, [&](const StoredGroup& group) {
            echo.show(group);
        });
    };
    const std::string& typed = arguments.words.front();
    auto stored = show_all(typed);
    if (stored && !stored->is_found && !check_ros_topic(typed))
        stored = show_all(dds_topic_of_ros(typed));
    if (!stored) return tl::unexpected(stored.error());
    if (!stored->is_found) {
        return fail(
            Errc::not_found,
            fmt::format("echo {}: no such topic is stored; if the daemon is running, {} says why",
                        quote_if_needed(typed),
                        cited(shell_command("sudo durabilityctl explain", typed))));
    }
    // Nothing on stdout is what a program reads; a person wants to know why.
    if (!echo.has_shown())
        print_error(fmt::format("echo {}: no message is kept now", quote_if_needed(typed)));
    return 0;
}

}  // namespace durability::ctl
