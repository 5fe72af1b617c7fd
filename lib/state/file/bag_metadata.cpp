#include "state/file/bag_metadata.hpp"

#include "types/definition_text.hpp"

#include "base/quoting.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "exchange/state_format.hpp"

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <limits>

namespace durability::state {
namespace {

constexpr std::string_view bag_root = "rosbag2_bagfile_information";
constexpr std::size_t largest_profiles = 1U << 20U;
// The parser takes up to 1 KiB of memory for each. A topic with one publisher has about 30.
constexpr std::ptrdiff_t most_entries = 300'000;

bool may_begin_entry(char c) {
    return std::string_view(":,-?[{").find(c) != std::string_view::npos;
}

// Aliases let a small file repeat a large node, so the work on a document is counted.
class YamlBudget {
  public:
    void spend(const YAML::Node& node, std::size_t amount) {
        if (amount > left_) throw YAML::Exception(node.Mark(), "aliases repeat too much");
        left_ -= amount;
    }

    // A null node if `map` is no map, or lacks the key.
    YAML::Node member(const YAML::Node& map, std::string_view key) {
        if (!map.IsMap()) return {};
        for (const auto& entry : map) {
            spend(map, 1);
            const std::string& name = entry.first.Scalar();
            if (name.size() == key.size() && lower_case(name) == key) return entry.second;
        }
        return {};
    }

    // Empty unless the member is a scalar.
    std::string text(const YAML::Node& map, std::string_view key) {
        const YAML::Node node = member(map, key);
        spend(map, node.Scalar().size());
        return node.Scalar();
    }

    // 0 if the member is missing.
    std::uint64_t number(const YAML::Node& map, std::string_view key) {
        const YAML::Node node = member(map, key);
        spend(map, node.Scalar().size());
        return node.IsNull() ? 0 : node.as<std::uint64_t>();
    }

