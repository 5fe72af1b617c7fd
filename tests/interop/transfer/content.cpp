#include "content.hpp"

#include "base/byte_writer.hpp"

#include <stdexcept>

namespace durability::interop::transfer {
namespace {

template <class T>
T value_or_throw(Result<T> result) {
    if (!result) throw std::runtime_error(result.error().text());
    return *std::move(result);
}

}  // namespace

Content latched(const std::string& topic, const Words& values) {
    GroupMeta group;
    group.key.topic = "rt" + topic;
    group.key.type = "std_msgs::msg::dds_::String_";
    group.qos.durability = group.key.durability;
    group.qos.reliability = ReliabilityKind::reliable;
    Content content{{group.key.topic, {group}, {ContentWriter{}}}};
    for (const std::string& value : values) {
        Buffer payload{0, 1, 0, 0};
        ByteWriter out(payload);
        out.u32(static_cast<std::uint32_t>(value.size() + 1));
        payload.insert(payload.end(), value.begin(), value.end());
        out.u8(0);
        out.align(4);
        content.payloads.push_back(std::move(payload));
        content.samples.emplace_back().meta.source_timestamp = {1'700'000'000, 0};
    }
    return content;
}

control::DaemonAddress address_of(const World& world) {
    return {(world.directory() / "run" / "control.sock").string()};
}

Content get(const World& world, const std::string& topic) {
    const auto source = value_or_throw(control::get(address_of(world), "rt" + topic));
    Content content{source->description()};
    while (const ContentSample* const sample = value_or_throw(source->next())) {
        content.payloads.emplace_back(sample->payload.begin(), sample->payload.end());
        content.samples.push_back(*sample);
        content.samples.back().payload = {};
    }
    return content;
}

Result<PutOutcome> put(const World& world, const Content& content, PutOptions options) {
    options.origin = "import test.mcap";
    const auto upload = control::Put::begin(address_of(world), content.description, options);
    if (!upload) return tl::unexpected(upload.error());
    for (std::size_t i = 0; i < content.samples.size(); ++i) {
        ContentSample sample = content.samples[i];
        sample.payload = content.payloads[i];
        if (auto added = (*upload)->add(sample); !added) return tl::unexpected(added.error());
    }
    return (*upload)->commit();
}

PutOutcome put_as(PutOutcome::Kind kind, const World& world, const Content& content) {
    PutOutcome outcome = value_or_throw(put(world, content));
    if (outcome.kind != kind)
        throw std::runtime_error("the outcome of the put is " + std::string(name(outcome.kind)));
    return outcome;
}

}  // namespace durability::interop::transfer
