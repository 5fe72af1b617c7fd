#include "state/message_reader.hpp"

#include "state/schema/grid_definition.hpp"
#include "state/schema/message_files.hpp"
#include "state/schema/ros_schema.hpp"
#include "types/topic_keys.hpp"

#include "model/ros_names.hpp"
#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <utility>

namespace durability::state {

MessageReader::MessageReader(const GroupMeta& meta, const std::vector<std::string>& packages) {
    const auto described = types::described_type(meta);
    const auto add_described = [&] {
        add(types::ValuePlan::from_type(types::library_of(meta), *described, meta.key.type),
            "the description of its type");
    };
    const bool has_names = described && described->kind == types::TypeIdKind::complete;
    if (has_names) add_described();
    if (const auto type = ros_type_of_dds(meta.key.type)) {
        if (meta.definition.encoding == ros_message_encoding) {
            add(types::ValuePlan::from_messages(*type, definitions_in(*type, meta.definition.text)),
                "the imported definition");
        }
        const auto find = [&](const std::string& name) { return find_definition(packages, name); };
        add(types::ValuePlan::from_messages(*type, find), "the definition installed here");
        if (plans_.empty() && meta.key.type == wire::occupancy_grid_type) {
            add(types::ValuePlan::from_messages(*type,
                                                definitions_in(*type, grid_definition().text)),
                "the built-in definition");
        }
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

}  // namespace durability::state
