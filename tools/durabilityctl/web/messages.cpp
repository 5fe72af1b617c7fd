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

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <deque>

namespace durability::ctl {
namespace {

constexpr std::size_t most_messages = 10;
constexpr std::size_t most_versions = 12;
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

class MessagesView {
  public:
    MessagesView(state::StateSource& source,
                 const std::string& topic,
                 WallTime now,
                 bool shows_protected)
        : source_(source), topic_(topic), now_(now), shows_protected_(shows_protected) {}

    PageJson json() {
        std::deque<PageJson> messages;
        const auto older = walk(0, most_messages, [&](const auto& one, const auto& reader) {
            messages.push_front(message_json(one, reader));
        });
        PageJson json;
        json["problem"] = older ? problem_ : printable(older.error().text(), 400);
        json["older"] = older.value_or(0);
        json["messages"] = messages;
        json["versions"] = versions_json();
        return json;
    }

  private:
    using Visit = std::function<void(const state::VisitedSample&, const state::MessageReader&)>;

    Result<std::size_t> walk(std::uint64_t version, std::size_t newest, const Visit& visit) {
        std::unique_ptr<state::MessageReader> reader;
        return state::for_each_message(
            {source_, topic_, version}, now_, newest, [&](const state::VisitedSample& one) {
                if (!one.group.key.protection.is_off() && !shows_protected_) {
                    problem_ =
                        "DDS Security protects these messages. To show them to everybody who can "
                        "open this "
                        "page, start it with --show-protected.";
                    return true;
                }
                if (one.is_first_of_group)
                    reader = std::make_unique<state::MessageReader>(one.group, packages_);
                visit(one, *reader);
                return true;
            });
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
    PageJson versions_json() {
        PageJson rows = PageJson::array();
        const auto history = source_.history(topic_);
        if (!history || history->versions.empty()) return rows;
        std::vector<GridPicture> pictures;
        rows.push_back(version_json(history->current, pictures.emplace_back()));
        for (const TopicVersion& version : history->versions) {
            if (rows.size() <= most_versions)
                rows.push_back(version_json(version, pictures.emplace_back()));
        }
        share_scale(pictures);
        for (std::size_t i = 0; i < pictures.size(); ++i)
            rows[i]["grid"] = grid_json(pictures[i]);
        return rows;
    }

    // Also draws the version's map, if it is one.
    PageJson version_json(TopicVersion version, GridPicture& picture) {
        PageJson json;
        json["name"] = version.number == 0 ? "Current" : fmt::format("Version {}", version.number);
        json["marks"] = marks_text(version);
        json["source"] = sources_text(version);
        json["written_ms"] = time_json(
            version.written == WallTime{} ? std::nullopt : std::optional(version.written));
        json["size"] = fmt::format(
            "{}, {}", counted(version.samples, "message"), rounded_size(version.payload_bytes));
        if (!version.is_current && !version.is_damaged)
            json["command"] =
                valid_utf8(fmt::format("{} {}", command_for("rollback", topic_), version.number));
        if (version.is_in_memory) json["keep"] = valid_utf8(command_for("keep", topic_));
        NewestMap map = version.number == 0 ? current_ : NewestMap{};
        if (version.number != 0) {
            const auto walked = walk(
                version.number, 1, [&](const auto& one, const auto& /*reader*/) { map.add(one); });
            if (!walked) json["marks"] = printable(walked.error().text(), 400);
        }
        picture = std::move(map.picture);
        if (map.extent) version.extent = map.extent;
        json["measures"] = measures_text(version);
        return json;
    }

    state::StateSource& source_;
    const std::string& topic_;
    WallTime now_;
    bool shows_protected_;
    std::vector<std::string> packages_{callers_packages()};
    std::string problem_;
    NewestMap current_;
};

}  // namespace

std::string messages_json(state::StateSource& source,
                          const std::string& topic,
                          WallTime now,
                          bool shows_protected) {
    return text_of(MessagesView(source, topic, now, shows_protected).json());
}

}  // namespace durability::ctl
