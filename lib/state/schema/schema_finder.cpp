#include "state/schema/schema_finder.hpp"

#include "state/schema/idl_schema.hpp"
#include "state/schema/message_files.hpp"
#include "state/schema/ros_schema.hpp"

#include "exchange/ros_channel.hpp"
#include "model/ros_names.hpp"

namespace durability::state {

exchange::Schema find_schema(const GroupMeta& group,
                             const std::vector<std::string>& packages,
                             std::map<std::string, std::string>& missing) {
    exchange::Schema schema = exchange::empty_schema(group.key);
    if (!group.definition.text.empty())
        return {schema.name, group.definition.encoding, group.definition.text};
    const auto described = described_types(group);
    std::string reason = "no writer described the type with the names of its members";
    std::optional<std::string> text;
    if (ros_type_of_dds(group.key.type)) {
        auto installed = ros_schema(
            schema.name, [&](const std::string& type) { return find_definition(packages, type); });
        if (installed) return {schema.name, schema.encoding, std::move(*installed)};
        reason = installed.error().text();
        if (described) text = ros_schema(*described);
        if (text) return {schema.name, schema.encoding, std::move(*text)};
    } else if (described) {
        text = idl_schema(*described);
        if (text) return {described->root().name, "omgidl", std::move(*text)};
        reason = "its description cannot be written as IDL";
    }
    missing.emplace(schema.name, std::move(reason));
    return schema;
}

}  // namespace durability::state
