#include "durabilityctl/transfer/export_map.hpp"

#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/transfer/last_pose.hpp"
#include "durabilityctl/transfer/topic_choice.hpp"
#include "durabilityctl/views/overview.hpp"
#include "state/map/nav2_map.hpp"

#include "base/byte_strings.hpp"
#include "base/clock.hpp"
#include "base/text.hpp"
#include "exchange/file_stream.hpp"
#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace durability::ctl {
namespace {

struct NewestGrid {
    Buffer message;
    Arrival arrival{0};
    bool is_protected{false};
    GuidPrefix publisher{};
    WallTime received{};
};

Result<NewestGrid> newest_grid(const state::TopicState& topic) {
    NewestGrid grid;
    const auto walked =
        state::for_each_message(topic, system_now().wall, 1, [&](const state::VisitedSample& one) {
            const ContentSample& sample = one.sample;
            if (one.group.key.type == wire::occupancy_grid_type && sample.arrival > grid.arrival)
                grid = {{sample.payload.begin(), sample.payload.end()},
                        sample.arrival,
                        !one.group.key.protection.is_off(),
                        one.writer.guid.prefix,
                        sample.received};
            return true;
        });
    if (!walked) return tl::unexpected(walked.error());
    if (grid.arrival != 0) return grid;
    return fail(Errc::not_found,
                fmt::format("{} has no nav_msgs/msg/OccupancyGrid; name the map with --topic",
                            people_name(topic.topic)));
}

// The file gets its name by commit().
Result<std::unique_ptr<exchange::NewFile>> prepare_file(const std::string& path,
                                                        ByteView content,
                                                        bool is_forced,
                                                        bool is_protected) {
    using exchange::IfExists;
    auto file = exchange::NewFile::create(path, is_forced ? IfExists::replace : IfExists::refuse);
    if (!file && file.error().code == Errc::in_use) file.error().detail += "; --force replaces it";
    if (!file) return file;
    Status done = is_protected ? (*file)->restrict_to_owner() : Status{};
    if (done) done = (*file)->write(content);
    if (!done) return tl::unexpected(done.error());
    return file;
}

// What has become of the values from 1 to 99; empty if there is nothing to say.
std::string shades_text(const state::MapFiles& map, state::GridKind kind) {
    if (map.shaded_cells == 0) return {};
    const state::MapMode mode = map.settings.mode;
    const std::string cells = counted(map.shaded_cells, "cell");
    if (mode == state::MapMode::raw ||
        (mode == state::MapMode::scale && kind == state::GridKind::mask)) {
        return fmt::format(
            "The mode is {}, which keeps the values of {} between free and occupied. By default a "
            "costmap's static layer takes those for free space; for a map of walls, use --mode "
            "trinary.\n",
            mode == state::MapMode::raw ? "raw" : "scale",
            cells);
    }
    return fmt::format(
        "map_saver's thresholds apply to {} between free and occupied: up to {} is free, from {} "
        "occupied, and the rest {}. --mode raw keeps the values.\n",
        cells,
        state::highest_free_cell,
        state::lowest_occupied_cell,
        mode == state::MapMode::scale ? "scaled" : "unknown");
}

}  // namespace

Outcome export_map(const state::TopicState& topic, const Arguments& arguments) {
    std::filesystem::path name = arguments.map;
    const std::optional<state::MapMode> mode = state::parse_map_mode(arguments.map_mode);
    const std::string ending = mode == state::MapMode::scale ? ".png" : ".pgm";
    if (name.extension() == ".yaml" || name.extension() == ".pgm" || name.extension() == ending)
        name.replace_extension();
    if (!name.has_filename())
        return fail(Errc::invalid_argument, "--map names a folder; add the map's name");
    const auto grid = newest_grid(topic);
    if (!grid) return tl::unexpected(grid.error());
    if (grid->is_protected && arguments.topics.empty()) {
        return fail(Errc::permission,
                    fmt::format("{} was recorded under DDS Security{}",
                                people_name(topic.topic),
                                how_to_name(topic.topic)));
    }
    const bool is_map = topic.topic == "map" || topic.topic.ends_with("/map");
    const auto kind = is_map ? state::GridKind::map : state::GridKind::mask;
    auto map = state::map_of_grid(grid->message, kind, mode);
    if (!map)
        return fail(map.error().code,
                    fmt::format("{}: {}", people_name(topic.topic), map.error().detail));
    const std::string image_path = name.string() + ending;
    const std::string yaml_path = name.string() + ".yaml";
    map->settings.image = name.filename().string() + ending;
    const std::string text = state::map_yaml_text(map->settings);
    const auto yaml = prepare_file(yaml_path, bytes_of(text), arguments.force, grid->is_protected);
    const auto image =
        yaml ? prepare_file(image_path, map->image, arguments.force, grid->is_protected)
             : tl::unexpected(yaml.error());
    // The YAML file appears last, so that its image is there.
    Status done = image ? (*image)->commit() : tl::unexpected(image.error());
    if (done) done = (*yaml)->commit();
    if (!done) return tl::unexpected(done.error());
    print_text(fmt::format("Exported {} ({} x {} cells) to {} and {}.\n{}",
                           people_name(topic.topic),
                           map->width,
                           map->height,
                           yaml_path,
                           image_path,
                           shades_text(*map, kind)));
    if (const auto decoded = wire::decode_occupancy_grid(grid->message))
        print_last_pose(topic, {grid->publisher, grid->received, decoded->frame});
    return 0;
}

}  // namespace durability::ctl
