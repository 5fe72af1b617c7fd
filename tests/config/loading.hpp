// Loads configuration text that a test expects to be accepted, or refused.
#pragma once

#include "config/loader.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace durability::test {

inline config::Loaded accepted(const std::string& text) {
    auto loaded = config::load_text("d.yaml", text);
    if (!loaded) FAIL(to_text(loaded.error()));
    return *std::move(loaded);
}

inline std::string warnings_of(const std::string& text) {
    return to_text(accepted(text).warnings);
}

inline std::string refusal_of(const std::string& text) {
    const auto loaded = config::load_text("d.yaml", text);
    REQUIRE_FALSE(loaded.has_value());
    return to_text(loaded.error());
}

}  // namespace durability::test
