// durabilityctl export FILE.mcap | --bag DIR
#include "durabilityctl/bag/export_target.hpp"
#include "durabilityctl/bag/schema_finder.hpp"
#include "durabilityctl/bag/topic_choice.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/state_source.hpp"
#include "durabilityctl/sources/store_at_rest.hpp"
#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/views/transfer_progress.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"
#include "exchange/ros_channel.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace durability::ctl {
namespace {

// A topic over all its groups.
struct ExportedTopic {
    std::string name;
    std::uint64_t bytes{0};
    bool is_ros{true};
    bool is_keyed{false};
    bool is_damaged{false};
    bool is_named{false};
};

Result<std::vector<ExportedTopic>> topics_to_export(const DomainStatus& domain,
                                                    const Arguments& arguments) {
    std::map<std::string, ExportedTopic> kept;
    for (const TopicStatus& group : domain.topics) {
        if (group.retained_samples == 0 && group.damaged_files == 0) continue;
        ExportedTopic& topic =
            kept.try_emplace(group.topic, ExportedTopic{group.topic}).first->second;
        topic.bytes += group.retained_bytes;
        topic.is_ros = topic.is_ros && exchange::is_ros_topic(group.topic, group.type);
        topic.is_keyed = topic.is_keyed || group.keyed;
        topic.is_damaged = topic.is_damaged || group.damaged_files > 0;
    }
    std::vector<std::string> names(kept.size());
    std::ranges::transform(kept, names.begin(), [](const auto& entry) { return entry.first; });
    const auto chosen = choose_topics(arguments.topics, names, "the store");
    if (!chosen) return tl::unexpected(chosen.error());
    std::vector<ExportedTopic> topics;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if ((*chosen)[i] == Chosen::no) continue;
        ExportedTopic& topic = kept.at(names[i]);
        topic.is_named = (*chosen)[i] == Chosen::by_name;
        if (topic.is_ros || arguments.bag.empty()) {
            topics.push_back(std::move(topic));
            continue;
        }
        const std::string text = fmt::format(
            "{} is left out: a bag holds ROS 2 topics only; 'export FILE.mcap' takes every topic",
            people_name(topic.name));
        if (topic.is_named) return fail(Errc::unsupported, text);
        print_error(text);
    }
    return topics;
}

exchange::MissingKeyFinder key_finder_of(const TopicDescription& topic) {
    std::map<Guid, store::KeyFinder> by_writer;
    std::vector<store::KeyFinder> by_group(topic.groups.size());
    std::ranges::transform(topic.groups, by_group.begin(), keys_by_type());
    for (const ContentWriter& writer : topic.writers)
        by_writer.emplace(writer.guid, by_group[writer.group]);
    return [by_writer = std::move(by_writer)](const ContentSample& sample) {
        const auto found = by_writer.find(sample.meta.id.writer);
        const bool is_described = found != by_writer.end() && found->second;
        return is_described ? found->second(sample.meta, sample.payload) : std::nullopt;
    };
}

class Export {
  public:
    Export(StateSource& source,
           ExportTarget& target,
           std::vector<ExportedTopic> topics,
           bool shows_progress)
        : source_(source),
          target_(target),
          topics_(std::move(topics)),
          is_ros_only_(std::ranges::all_of(topics_, &ExportedTopic::is_ros)),
          writer_(
              target.file(),
              {moment_,
               is_ros_only_,
               [this](const GroupMeta& group) { return find_schema(group, missing_schemas_); }}),
          progress_{{"export", shows_progress}} {}

    Outcome run() {
        for (const ExportedTopic& topic : topics_)
            progress_.total += topic.bytes;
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
        const auto content = source_.content(topic.name);
        if (!content) return tl::unexpected(content.error());
        return exchange::find_disposed(**content, key_finder_of((*content)->description()));
    }

    Status add(const ExportedTopic& topic) {
        const auto disposed = disposed_in(topic);
        if (!disposed) return tl::unexpected(disposed.error());
        const auto content = source_.content(topic.name);
        if (!content) return tl::unexpected(content.error());
        const TopicDescription& description = (*content)->description();
        if (description.revision.samples == 0) return {};
        const std::string name = people_name(topic.name);
        if (description.is_protected()) {
            if (!topic.is_named) {
                progress_.line.clear();
                print_error(fmt::format("{} is left out: it was recorded under DDS Security{}",
                                        name,
                                        how_to_name(topic.name)));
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
        bool is_damaged = source_.is_damaged();
        for (const ExportedTopic& topic : topics_) {
            if (!topic.is_damaged) continue;
            is_damaged = true;
            print_error(fmt::format("{} has damaged files, and may be incomplete; see {}",
                                    people_name(topic.name),
                                    "'sudo durabilityctl repair'"));
        }
        print_text(fmt::format("Exported {} of {} to {} ({}).\n",
                               counted(sample_count_, "sample"),
                               counted(topic_count_, "topic"),
                               target_.path(),
                               rounded_size(target_.file().size())));
        return is_damaged ? exit_status(Errc::corrupt) : 0;
    }

    StateSource& source_;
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

}  // namespace

Outcome run_export(const Arguments& arguments) {
    if (arguments.bag.empty() == (arguments.words.empty() || arguments.words.front().empty()))
        return fail(Errc::invalid_argument, "export needs either FILE or --bag DIR");
    auto target = ExportTarget::create(arguments);
    if (!target) return tl::unexpected(target.error());
    const auto source = StateSource::open(arguments);
    if (!source) return tl::unexpected(source.error());
    auto topics = topics_to_export((*source)->status(), arguments);
    if (!topics) return tl::unexpected(topics.error());
    return Export(**source, *target, std::move(*topics), arguments.progress).run();
}

}  // namespace durability::ctl
