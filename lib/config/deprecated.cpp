#include "config/deprecated.hpp"

#include "model/ros_names.hpp"

#include <algorithm>
#include <array>
#include <utility>

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace durability::config {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t nanos(std::chrono::nanoseconds time) {
    return static_cast<std::uint64_t>(time.count());
}
constexpr std::uint64_t largest_buffers = 64ULL << 30U;
constexpr std::string_view still_applies = "it still applies: see durabilityd-deprecated(5)";
constexpr std::string_view use_buffers = "write limits.buffers";

// clang-format off
const std::array deprecated_rows{
    Option{"topics[].ros_topic", Type::topic_pattern, {}, {},
           "write topic, whose defaults differ: --check-config prints the equivalent rule",
           [](Target t) -> Slot { return &t.rule->ros_topic; }, Reload::live},
    Option{"topics[].ros_type", Type::type_pattern, {}, {},
           "write type",
           [](Target t) -> Slot { return &t.rule->ros_type; }, Reload::live},
    Option{"store.sync_interval", Type::duration, {nanos(1ms), nanos(1h)}, {},
           "write the interval as the value of store.sync",
           [](Target t) -> Slot { return &t.config->store.sync_interval; }},
    Option{"cleanup.interval", Type::duration, {nanos(1s), nanos(24h)}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->cleanup.interval; }, Reload::live},
    Option{"control.socket", Type::socket_path, {}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->control.socket; }},
    Option{"metrics.interval", Type::duration, {nanos(1s), nanos(1h)}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->metrics.interval; }},
    Option{"limits.frontiers", Type::number, {1, 10'000'000}, {},
           "write limits.lost_processes",
           [](Target t) -> Slot { return &t.config->limits.frontiers; }, Reload::live},
    Option{"limits.assembly_bytes", Type::size, {65'536, largest_buffers}, {},
           use_buffers,
           [](Target t) -> Slot { return &t.config->limits.assembly_bytes; }},
    Option{"limits.reorder_bytes", Type::size, {65'536, largest_buffers}, {},
           use_buffers,
           [](Target t) -> Slot { return &t.config->limits.reorder_bytes; }},
    Option{"limits.coherent_bytes", Type::size, {65'536, largest_buffers}, {},
           use_buffers,
           [](Target t) -> Slot { return &t.config->limits.coherent_bytes; }},
    Option{"limits.coherent_set_bytes", Type::size, {1'024, largest_buffers}, {},
           use_buffers,
           [](Target t) -> Slot { return &t.config->limits.coherent_set_bytes; }},
    Option{"limits.partition_length", Type::number, {1, 65'535}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->limits.partition_length; }},
    Option{"limits.string_length", Type::number, {256, 65'535}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->limits.string_length; }},
    Option{"limits.fragments_per_sample", Type::number, {1, 16'000'000}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->limits.fragments_per_sample; }},
    Option{"limits.assemblies", Type::number, {1, 100'000}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->limits.assemblies; }},
    Option{"limits.reorder_samples_per_writer", Type::number, {1, 1'000'000}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->limits.reorder_samples_per_writer; }},
    Option{"limits.repair_retries", Type::number, {1, 10'000}, {},
           still_applies,
           [](Target t) -> Slot { return &t.config->limits.repair_retries; }},
};
// clang-format on

// The smallest limits.buffers whose shares are as large as the separate limits.
std::uint64_t buffers_for(const Limits& limits) {
    const std::uint64_t needed =
        std::max({2 * limits.sample_size,
                  2 * limits.assembly_bytes,
                  4 * limits.reorder_bytes,
                  4 * limits.coherent_bytes,
                  32 * std::min(limits.coherent_set_bytes, limits.coherent_bytes)});
    const Range range = find_option("limits.buffers")->range;
    return std::clamp(needed, range.min, range.max);
}

// A configuration that bounds the memory for fragments keeps that bound.
std::uint64_t sample_size_for(const Limits& limits) {
    constexpr std::uint64_t least = 64ULL << 20U;  // the default up to 0.9
    const Limits defaults;
    const bool has_own_bound =
        limits.buffers == defaults.buffers && limits.assembly_bytes != defaults.assembly_bytes;
    return std::clamp(
        has_own_bound ? limits.assembly_bytes : limits.buffers / 2, least, defaults.sample_size);
}

// Unless it is changed, the deprecated limit admits the largest sample in fragments of 256 bytes.
std::uint32_t fragments_for(const Limits& limits) {
    const bool is_default = limits.fragments_per_sample == Limits{}.fragments_per_sample;
    return static_cast<std::uint32_t>(
        std::max(limits.fragments_per_sample, is_default ? limits.sample_size / 256 + 1 : 0));
}

void translate_rule(TopicRule& rule, const Contract& defaults) {
    if (rule.ros_type && rule.type == "*") rule.type = dds_type_of_ros(*rule.ros_type);
    if (!rule.ros_topic || rule.topic != "*") return;
    rule.topic = dds_topic_of_ros(*rule.ros_topic);
    // Explicit, because the same rule written with `topic` defaults to scope node.
    if (!rule.contract.scope) rule.contract.scope = defaults.scope;
    // For latched topics, auto meant memory. On disk an old command would survive a reboot.
    if (rule.serve == ServeKind::transient_local && rule.storage == StorageChoice::automatic)
        rule.storage = StorageChoice::memory;
}

}  // namespace

std::span<const Option> deprecated_options() {
    return deprecated_rows;
}

const Option* find_deprecated(std::string_view path) {
    const auto found = std::ranges::find(deprecated_rows, path, &Option::path);
    return found == deprecated_rows.end() ? nullptr : &*found;
}

bool is_deprecated_section(std::string_view path) {
    return std::ranges::any_of(deprecated_rows, [&](const Option& option) {
        return option.path.substr(0, option.path.rfind('.')) == path;
    });
}

void translate_deprecated(Loaded& loaded) {
    Config& config = loaded.config;
    if (config.store.sync == SyncChoice{SyncPolicy::interval, 0s})
        config.store.sync.interval = config.store.sync_interval;
    // A derived limit takes over the origin of one of the limits that it comes from.
    const auto derive = [&](const std::string& path,
                            std::uint64_t Limits::*limit,
                            std::uint64_t value,
                            std::initializer_list<const char*> sources) {
        const Limits defaults;
        const bool is_set =
            loaded.origins.contains(path) || config.limits.*limit != defaults.*limit;
        if (is_set || value == defaults.*limit) return;
        config.limits.*limit = value;
        for (const char* const source : sources) {
            if (const auto found = loaded.origins.find(source); found != loaded.origins.end())
                loaded.origins.emplace(path, found->second);
        }
    };
    derive("limits.lost_processes",
           &Limits::lost_processes,
           config.limits.frontiers,
           {"limits.frontiers"});
    derive("limits.sample_size",
           &Limits::sample_size,
           sample_size_for(config.limits),
           {"limits.buffers", "limits.assembly_bytes"});
    derive("limits.buffers",
           &Limits::buffers,
           buffers_for(config.limits),
           {"limits.assembly_bytes",
            "limits.reorder_bytes",
            "limits.coherent_bytes",
            "limits.coherent_set_bytes",
            "limits.sample_size"});
    for (TopicRule& rule : config.topics)
        translate_rule(rule, config.default_contract);
}

Config translated(Config config) {
    Loaded loaded;
    loaded.config = std::move(config);
    translate_deprecated(loaded);
    return std::move(loaded.config);
}

LegacySettings legacy_settings(const Config& config) {
    return {config.control.socket, config.cleanup.interval, config.metrics.interval};
}

LegacyLimits legacy_limits(const Limits& limits) {
    return {limits.partition_length,
            limits.string_length,
            fragments_for(limits),
            limits.assemblies,
            limits.reorder_samples_per_writer,
            static_cast<std::uint32_t>(limits.repair_retries)};
}

}  // namespace durability::config

#pragma GCC diagnostic pop
