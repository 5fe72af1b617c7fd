// Options and members of Config that earlier releases had: durabilityd-deprecated(5). No other file
// reads or writes the deprecated members.
#pragma once

#include "config/loader.hpp"
#include "config/schema.hpp"

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace durability::config {

// In these rows, Option::help is the advice that the deprecation warning gives.
[[nodiscard]] std::span<const Option> deprecated_options();
// The row with exactly this path, or nullptr.
[[nodiscard]] const Option* find_deprecated(std::string_view path);
[[nodiscard]] bool is_deprecated_section(std::string_view path);

// Copies deprecated values to the options that replace them, unless those are set too. Idempotent.
void translate_deprecated(Loaded& loaded);
[[nodiscard]] Config translated(Config config);

// Deprecated settings that have no replacement and still take effect.
struct LegacySettings {
    std::string control_socket;  // absolute, or relative to store.runtime_directory
    std::chrono::nanoseconds cleanup_interval;
    std::chrono::nanoseconds metrics_interval;
};
[[nodiscard]] LegacySettings legacy_settings(const Config& config);

struct LegacyLimits {
    std::uint64_t partition_length;
    std::uint64_t string_length;
    std::uint32_t fragments_per_sample;
    std::uint64_t assemblies;
    std::uint64_t reorder_samples_per_writer;
    std::uint32_t repair_retries;
};
[[nodiscard]] LegacyLimits legacy_limits(const Limits& limits);

}  // namespace durability::config
