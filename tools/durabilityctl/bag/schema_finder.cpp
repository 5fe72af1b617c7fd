#include "durabilityctl/bag/schema_finder.hpp"

#include "durabilityctl/bag/idl_schema.hpp"
#include "durabilityctl/bag/ros_schema.hpp"
#include "durabilityctl/sources/message_files.hpp"

#include "exchange/ros_channel.hpp"
#include "model/ros_names.hpp"

namespace durability::ctl {

exchange::Schema find_schema(const GroupMeta& group, std::map<std::string, std::string>& missing) {
    exchange::Schema schema = exchange::empty_schema(group.key);
    const auto described = described_types(group);
    std::string reason = "no writer described the type with the names of its members";
    std::optional<std::string> text;
    if (ros_type_of_dds(group.key.type)) {
        const std::vector<std::string> folders = package_folders();
        auto installed = ros_schema(
            schema.name, [&](const std::string& type) { return find_definition(folders, type); });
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

}  // namespace durability::ctl
