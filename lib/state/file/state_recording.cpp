#include "state/file/state_recording.hpp"

#include "exchange/ros_channel.hpp"
#include "exchange/state_file.hpp"

#include <algorithm>

namespace durability::state {
namespace {

// The file's schemas may come from the exporting machine's ROS 2 packages, which the stored groups
// did not have.
class DefinedContent final : public ContentSource {
  public:
    DefinedContent(std::unique_ptr<ContentSource> content, const exchange::StateFile& file)
        : content_(std::move(content)), description_(content_->description()) {
        for (GroupMeta& group : description_.groups) {
            if (!group.definition.text.empty() || !group.type_objects.empty()) continue;
            const std::string name = exchange::empty_schema(group.key).name;
            for (const auto& [id, schema] : file.schemas()) {
                if (schema.name == name && !schema.data.empty())
                    group.definition = {schema.encoding, schema.data};
            }
        }
    }

    [[nodiscard]] const TopicDescription& description() const override { return description_; }
    Result<const ContentSample*> next() override { return content_->next(); }

  private:
    std::unique_ptr<ContentSource> content_;
    TopicDescription description_;
};

class StateRecording final : public Recording {
  public:
    StateRecording(std::shared_ptr<exchange::Source> source,
                   std::unique_ptr<exchange::StateFile> file)
        : source_(std::move(source)), file_(std::move(file)) {}

    Result<std::vector<TopicSummary>> topics() override {
        std::vector<TopicSummary> topics;
        for (const TopicDescription& topic : file_->topics()) {
            TopicSummary& summary =
                topics.emplace_back(TopicSummary{topic.topic, topic.payload_bytes});
            if (topic.revision.samples == 0) summary.reservation = "it is empty";
            for (const GroupMeta& group : topic.groups) {
                summary.is_ros =
                    summary.is_ros && exchange::is_ros_topic(topic.topic, group.key.type);
                summary.is_keyed = summary.is_keyed || group.key.keyed;
                summary.types.push_back(group.key.type);
            }
        }
        return topics;
    }
    [[nodiscard]] WallTime moment() const override { return file_->moment(); }
    [[nodiscard]] bool is_content_checked() const override { return file_->is_content_checked(); }

  private:
    Result<std::unique_ptr<ContentSource>> find(const std::string& topic) override {
        const std::vector<TopicDescription>& all = file_->topics();
        const auto found = std::ranges::find(all, topic, &TopicDescription::topic);
        if (found == all.end()) return nullptr;
        return std::make_unique<DefinedContent>(
            file_->content(static_cast<std::size_t>(found - all.begin())), *file_);
    }

    std::shared_ptr<exchange::Source> source_;
    std::unique_ptr<exchange::StateFile> file_;
};

}  // namespace

Result<std::unique_ptr<Recording>> open_state_recording(std::shared_ptr<exchange::Source> source,
                                                        const RecordingOptions& options) {
    auto file =
        exchange::StateFile::open_quickly(*source, {.sample_size = options.largest_message});
    if (!file) return tl::unexpected(file.error());
    const WallTime moment = std::max((*file)->moment(), WallTime{});
    if (const auto wanted = options.moment ? options.moment(moment) : std::nullopt) {
        if (auto checked = options.check_not_before(*wanted, moment); !checked)
            return tl::unexpected(checked.error());
    }
    return std::make_unique<StateRecording>(std::move(source), std::move(*file));
}

}  // namespace durability::state
