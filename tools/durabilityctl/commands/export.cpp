// durabilityctl export FILE.mcap | --bag DIR | --map NAME
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "durabilityctl/transfer/export_map.hpp"
#include "durabilityctl/transfer/export_target.hpp"
#include "durabilityctl/transfer/salvaged_state.hpp"
#include "durabilityctl/transfer/topic_choice.hpp"
#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/views/transfer_progress.hpp"
#include "state/schema/schema_finder.hpp"
#include "state/store_at_rest.hpp"

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/text.hpp"
#include "exchange/ros_channel.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace durability::ctl {
namespace {

struct ExportedTopic : state::TopicSummary {
    bool is_named{false};
};

Result<std::vector<ExportedTopic>> topics_to_export(const std::vector<state::TopicSummary>& kept,
                                                    const Arguments& arguments) {
    std::vector<std::string> names(kept.size());
    std::ranges::transform(kept, names.begin(), &state::TopicSummary::topic);
    const auto chosen = choose_topics(arguments.topics, names, "the store");
    if (!chosen) return tl::unexpected(chosen.error());
    std::vector<ExportedTopic> topics;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if ((*chosen)[i] == Chosen::no) continue;
        ExportedTopic topic{kept[i], (*chosen)[i] == Chosen::by_name};
        if (topic.is_ros || arguments.bag.empty()) {
            topics.push_back(std::move(topic));
            continue;
        }
        const std::string text = fmt::format(
            "{} is left out: a bag holds ROS 2 topics only; 'export FILE.mcap' takes every topic",
            people_name(topic.topic));
        if (topic.is_named) return fail(Errc::unsupported, text);
        print_error(text);
    }
    return topics;
}

exchange::MissingKeyFinder key_finder_of(const TopicDescription& topic) {
    std::map<Guid, store::KeyFinder> by_writer;
    std::vector<store::KeyFinder> by_group(topic.groups.size());
    std::ranges::transform(topic.groups, by_group.begin(), state::keys_by_type());
    for (const ContentWriter& writer : topic.writers)
        by_writer.emplace(writer.guid, by_group[writer.group]);
    return [by_writer = std::move(by_writer)](const ContentSample& sample) {
        const auto found = by_writer.find(sample.meta.id.writer);
        const bool is_described = found != by_writer.end() && found->second;
        return is_described ? found->second.find(sample.meta, sample.payload) : std::nullopt;
    };
}

class Export {
  public:
    Export(state::StateSource& source,
           ExportTarget& target,
           std::vector<ExportedTopic> topics,
           const Arguments& arguments)
        : source_(source),
          version_(arguments.kept_version),
          target_(target),
          topics_(std::move(topics)),
          is_ros_only_(std::ranges::all_of(topics_, &ExportedTopic::is_ros)),
          writer_(target.file(),
                  {moment_,
                   is_ros_only_,
                   [this, packages = callers_packages()](const GroupMeta& group) {
                       return state::find_schema(group, packages, missing_schemas_);
                   }}),
          progress_{{"export", arguments.progress}} {}

    Outcome run() {
        for (const ExportedTopic& topic : topics_)
            progress_.total += topic.payload_bytes;
        for (const ExportedTopic& topic : topics_) {
            if (auto added = add(topic); !added) return tl::unexpected(added.error());
        }
        Status done = writer_.finish();
        if (done) done = target_.commit(moment_, writer_.channels());
        if (!done) return tl::unexpected(done.error());
        return report();
    }

  private:
    Result<exchange::DisposedInstances> disposed_in(const ExportedTopic& topic) {
        if (!topic.is_keyed) return {};
        const auto content = source_.content(topic.topic, version_);
        if (!content) return tl::unexpected(content.error());
        return exchange::find_disposed(**content, key_finder_of((*content)->description()));
    }

    Status add(const ExportedTopic& topic) {
        const auto disposed = disposed_in(topic);
        if (!disposed) return tl::unexpected(disposed.error());
        const auto content = source_.content(topic.topic, version_);
        if (!content) return tl::unexpected(content.error());
        const TopicDescription& description = (*content)->description();
        if (description.revision.samples == 0) return {};
        const std::string name = people_name(topic.topic);
        if (description.is_protected()) {
            if (!topic.is_named) {
                progress_.line.clear();
                print_error(fmt::format("{} is left out: it was recorded under DDS Security{}",
                                        name,
                                        how_to_name(topic.topic)));
                return {};
            }
            if (auto restricted = target_.file().restrict_to_owner(); !restricted)
                return restricted;
        }
        const auto is_ros = [](const GroupMeta& group) {
            return exchange::is_ros_topic(group.key.topic, group.key.type);
        };
        if (is_ros_only_ && !std::ranges::all_of(description.groups, is_ros))
            return fail(Errc::unavailable, name + " got another type meanwhile; try again");
        ++topic_count_;
        sample_count_ += description.revision.samples;
        WatchedContent watched(**content, name, progress_);
        return writer_.add(watched, *disposed);
    }

