#include "fleet/protocol/document.hpp"

namespace durability::fleet {

// The visitor's JSON type keeps members in their order of insertion, and the fleet's sorts them.
std::string write_document(const Visitor::Visit& visit) {
    return to_text(Json(Visitor::write(visit)));
}

bool read_document(const Json& json, const Visitor::Visit& visit) {
    return Visitor::read(control::Json(json), [&](const Visitor& v) { visit(v.lenient()); })
        .has_value();
}

void strings_only(const Visitor& v, std::vector<std::string>& strings) {
    if (!v.is_reading()) return v.list(strings);
    for (std::size_t i = 0, size = v.array(0); i < size; ++i) {
        if (v.element(i).json().is_string()) v.element(i).scalar(strings.emplace_back());
    }
}

}  // namespace durability::fleet
