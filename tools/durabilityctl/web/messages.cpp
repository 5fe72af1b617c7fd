#include "durabilityctl/web/messages.hpp"

#include "durabilityctl/sources/map_extents.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "durabilityctl/views/history_view.hpp"
#include "durabilityctl/web/brief_value.hpp"
#include "durabilityctl/web/grid_picture.hpp"
#include "durabilityctl/web/json.hpp"
#include "state/message_reader.hpp"
#include "state/topic_samples.hpp"

#include "base/byte_strings.hpp"
#include "base/md5.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <deque>
#include <tuple>

namespace durability::ctl {
namespace {

constexpr std::size_t most_messages = 1'000;
// Further versions are drawn if they are pinned, or on request.
constexpr std::size_t most_drawn_versions = 12;
constexpr std::size_t longest_message = 64U << 10U;

// Nothing unless the message is a map.
std::optional<wire::OccupancyGrid> grid_in(const state::VisitedSample& one) {
    if (one.group.key.type != wire::occupancy_grid_type) return std::nullopt;
    return wire::decode_occupancy_grid(one.sample.payload);
}

// Null for an empty picture.
PageJson grid_json(const GridPicture& picture) {
    if (picture.cells.empty()) return nullptr;
    return {{"width", picture.width}, {"height", picture.height}, {"cells", picture.cells}};
}

// The newest map among the messages of one version.
struct NewestMap {
    Arrival arrival{0};
    GridPicture picture{};
    decltype(TopicVersion::extent) extent{};

    // Returns the message's picture, which is empty unless it is a map.
    GridPicture add(const state::VisitedSample& one) {
        const auto grid = grid_in(one);
        if (!grid) return {};
        GridPicture drawn = picture_of(*grid);
        if (one.sample.arrival >= arrival) *this = {one.sample.arrival, drawn, extent_of(*grid)};
        return grid->cells.empty() ? GridPicture{} : drawn;
    }
};

// Differs whenever the current state or a version does.
std::string stamp_of(const TopicHistory& history) {
    std::string text;
    const auto add = [&](const TopicVersion& version) {
        text += fmt::format("{} {} {} {} {} {}\n",
                            version.number,
                            version.written.time_since_epoch().count(),
                            version.samples,
                            version.payload_bytes,
                            marks_text(version),
                            sources_text(version));
    };
    add(history.current);
    std::ranges::for_each(history.versions, add);
    return to_hex(md5(bytes_of(text)));
}

class MessagesView {
  public:
    MessagesView(state::StateSource& source, const MessagesQuery& query, WallTime now)
        : source_(source), query_(query), now_(now) {}

    PageJson json() {
        // Before the content, so that a change in between leads to another reading.
        auto history = source_.history(query_.topic);
        const std::string stamp = history ? stamp_of(*history) : "";
        if (history && stamp == query_.stamp) return {{"stamp", stamp}};
        PageJson json = messages_json();
        // Without a daemon, the source has turned to the store's files by now.
        if (!history) history = source_.history(query_.topic);
        json["versions"] = history ? versions_json(*history) : PageJson::array();
        if (query_.picture) json["picture"] = large_picture_json(*query_.picture);
        json["stamp"] = may_change_unseen_ ? "" : stamp;
        return json;
    }

  private:
    using Visit = std::function<void(const state::VisitedSample&, const state::MessageReader&)>;

    Result<std::size_t> walk(std::uint64_t version, std::size_t newest, const Visit& visit) {
        std::unique_ptr<state::MessageReader> reader;
        auto left_out = state::for_each_message(
            {source_, query_.topic, version}, now_, newest, [&](const state::VisitedSample& one) {
                if (!one.group.key.protection.is_off() && !query_.shows_protected) {
                    problem_ =
                        "DDS Security protects these messages. To show them to everybody who can "
                        "open this page, start it with --show-protected.";
                    return true;
                }
                may_change_unseen_ = may_change_unseen_ || !one.group.qos.lifespan.infinite();
                if (one.is_first_of_group)
                    reader = std::make_unique<state::MessageReader>(one.group, packages_);
                visit(one, *reader);
                return true;
            });
        may_change_unseen_ = may_change_unseen_ || !left_out;
        return left_out;
    }

