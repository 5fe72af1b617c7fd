#include "durabilityctl/formats/yaml_value.hpp"

#include "durabilityctl/formats/yaml_text.hpp"

#include <fmt/format.h>

namespace durability::ctl {
namespace {

std::string yaml_of(std::monostate, std::size_t) {
    return "null";
}
std::string yaml_of(double value, std::size_t) {
    return yaml_number(value);
}
std::string yaml_of(std::string_view value, std::size_t indent) {
    return yaml_text(value, indent);
}
template <class T>
std::string yaml_of(const T& value, std::size_t) {
    return fmt::format("{}", value);
}

}  // namespace

std::string yaml_scalar(const types::Scalar& value, std::size_t indent) {
    return std::visit([indent](const auto& one) { return yaml_of(one, indent); }, value);
}

// The first entry behind a dash stands in its line.
void YamlValue::begin_entry() {
    Level& level = levels_.back();
    level.is_empty = false;
    if (place_ == Place::dash) return;
    if (place_ == Place::name) write_("\n");
    write_(std::string(level.indent, ' '));
}

void YamlValue::begin_value() {
    if (levels_.empty() || !levels_.back().is_list) return;
    begin_entry();
    write_("- ");
    place_ = Place::dash;
}

// A list stands as far left as the name of its member.
void YamlValue::begin(bool is_list) {
    begin_value();
    std::size_t indent = 0;
    if (!levels_.empty()) {
        const bool is_in_line = is_list && place_ == Place::name;
        indent = levels_.back().indent + (is_in_line ? 0 : 2);
    }
    levels_.push_back({is_list, indent, true});
}

void YamlValue::end(std::string_view if_empty) {
    const bool is_empty = levels_.back().is_empty;
    levels_.pop_back();
    if (!is_empty) return;
    if (place_ == Place::name) write_(" ");
    write_(if_empty);
    write_("\n");
    place_ = Place::line_start;
}

void YamlValue::member(std::string_view name) {
    begin_entry();
    write_(yaml_name(name));
    write_(":");
    place_ = Place::name;
}

void YamlValue::scalar(const types::Scalar& value) {
    put(yaml_scalar(value, indent()));
}

void YamlValue::put(std::string_view yaml) {
    begin_value();
    if (place_ == Place::name) write_(" ");
    write_(yaml);
    write_("\n");
    place_ = Place::line_start;
}

}  // namespace durability::ctl
