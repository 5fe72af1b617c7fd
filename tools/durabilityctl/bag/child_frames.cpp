#include "durabilityctl/bag/child_frames.hpp"

#include "types/value_plan.hpp"

namespace durability::ctl {
namespace {

// The layout of TFMessage, without its nesting.
Result<std::string> transform_definition(const std::string& type) {
    if (type == "tf/msg/Message") return "Transform[] transforms";
    return "int32 sec\nuint32 nanosec\nstring frame_id\nstring child_frame_id\nfloat64[7] pose";
}

class FrameCollector final : public types::ValueSink {
  public:
    void begin_members() override {}
    void member(std::string_view name) override { is_child_ = name == "child_frame_id"; }
    void end_members() override {}
    void begin_elements() override {}
    void end_elements() override {}
    void scalar(const types::Scalar& value) override {
        const auto* const frame = std::get_if<std::string_view>(&value);
        // tf2 ignores a leading slash.
        if (is_child_ && frame != nullptr)
            frames.emplace(frame->substr(frame->starts_with('/') ? 1 : 0));
    }

    std::set<std::string> frames;

  private:
    bool is_child_{false};
};

}  // namespace

std::set<std::string> child_frames(ByteView payload) {
    static const auto plan =
        types::ValuePlan::from_messages("tf/msg/Message", transform_definition);
    FrameCollector collector;
    if (!plan || !plan->read(payload, 0, collector)) return {};
    return std::move(collector.frames);
}

}  // namespace durability::ctl