    PageJson messages_json() {
        const std::size_t count = std::min(query_.count, most_messages);
        const std::string wanted = lower_case(query_.find);
        std::deque<PageJson> messages;
        std::size_t older = 0;
        const auto add = [&](const state::VisitedSample& one, const state::MessageReader& reader) {
            PageJson message = message_json(one, reader);
            if (lower_case(message["text"].get<std::string>()).find(wanted) == std::string::npos)
                return;
            messages.push_front(std::move(message));
            if (wanted.empty() || messages.size() <= count) return;
            messages.pop_back();
            ++older;
        };
        const auto left_out = walk(0, wanted.empty() ? count : SIZE_MAX, add);
        PageJson json;
        json["problem"] = left_out ? problem_ : printable(left_out.error().text(), 400);
        json["older"] = older + left_out.value_or(0);
        json["has_more"] = count < most_messages;
        json["messages"] = messages;
        return json;
    }

    PageJson large_picture_json(std::uint64_t version) {
        GridPicture picture;
        Arrival newest = 0;
        std::ignore =
            walk(version, 1, [&](const state::VisitedSample& one, const auto& /*reader*/) {
                const auto grid = grid_in(one);
                if (!grid || one.sample.arrival < newest) return;
                newest = one.sample.arrival;
                picture = picture_of(*grid, large_picture_side);
            });
        return grid_json(picture);
    }

    PageJson message_json(const state::VisitedSample& one, const state::MessageReader& reader) {
        PageJson json;
        json["publisher"] = to_string(one.writer.guid);
        json["received_ms"] = time_json(one.sample.received);
        json["size"] = rounded_size(one.sample.payload.size());
        std::string text;
        BriefValue value(text, longest_message);
        json["problem"] = reader.read(one.sample.payload, 0, value);
        if (value.is_full()) text += "...\n";
        json["text"] = valid_utf8(text);
        if (const GridPicture picture = current_.add(one); !picture.cells.empty())
            json["grid"] = grid_json(picture);
        return json;
    }

    // The current state and then the versions; empty if there is no version.
    PageJson versions_json(const TopicHistory& history) {
        PageJson rows = PageJson::array();
        if (history.versions.empty()) return rows;
        std::vector<GridPicture> pictures;
        rows.push_back(version_json(history.current, true, pictures.emplace_back()));
        for (const TopicVersion& version : history.versions) {
            const bool is_drawn = version.is_pinned || rows.size() <= most_drawn_versions;
            rows.push_back(version_json(version, is_drawn, pictures.emplace_back()));
            rows.back()["is_undrawn"] = !is_drawn && has_maps_;
        }
        share_scale(pictures);
        for (std::size_t i = 0; i < pictures.size(); ++i)
            rows[i]["grid"] = grid_json(pictures[i]);
        return rows;
    }

    PageJson version_json(TopicVersion version, bool is_drawn, GridPicture& picture) {
        PageJson json;
        json["number"] = version.number;
        json["name"] = version.number == 0 ? "Current" : fmt::format("Version {}", version.number);
        json["marks"] = marks_text(version);
        json["source"] = sources_text(version);
        json["written_ms"] = time_json(
            version.written == WallTime{} ? std::nullopt : std::optional(version.written));
        json["size"] = fmt::format(
            "{}, {}", counted(version.samples, "message"), rounded_size(version.payload_bytes));
        const std::string rollback =
            query_.domain ? fmt::format("--domain {} rollback", *query_.domain) : "rollback";
        if (!version.is_current && !version.is_damaged)
            json["command"] = valid_utf8(
                fmt::format("{} {}", command_for(rollback, query_.topic), version.number));
        if (version.is_in_memory) json["keep"] = valid_utf8(command_for("keep", query_.topic));
        NewestMap map = version.number == 0 ? current_ : NewestMap{};
        if (version.number != 0 && is_drawn) {
            const auto walked = walk(
                version.number, 1, [&](const auto& one, const auto& /*reader*/) { map.add(one); });
            if (!walked) json["marks"] = printable(walked.error().text(), 400);
        }
        picture = std::move(map.picture);
        has_maps_ = has_maps_ || !picture.cells.empty();
        if (map.extent) version.extent = map.extent;
        json["measures"] = measures_text(version);
        return json;
    }

    state::StateSource& source_;
    const MessagesQuery& query_;
    WallTime now_;
    std::vector<std::string> packages_{callers_packages()};
    std::string problem_;
    NewestMap current_;
    bool has_maps_{false};
    bool may_change_unseen_{false};  // a reading has failed, or a message can expire
};

}  // namespace

std::string messages_json(state::StateSource& source, const MessagesQuery& query, WallTime now) {
    return text_of(MessagesView(source, query, now).json());
}

}  // namespace durability::ctl
