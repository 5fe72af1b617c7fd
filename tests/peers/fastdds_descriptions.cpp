#include "fastdds_descriptions.hpp"

#include "options.hpp"
#include "output.hpp"
#include <fastdds/dds/domain/DomainParticipantFactory.hpp>
#include <fastdds/dds/xtypes/dynamic_types/DynamicType.hpp>
#include <fastdds/dds/xtypes/dynamic_types/DynamicTypeBuilder.hpp>
#include <fastdds/dds/xtypes/dynamic_types/DynamicTypeBuilderFactory.hpp>
#include <fastdds/dds/xtypes/dynamic_types/MemberDescriptor.hpp>
#include <fastdds/dds/xtypes/dynamic_types/TypeDescriptor.hpp>
#include <fastdds/dds/xtypes/type_representation/ITypeObjectRegistry.hpp>

#include <cstdint>
#include <map>
#include <vector>

namespace peer {
namespace {

namespace dds = eprosima::fastdds::dds;
using Type = dds::DynamicType::_ref_type;

constexpr auto unlimited = static_cast<std::uint32_t>(dds::LENGTH_UNLIMITED);

dds::DynamicTypeBuilderFactory& factory() {
    return *dds::DynamicTypeBuilderFactory::get_instance();
}

struct Member {
    std::string name;
    Type type;
    bool is_key{false};
};

Member key(std::string name, Type type) {
    return {std::move(name), std::move(type), true};
}

Type primitive(dds::TypeKind kind) {
    return factory().get_primitive_type(kind);
}

Type string(std::uint32_t bound = unlimited) {
    return factory().create_string_type(bound)->build();
}

Type sequence(const Type& element) {
    return factory().create_sequence_type(element, unlimited)->build();
}

// All members are added in order; the names and their order are those of the IDL files.
Type composed(dds::TypeKind kind, const std::string& name, const std::vector<Member>& members) {
    auto type = dds::traits<dds::TypeDescriptor>::make_shared();
    type->kind(kind);
    type->name(name);
    type->extensibility_kind(dds::ExtensibilityKind::FINAL);
    const auto builder = factory().create_type(type);
    for (const Member& from : members) {
        auto member = dds::traits<dds::MemberDescriptor>::make_shared();
        member->name(from.name);
        member->type(from.type);
        member->is_key(from.is_key);
        if (builder->add_member(member) != dds::RETCODE_OK)
            fail(exit_middleware, "describe " + name + "." + from.name + ": refused");
    }
    return builder->build();
}

std::map<std::string, std::vector<Member>> all_members() {
    const Type octet = primitive(dds::TK_BYTE);
    const Type int16 = primitive(dds::TK_INT16);
    const Type int32 = primitive(dds::TK_INT32);
    const Type int64 = primitive(dds::TK_INT64);
    const Type uint32 = primitive(dds::TK_UINT32);
    const Type uint64 = primitive(dds::TK_UINT64);
    const Type float64 = primitive(dds::TK_FLOAT64);
    const Type text = string();
    const Type color =
        composed(dds::TK_ENUM, "peers::Color", {{"RED", int32}, {"GREEN", int32}, {"BLUE", int32}});
    const Type header =
        composed(dds::TK_STRUCTURE, "peers::Header", {{"frame", text}, {"stamp", uint32}});
    const Type place =
        composed(dds::TK_STRUCTURE,
                 "peers::Place",
                 {{"floor", int16}, key("room", int32), {"comment", text}, key("wing", octet)});
    const Type location =
        composed(dds::TK_STRUCTURE,
                 "peers::Location",
                 {{"blob", sequence(octet)}, key("place", place), {"height", float64}});
    return {
        {"peers::Unkeyed", {{"id", uint32}, {"seq", uint32}, {"payload", sequence(octet)}}},
        {"peers::Keyed", {key("id", uint32), {"seq", uint32}, {"payload", sequence(octet)}}},
        {"peers::IntKey", {key("id", int32), {"seq", uint32}, {"text", text}}},
        {"peers::LongKey",
         {key("a", octet),
          key("b", int64),
          key("c", factory().create_array_type(uint64, {2})->build()),
          {"seq", uint32},
          {"text", text}}},
        {"peers::PairKey", {key("a", octet), key("b", int64), {"seq", uint32}}},
        {"peers::StringKey", {key("name", text), {"seq", uint32}, {"value", float64}}},
        {"peers::BoundedKey", {key("name", string(8)), {"seq", uint32}}},
        {"peers::MiddleKey",
         {{"text", text},
          {"numbers", sequence(int32)},
          {"colors", sequence(color)},
          key("id", int32),
          {"seq", uint32},
          {"blob", sequence(octet)}}},
        {"peers::NestedKey", {{"header", header}, key("location", location), {"seq", uint32}}},
        {"peers::EnumKey",
         {key("color", color),
          key("flag", primitive(dds::TK_BOOLEAN)),
          key("n", int16),
          {"seq", uint32},
          {"text", text}}},
    };
}

// The messages of ros_node_fastdds, as rmw_fastrtps describes them from ROS 2 Kilted on.
std::map<std::string, std::vector<Member>> ros_members() {
    const Type uint8 = primitive(dds::TK_UINT8);
    const Type float64 = primitive(dds::TK_FLOAT64);
    const Type text = string();
    const auto message = [](const std::string& name, const std::vector<Member>& members) {
        return composed(dds::TK_STRUCTURE, name, members);
    };
    const Type time =
        message("builtin_interfaces::msg::dds_::Time_",
                {{"sec", primitive(dds::TK_INT32)}, {"nanosec", primitive(dds::TK_UINT32)}});
    const Type header =
        message("std_msgs::msg::dds_::Header_", {{"stamp", time}, {"frame_id", text}});
    const Type vector = message("geometry_msgs::msg::dds_::Vector3_",
                                {{"x", float64}, {"y", float64}, {"z", float64}});
    const Type quaternion =
        message("geometry_msgs::msg::dds_::Quaternion_",
                {{"x", float64}, {"y", float64}, {"z", float64}, {"w", float64}});
    const Type transform = message("geometry_msgs::msg::dds_::Transform_",
                                   {{"translation", vector}, {"rotation", quaternion}});
    const Type stamped =
        message("geometry_msgs::msg::dds_::TransformStamped_",
                {{"header", header}, {"child_frame_id", text}, {"transform", transform}});
    const Type pair =
        message("diagnostic_msgs::msg::dds_::KeyValue_", {{"key", text}, {"value", text}});
    const Type status = message("diagnostic_msgs::msg::dds_::DiagnosticStatus_",
                                {{"level", uint8},
                                 {"name", text},
                                 {"message", text},
                                 {"hardware_id", text},
                                 {"values", sequence(pair)}});
    const Type gid = message("rmw_dds_common::msg::dds_::Gid_",
                             {{"data", factory().create_array_type(uint8, {16})->build()}});
    const Type node = message("rmw_dds_common::msg::dds_::NodeEntitiesInfo_",
                              {{"node_namespace", string(256)},
                               {"node_name", string(256)},
                               {"reader_gid_seq", sequence(gid)},
                               {"writer_gid_seq", sequence(gid)}});
    return {
        {"std_msgs::msg::dds_::String_", {{"data", text}}},
        {"tf2_msgs::msg::dds_::TFMessage_", {{"transforms", sequence(stamped)}}},
        {"diagnostic_msgs::msg::dds_::DiagnosticArray_",
         {{"header", header}, {"status", sequence(status)}}},
        {"rmw_dds_common::msg::dds_::ParticipantEntitiesInfo_",
         {{"gid", gid}, {"node_entities_info_seq", sequence(node)}}},
    };
}

}  // namespace

dds::xtypes::TypeIdentifierPair describe(const std::string& name) {
    dds::xtypes::TypeIdentifierPair ids;
    const auto types = name.starts_with("peers::") ? all_members() : ros_members();
    const auto found = types.find(name);
    if (found == types.end()) return ids;
    const Type type = composed(dds::TK_STRUCTURE, name, found->second);
    auto& registry = dds::DomainParticipantFactory::get_instance()->type_object_registry();
    if (registry.register_typeobject_w_dynamic_type(type, ids) != dds::RETCODE_OK)
        fail(exit_middleware, "describe " + name + ": refused");
    return ids;
}

}  // namespace peer
