// durabilityctl echo TOPIC
#include "durabilityctl/formats/json_value.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/formats/sample_json.hpp"
#include "durabilityctl/formats/yaml_text.hpp"
#include "durabilityctl/formats/yaml_value.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "state/message_reader.hpp"

#include "base/clock.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <memory>

namespace durability::ctl {
namespace {

// As many elements and characters as `ros2 topic echo` shows.
constexpr std::size_t usual_length = 128;

class Echo {
  public:
    explicit Echo(const Arguments& arguments)
        : version_(arguments.kept_version),
          names_nodes_(arguments.state_dir.empty()),
          longest_(arguments.full_length || arguments.json ? 0 : usual_length),
          json_(arguments.json) {}

    [[nodiscard]] bool has_shown() const { return has_shown_; }

    Status show(const TopicSource& domain) {
        domain_ = domain.history.domain;
        const auto show_one = [this](const state::VisitedSample& one) {
            if (one.is_first_of_group)
                reader_ = std::make_unique<state::MessageReader>(one.group, packages_);
            has_shown_ = true;
            json_ ? show_json(one) : show_yaml(one);
            return flush();
        };
        constexpr std::size_t all = SIZE_MAX;
        return state::for_each_message({*domain.source, domain.history.topic, version_},
                                       system_now().wall,
                                       all,
                                       show_one)
            .map([](std::size_t /*left_out*/) {});
    }

  private:
    // Empty if it is not known.
    [[nodiscard]] std::string node_of(const state::VisitedSample& one) const {
        return names_nodes_ ? printable(one.writer.node) : "";
    }

    // The comment is for people; what reads YAML passes over it.
    void show_yaml(const state::VisitedSample& one) const {
        const ContentSample& sample = one.sample;
        const std::string node = node_of(one);
        const std::string domain = domain_ == 0 ? "" : fmt::format(", domain {}", domain_);
        print(fmt::format("# from {}, {}{}\n",
                          node.empty() ? to_string(one.writer.guid) : node,
                          local_time(sample.received.time_since_epoch().count()),
                          domain));
        YamlValue value(print);
        const std::string problem = reader_->read(sample.payload, longest_, value);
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

    void show_json(const state::VisitedSample& one) const {
        const ContentSample& sample = one.sample;
        print("{" + sample_members(domain_, one));
        if (const std::string node = node_of(one); !node.empty())
            print(",\"node\":" + json_text(node));
        JsonValue value(print, ",\"value\":");
        const std::string problem = reader_->read(sample.payload, longest_, value);
        if (!problem.empty()) {
            print(fmt::format(
                R"(,"payload":"{}","reason":{})", to_hex(sample.payload), json_text(problem)));
        }
        print("}\n");
    }

    std::uint64_t version_;
    bool names_nodes_;
    std::size_t longest_;
    bool json_;
    bool has_shown_{false};
    std::vector<std::string> packages_{callers_packages()};
    std::uint32_t domain_{0};
    std::unique_ptr<state::MessageReader> reader_;  // of the group that is being shown
};

}  // namespace

Outcome run_echo(const Arguments& arguments) {
    const std::string& typed = arguments.words.front();
    auto sources = find_topic(arguments, typed);
    if (sources && sources->domains.empty() && !check_ros_topic(typed))
        sources = find_topic(arguments, dds_topic_of_ros(typed));
    if (!sources) return tl::unexpected(sources.error());
    if (sources->domains.empty()) {
        return fail(
            Errc::not_found,
            fmt::format("echo {}: no such topic is stored; if the daemon is running, {} says why",
                        quote_if_needed(typed),
                        cited(ctl_command("explain", typed))));
    }
    if (auto checked = check_version(*sources, arguments.kept_version); !checked)
        return tl::unexpected(checked.error());
    Echo echo(arguments);
    for (const TopicSource& domain : sources->domains) {
        if (auto shown = echo.show(domain); !shown) return tl::unexpected(shown.error());
    }
    // Nothing on stdout is what a program reads; a person wants to know why.
    if (!echo.has_shown())
        print_error(fmt::format("echo {}: no message is kept now", quote_if_needed(typed)));
    return 0;
}

}  // namespace durability::ctl
