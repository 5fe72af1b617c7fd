#include "durabilityctl/views/history_view.hpp"

#include "durabilityctl/formats/output.hpp"

#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

namespace durability::ctl {
namespace {

// Without the fraction of a second.
std::string time_of_version(const TopicVersion& version) {
    if (version.written == WallTime{}) return "-";
    std::string time = local_time(version.written.time_since_epoch().count());
    if (const std::size_t point = time.find('.'); point != std::string::npos)
        time.erase(point, time.find_first_not_of("0123456789", point + 1) - point);
    return time;
}

}  // namespace

std::string sources_text(const TopicVersion& version) {
    constexpr std::size_t most_named = 2;
    std::vector<std::string> names;
    for (std::size_t i = 0; i < std::min(most_named, version.sources.size()); ++i)
        names.push_back(printable(version.sources[i]));
    if (names.empty()) return "-";
    const std::size_t more = version.sources.size() - names.size();
    return fmt::format(
        "{}{}", fmt::join(names, ", "), more == 0 ? "" : fmt::format(" and {} more", more));
}

std::string marks_text(const TopicVersion& version) {
    std::vector<std::string_view> marks;
    if (version.is_pinned) marks.emplace_back("pinned");
    if (version.is_current && version.number != 0) marks.emplace_back("same as current");
    if (version.is_of_crash) marks.emplace_back("its node crashed");
    if (version.is_in_memory) marks.emplace_back("until the reboot");
    if (version.is_damaged) marks.emplace_back("damaged");
    return fmt::format("{}", fmt::join(marks, ", "));
}

std::string measures_text(const TopicVersion& version) {
    std::vector<std::string> parts;
    if (version.extent)
        parts.push_back(
            fmt::format("{:.1f} x {:.1f} m", version.extent->width, version.extent->height));
    if (version.stood) parts.push_back("stood for " + brief_duration(*version.stood));
    return fmt::format("{}", fmt::join(parts, ", "));
}

std::string origin_text(const TopicVersion& version) {
    return fmt::format("{}, {}", sources_text(version), time_of_version(version));
}

std::string history_text(const TopicHistory& history, std::size_t width) {
    Table table({{"VERSION"},
                 {"WRITTEN"},
                 {"SOURCE", Align::left, node_width},
                 {"KEPT", Align::right},
                 {"SIZE", Align::right}});
    const auto add = [&](const TopicVersion& version) {
        table.add({version.number == 0 ? "current" : std::to_string(version.number),
                   time_of_version(version),
                   sources_text(version),
                   std::to_string(version.samples),
                   rounded_size(version.payload_bytes)});
        std::vector notes{measures_text(version), marks_text(version)};
        std::erase(notes, "");
        if (!notes.empty()) table.add_note(fmt::format("{}", fmt::join(notes, "; ")));
    };
    add(history.current);
    std::ranges::for_each(history.versions, add);
    return table.to_text(width);
}

}  // namespace durability::ctl