    int report() {
        progress_.line.clear();
        for (const auto& [type, reason] : missing_schemas_) {
            print_error(fmt::format(
                "viewers cannot decode {}, but import can: {}", printable(type), reason));
        }
        bool is_damaged = !source_.remarks().empty();
        for (const ExportedTopic& topic : topics_) {
            if (!topic.is_damaged) continue;
            is_damaged = true;
            print_error(fmt::format("{} has damaged files, and may be incomplete; see {}",
                                    people_name(topic.topic),
                                    format_advice("{repair}")));
        }
        print_text(fmt::format("Exported {} of {} to {} ({}).\n",
                               counted(sample_count_, "sample"),
                               counted(topic_count_, "topic"),
                               target_.path(),
                               rounded_size(target_.file().size())));
        return is_damaged ? exit_status(Errc::corrupt) : 0;
    }

    state::StateSource& source_;
    std::uint64_t version_;
    ExportTarget& target_;
    std::vector<ExportedTopic> topics_;
    bool is_ros_only_;
    WallTime moment_{system_now().wall};
    std::map<std::string, std::string> missing_schemas_;  // by type: why
    exchange::StateWriter writer_;
    TransferProgress progress_;
    std::uint64_t topic_count_{0};
    std::uint64_t sample_count_{0};
};

// The one topic of which --version or --map is meant.
Result<TopicSource> find_named_topic(const Arguments& arguments) {
    if (arguments.topics.size() > 1 || (arguments.topics.empty() && arguments.map.empty())) {
        return fail(Errc::invalid_argument,
                    fmt::format("export --{} needs one --topic",
                                arguments.map.empty() ? "version" : "map"));
    }
    Arguments named = arguments;
    named.words = {arguments.topics.empty() ? "/map" : arguments.topics.front()};
    auto found = find_topic_in_one_domain(named);
    if (!found || arguments.kept_version == 0) return found;
    const auto version = find_version(found->history, arguments.kept_version);
    if (!version) return tl::unexpected(version.error());
    return found;
}

Outcome export_version(const Arguments& arguments, ExportTarget& target) {
    const auto found = find_named_topic(arguments);
    const auto content = found
                             ? found->source->content(found->history.topic, arguments.kept_version)
                             : tl::unexpected(found.error());
    if (!content) return tl::unexpected(content.error());
    const TopicDescription& description = (*content)->description();
    if (description.groups.empty())
        return (*content)->next().map([](const ContentSample* /*none*/) { return 0; });
    state::TopicSummary topic{description.topic, description.payload_bytes};
    for (const GroupMeta& group : description.groups) {
        topic.is_ros = topic.is_ros && exchange::is_ros_topic(group.key.topic, group.key.type);
        topic.is_keyed = topic.is_keyed || group.key.keyed;
    }
    auto topics = topics_to_export({topic}, arguments);
    if (!topics) return tl::unexpected(topics.error());
    return Export(*found->source, target, std::move(*topics), arguments).run();
}

// The second attempt after `failure`, which is the result unless other topics can be read.
Outcome export_readable(const Arguments& arguments,
                        state::StateSource& source,
                        const std::vector<ExportedTopic>& topics,
                        const Error& failure) {
    SalvagedState salvaged(source, [&arguments] { return open_domain_files(arguments); });
    std::vector<ExportedTopic> readable;
    std::ranges::copy_if(topics, std::back_inserter(readable), [&](const ExportedTopic& topic) {
        return salvaged.probe(topic.topic);
    });
    if (salvaged.remarks().empty() || readable.empty()) return tl::unexpected(failure);
    for (const std::string& remark : salvaged.remarks())
        print_error(remark);
    auto target = ExportTarget::create(arguments);
    if (!target) return tl::unexpected(target.error());
    return Export(salvaged, *target, std::move(readable), arguments).run();
}

}  // namespace

Outcome run_export(const Arguments& arguments) {
    const bool has_file = !arguments.words.empty() && !arguments.words.front().empty();
    const std::array targets{has_file, !arguments.bag.empty(), !arguments.map.empty()};
    if (std::ranges::count(targets, true) != 1)
        return fail(Errc::invalid_argument, "export needs either FILE, --bag DIR or --map NAME");
    if (!arguments.map.empty()) {
        const auto found = find_named_topic(arguments);
        if (!found) return tl::unexpected(found.error());
        return export_map({*found->source, found->history.topic, arguments.kept_version},
                          arguments);
    }
    auto target = ExportTarget::create(arguments);
    if (!target) return tl::unexpected(target.error());
    if (arguments.kept_version != 0) return export_version(arguments, *target);
    const auto source = open_domain(arguments);
    const auto kept = source ? (*source)->topics() : tl::unexpected(source.error());
    auto topics = kept ? topics_to_export(*kept, arguments) : tl::unexpected(kept.error());
    if (!topics) return tl::unexpected(topics.error());
    Outcome outcome = Export(**source, *target, *topics, arguments).run();
    if (outcome || (outcome.error().code != Errc::corrupt && outcome.error().code != Errc::io))
        return outcome;
    target = tl::unexpected(outcome.error());  // removes the unfinished file
    return export_readable(arguments, **source, *topics, outcome.error());
}

}  // namespace durability::ctl
