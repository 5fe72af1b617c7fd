// JSON as the page gets it. Private to this folder.
#pragma once

#include "base/time.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <string>

namespace durability::ctl {

using PageJson = nlohmann::ordered_json;

// What is no UTF-8 after all does not keep the rest from being shown.
inline std::string text_of(const PageJson& json) {
    return json.dump(-1, ' ', false, PageJson::error_handler_t::replace);
}

inline PageJson time_json(std::optional<WallTime> time) {
    if (!time) return nullptr;
    return std::chrono::duration_cast<std::chrono::milliseconds>(time->time_since_epoch()).count();
}

}  // namespace durability::ctl
