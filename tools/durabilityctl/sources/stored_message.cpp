#include "durabilityctl/sources/stored_message.hpp"

#include "durabilityctl/sources/message_files.hpp"
#include "types/topic_keys.hpp"

#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

namespace durability::ctl {
namespace {

bool is_expired(const GroupMeta& meta, const store::ReadSample& sample, WallTime now) {
    const QosDuration lifespan = meta.qos.lifespan;
    const Timestamp written = sample.meta.source_timestamp;
    return !lifespan.infinite() && written.valid() &&
           to_wall_time(written) + to_duration(lifespan) <= now;
}

}  // namespace

std::size_t for_each_message(const StoredGroup& group,
                             WallTime now,
                             std::size_t newest,
                             const std::function<bool(const store::ReadSample&)>& each) {
    const std::vector<Arrival> living = group.store.living_values(group.status);
    const std::size_t left_out = living.size() - std::min(living.size(), newest);
    const std::span wanted = std::span(living).subspan(left_out);
    group.store.for_each_sample(group.status.handle, [&](const store::ReadSample& sample) {
        const bool is_wanted = std::ranges::binary_search(wanted, sample.arrival);
        return !is_wanted || is_expired(group.status.meta, sample, now) || each(sample);
    });
    return left_out;
}

MessageReader::MessageReader(const GroupMeta& meta) {
    const auto described = types::described_type(meta);
    const auto add_described = [&] {
        add(types::ValuePlan::from_type(types::library_of(meta), *described, meta.key.type),
            "the description of its type");
    };
    const bool has_names = described && described->kind == types::TypeIdKind::complete;
    if (has_names) add_described();
    if (const auto type = ros_type_of_dds(meta.key.type)) {
        const auto folders = package_folders();
        const auto find = [&](const std::string& name) { return find_definition(folders, name); };
        add(types::ValuePlan::from_messages(*type, find), "the definition installed here");
    }
    if (described && !has_names) add_described();
    if (!described) {
        const std::string rest = problem_.empty() ? "" : ", and " + problem_;
        problem_ = "no writer describes its type" + rest;
    }
}

void MessageReader::add(Result<types::ValuePlan> plan, std::string_view by) {
    if (plan) plans_.push_back({std::move(*plan), by});
    if (!plan && problem_.empty()) problem_ = plan.error().text();
}

std::string MessageReader::read(ByteView payload,
                                std::size_t longest,
                                types::ValueSink& sink) const {
    std::string problem = problem_;
    for (const auto& [plan, by] : plans_) {
        const Status told = plan.read(payload, longest, sink);
        if (told) return {};
        problem = fmt::format("by {} {}", by, told.error().text());
    }
    return problem;
}

}  // namespace durability::ctl