  private:
    std::size_t left_{2 * largest_metadata};
};

OfferedQos read_profile(const YAML::Node& profile, YamlBudget& yaml) {
    const auto is = [&](std::string_view policy, std::string_view number, std::string_view word) {
        const std::string value = lower_case(yaml.text(profile, policy));
        return value == number || value == word;
    };
    OfferedQos qos;
    if (!is("durability", "1", "transient_local")) {
        qos.unlatched = 1;
        return qos;
    }
    qos.latched = 1;
    qos.depth =
        is("history", "2", "keep_all")
            ? most_bag_messages
            : std::clamp<std::uint64_t>(yaml.number(profile, "depth"), 1, most_bag_messages);
    // No lifespan is written as 0, or as the greatest time of the middleware.
    const YAML::Node lifespan = yaml.member(profile, "lifespan");
    const std::uint64_t seconds = yaml.number(lifespan, "sec");
    qos.has_lifespan = seconds < std::numeric_limits<std::int32_t>::max() &&
                       (seconds > 0 || yaml.number(lifespan, "nsec") > 0);
    return qos;
}

// From version 9 of the metadata on, the profiles are a list; before that, a list in a string.
OfferedQos read_profiles(const YAML::Node& profiles, YamlBudget& yaml) {
    yaml.spend(profiles, profiles.Scalar().size());
    if (profiles.Scalar().size() > largest_profiles) return {};
    const YAML::Node list = profiles.IsScalar() ? YAML::Load(profiles.Scalar()) : profiles;
    OfferedQos qos;
    if (!list.IsSequence()) return qos;
    for (const YAML::Node& profile : list) {
        yaml.spend(profiles, 1);
        qos.add(read_profile(profile, yaml));
    }
    return qos;
}

Status check_storage(const YAML::Node& root, YamlBudget& yaml) {
    const std::string storage = lower_case(yaml.text(root, "storage_identifier"));
    const std::string mode = lower_case(yaml.text(root, "compression_mode"));
    const std::string format = lower_case(yaml.text(root, "compression_format"));
    std::string problem;
    if (!mode.empty() && mode != "none" && !format.empty() && format != "zstd")
        problem = fmt::format("the bag's compression is {}", printable(format));
    if (!storage.empty() && storage != "mcap" && storage != "sqlite3")
        problem = fmt::format("the bag's storage is {}", printable(storage));
    if (problem.empty()) return {};
    return fail(Errc::unsupported,
                problem + "; make an MCAP bag of it with 'ros2 bag convert' (storage_id: mcap)");
}

Result<BagMetadata> read_metadata(const YAML::Node& document) {
    YamlBudget yaml;
    // The copy inside an MCAP file has no root key.
    const YAML::Node below = yaml.member(document, bag_root);
    const YAML::Node root = below.IsMap() ? below : document;
    const YAML::Node files = yaml.member(root, "relative_file_paths");
    const YAML::Node topics = yaml.member(root, "topics_with_message_count");
    if (!files.IsSequence() || !topics.IsSequence()) {
        return fail(below.IsMap() ? Errc::corrupt : Errc::unsupported,
                    "this is not the metadata of a bag: it lacks the list relative_file_paths or "
                    "topics_with_message_count");
    }
    if (auto checked = check_storage(root, yaml); !checked) return tl::unexpected(checked.error());
    BagMetadata metadata;
    for (const YAML::Node& file : files) {
        // Old releases put the bag's folder in front. No path may lead out of the bag.
        const auto path = file.as<std::string>();
        yaml.spend(file, path.size() + 1);
        metadata.files.push_back(path.substr(path.find_last_of("/\\") + 1));
    }
    for (const YAML::Node& entry : topics) {
        const YAML::Node fields = yaml.member(entry, "topic_metadata");
        const std::string name = yaml.text(fields, "name");
        if (name.empty()) throw YAML::Exception(entry.Mark(), "a topic has no name");
        BagMetadata::Topic& topic = metadata.topics[name];
        topic.type = yaml.text(fields, "type");
        topic.type_hash = yaml.text(fields, "type_description_hash");
        const YAML::Node profiles = yaml.member(fields, exchange::qos_key);
        try {
            topic.qos.add(read_profiles(profiles, yaml));
        } catch (const YAML::Exception& error) {
            throw YAML::Exception(profiles.Mark(), "in offered_qos_profiles: " + error.msg);
        }
    }
    return metadata;
}

}  // namespace

void OfferedQos::add(const OfferedQos& other) {
    latched += other.latched;
    unlatched += other.unlatched;
    depth = std::max(depth, other.depth);
    has_lifespan = has_lifespan || other.has_lifespan;
}

OfferedQos parse_offered_qos(std::string_view yaml) {
    try {
        YamlBudget budget;
        return read_profiles(YAML::Node(std::string(yaml)), budget);
    } catch (const YAML::Exception&) {
        return {};
    }
}

Result<BagMetadata> parse_bag_metadata(std::string_view yaml) {
    if (yaml.size() > largest_metadata) {
        return fail(Errc::corrupt,
                    fmt::format("the metadata exceeds {}", rounded_size(largest_metadata)));
    }
    if (std::ranges::count_if(yaml, may_begin_entry) > most_entries)
        return fail(Errc::corrupt,
                    fmt::format("the metadata has more than {} entries", most_entries));
    try {
        return read_metadata(YAML::Load(types::normalized_definition(yaml)));
    } catch (const YAML::Exception& error) {
        return fail(Errc::corrupt,
                    fmt::format("damaged at offset {} (line {}): {}",
                                std::max(error.mark.pos, 0),
                                std::max(error.mark.line, 0) + 1,
                                printable(error.msg)));
    }
}

std::string bag_metadata_text(std::string_view file,
                              WallTime moment,
                              std::span<const exchange::WrittenChannel> channels) {
    std::uint64_t messages = 0;
    std::string topics;
    for (const auto& [channel, type, count] : channels) {
        messages += count;
        topics += fmt::format(
            "\n    - topic_metadata:\n"
            "        name: {}\n"
            "        type: {}\n"
            "        serialization_format: cdr\n"
            "        offered_qos_profiles: {}\n"
            "      message_count: {}",
            yaml_quoted(channel.topic),
            yaml_quoted(type),
            yaml_quoted(channel.metadata.at(std::string(exchange::qos_key))),
            count);
    }
    return fmt::format(
        "{0}:\n"
        "  version: 5\n"
        "  storage_identifier: mcap\n"
        "  duration:\n"
        "    nanoseconds: 0\n"
        "  starting_time:\n"
        "    nanoseconds_since_epoch: {1}\n"
        "  message_count: {2}\n"
        "  topics_with_message_count:{3}\n"
        "  compression_format: \"\"\n"
        "  compression_mode: \"\"\n"
        "  relative_file_paths:\n"
        "    - {4}\n"
        "  files:\n"
        "    - path: {4}\n"
        "      starting_time:\n"
        "        nanoseconds_since_epoch: {1}\n"
        "      duration:\n"
        "        nanoseconds: 0\n"
        "      message_count: {2}\n",
        bag_root,
        moment.time_since_epoch().count(),
        messages,
        topics.empty() ? " []" : topics,
        yaml_quoted(file));
}

}  // namespace durability::state
