#include "types/value_plan.hpp"

#include "types/encoding.hpp"
#include "types/shape_builder.hpp"
#include "types/value_walker.hpp"

#include "model/ros_names.hpp"

#include <fmt/format.h>

namespace durability::types {

namespace {

// A value may lie in as many structures, one in the other, as a shape is deep.
constexpr std::size_t steps_per_octet = 64;
// What may stand behind a value: the payload is filled up to a multiple of four.
constexpr std::size_t most_padding = 3;

class Nobody final : public ValueSink {
  public:
    void begin_members() override {}
    void member(std::string_view) override {}
    void end_members() override {}
    void begin_elements() override {}
    void end_elements() override {}
    void scalar(const Scalar&) override {}
    bool skips_numbers(std::size_t) override { return true; }
};

void set_ros_text(Shape& shape) {
    for (ShapeNode& node : shape.nodes)
        node.is_ros_text = node.kind == NodeKind::wide_string;
}

Status walk(const Shape& shape, const Encoding& encoding, std::size_t longest, ValueSink& sink) {
    CdrCursor cursor(encoding.body, encoding.order, encoding.version, steps_per_octet);
    if (auto walked = ValueWalker(shape, cursor, sink, longest).walk(); !walked) return walked;
    const bool may_go_on = shape[shape.root].extensibility != Extensibility::closed;
    if (may_go_on || cursor.remaining() <= most_padding) return {};
    return fail(
        Errc::corrupt,
        fmt::format("it is longer than a value of its type by {} octets", cursor.remaining()));
}

}  // namespace

Result<ValuePlan> ValuePlan::from_type(const TypeLibrary& library,
                                       const TypeId& type,
                                       const std::string& type_name) {
    auto shape = shape_of_value(described_in(library), type);
    if (!shape) return tl::unexpected(shape.error());
    if (ros_type_of_dds(type_name)) set_ros_text(*shape);
    return ValuePlan(std::move(*shape));
}

Result<ValuePlan> ValuePlan::from_messages(const std::string& type, const FindDefinition& find) {
    const auto messages = read_definitions(type, find);
    if (!messages) return tl::unexpected(messages.error());
    const auto describe = [&](const TypeId& id) -> Result<TypeDescription> {
        const auto found = messages->find(id);
        if (found == messages->end()) return fail(Errc::not_found, "a definition is missing");
        return found->second;
    };
    auto shape = shape_of_value(describe, id_of_definition(type));
    if (!shape) return tl::unexpected(shape.error());
    set_ros_text(*shape);
    return ValuePlan(std::move(*shape));
}

Status ValuePlan::read(ByteView payload, std::size_t longest, ValueSink& sink) const {
    const auto encoding = decode_encoding(payload);
    if (!encoding) return fail(Errc::corrupt, "it is in no representation that is known");
    if (!is_encoding_of(shape_, *encoding))
        return fail(Errc::corrupt, "it is encoded as a type of another extensibility is");
    Nobody nobody;
    if (auto checked = walk(shape_, *encoding, longest, nobody); !checked) return checked;
    return walk(shape_, *encoding, longest, sink);
}

}  // namespace durability::types
