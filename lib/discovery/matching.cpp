#include "discovery/matching.hpp"

#include "types/type_information.hpp"

#include <algorithm>
#include <array>
#include <optional>

namespace durability::discovery {
namespace {

// Some vendors write infinite as 7fffffff with another fraction.
bool is_longer(QosDuration left, QosDuration right) {
    if (right.seconds == infinite_qos_duration.seconds) return false;
    return left > right;
}

bool presentation_fits(const Presentation& offered, const Presentation& requested) {
    return offered.access_scope >= requested.access_scope &&
           (offered.coherent_access || !requested.coherent_access) &&
           (offered.ordered_access || !requested.ordered_access);
}

bool liveliness_fits(const Liveliness& offered, const Liveliness& requested) {
    return offered.kind >= requested.kind &&
           !is_longer(offered.lease_duration, requested.lease_duration);
}

// The first representation of the writer has to be in the reader's list; no list is {XCDR1}. A Fast
// DDS process ends at the first sample in a representation it did not list (fact sheet 3.4).
bool representation_fits(const EndpointQos& writer, const EndpointQos& reader) {
    const std::int16_t offered = offered_representation(writer);
    if (reader.representations.empty()) return offered == representation_xcdr1;
    return std::find(reader.representations.begin(), reader.representations.end(), offered) !=
           reader.representations.end();
}

enum class TypeComparison : std::uint8_t {
    unknown,  // one of the two does not say what its type is
    equal,
    different
};

// Equal types are the only ones that can be told without a look-up. Names do not count then, and
// are not enough for a reader that forces validation (fact sheet 3.3).
TypeComparison compare_types(const EndpointData& writer, const EndpointData& reader) {
    using enum TypeComparison;
    if (writer.qos.type_information.empty() || reader.qos.type_information.empty()) return unknown;
    const auto left = types::decode_type_information(writer.qos.type_information);
    const auto right = types::decode_type_information(reader.qos.type_information);
    if (!left || !left->minimal || !right || !right->minimal) return unknown;
    return left->minimal == right->minimal ? equal : different;
}

MismatchReason identity_mismatch(const EndpointData& writer, const EndpointData& reader) {
    if (writer.topic != reader.topic) return MismatchReason::topic;
    const bool same_name = writer.type == reader.type;
    const bool forced = reader.qos.force_type_validation;
    if ((!same_name || forced) && compare_types(writer, reader) != TypeComparison::equal) {
        return same_name ? MismatchReason::type_validation : MismatchReason::type;
    }
    if (writer.is_keyed() != reader.is_keyed()) return MismatchReason::keyedness;
    return MismatchReason::none;
}

// `is_fastdds`: PRESENTATION, LATENCY_BUDGET and DESTINATION_ORDER are not checked (fact
// sheet 3.1).
MismatchReason qos_mismatch(const EndpointQos& offered,
                            const EndpointQos& requested,
                            bool is_fastdds) {
    if (offered.reliability < requested.reliability) return MismatchReason::reliability;
    if (offered.durability < requested.durability) return MismatchReason::durability;
    if (!is_fastdds && !presentation_fits(offered.presentation, requested.presentation)) {
        return MismatchReason::presentation;
    }
    if (is_longer(offered.deadline, requested.deadline)) return MismatchReason::deadline;
    if (!is_fastdds && is_longer(offered.latency_budget, requested.latency_budget)) {
        return MismatchReason::latency_budget;
    }
    if (offered.ownership != requested.ownership) return MismatchReason::ownership;
    if (!liveliness_fits(offered.liveliness, requested.liveliness))
        return MismatchReason::liveliness;
    if (!is_fastdds && offered.destination_order < requested.destination_order) {
        return MismatchReason::destination_order;
    }
    return MismatchReason::none;
}

// One name against one name.
bool partition_names_match(std::string_view writer, std::string_view reader) {
    const bool wild_writer = is_pattern(writer);
    const bool wild_reader = is_pattern(reader);
    if (wild_writer && wild_reader) {
        // Brackets are plain characters for Cyclone DDS: two equal names without * and ? are equal
        // names to it, and by the standard no pattern can have been meant to match here.
        return writer == reader && writer.find_first_of("*?") == std::string_view::npos;
    }
    if (wild_writer) return glob_matches(writer, reader);
    if (wild_reader) return glob_matches(reader, writer);
    return writer == reader;
}

// Fast DDS tries each name as a pattern for the other, even if both are patterns.
bool partitions_match_in_fastdds(std::span<const std::string> writer,
                                 std::span<const std::string> reader) {
    return std::ranges::any_of(writer, [&](const std::string& offered) {
        return std::ranges::any_of(reader, [&](const std::string& requested) {
            return glob_matches(offered, requested) || glob_matches(requested, offered);
        });
    });
}

}  // namespace

std::string_view name(MismatchReason reason) {
    switch (reason) {
        case MismatchReason::none:
            return "none";
        case MismatchReason::topic:
            return "topic";
        case MismatchReason::type:
            return "type";
        case MismatchReason::type_validation:
            return "type_validation";
        case MismatchReason::keyedness:
            return "keyedness";
        case MismatchReason::reliability:
            return "reliability";
        case MismatchReason::durability:
            return "durability";
        case MismatchReason::presentation:
            return "presentation";
        case MismatchReason::deadline:
            return "deadline";
        case MismatchReason::latency_budget:
            return "latency_budget";
        case MismatchReason::ownership:
            return "ownership";
        case MismatchReason::liveliness:
            return "liveliness";
        case MismatchReason::destination_order:
            return "destination_order";
        case MismatchReason::partition:
            return "partition";
        case MismatchReason::representation:
            return "representation";
        case MismatchReason::positive_acks:
            return "positive_acks";
    }
    return "?";
}

MismatchReason match(const EndpointData& writer, const EndpointData& reader) {
    if (const auto reason = identity_mismatch(writer, reader); reason != MismatchReason::none) {
        return reason;
    }
    const bool is_fastdds = writer.vendor == vendor::eprosima && reader.vendor == vendor::eprosima;
    if (const auto reason = qos_mismatch(writer.qos, reader.qos, is_fastdds);
        reason != MismatchReason::none) {
        return reason;
    }
    const auto& offered = writer.qos.partitions;
    const auto& requested = reader.qos.partitions;
    if (!partitions_match(offered, requested) &&
        !(is_fastdds && partitions_match_in_fastdds(offered, requested))) {
        return MismatchReason::partition;
    }
    if (!representation_fits(writer.qos, reader.qos)) return MismatchReason::representation;
    if (reader.disable_positive_acks && !writer.disable_positive_acks) {
        return MismatchReason::positive_acks;
    }
    return MismatchReason::none;
}

bool may_match(const EndpointData& writer, const EndpointData& reader) {
    if (compare_types(writer, reader) != TypeComparison::different) return false;
    // As if the reader had the writer's type; all other rules stay.
    EndpointData same = reader;
    same.type = writer.type;
    same.qos.type_information = writer.qos.type_information;
    return match(writer, same) == MismatchReason::none;
}

bool partitions_match(std::span<const std::string> writer, std::span<const std::string> reader) {
    static const std::array<std::string, 1> default_partition{};
    if (writer.empty()) writer = default_partition;
    if (reader.empty()) reader = default_partition;
    for (const std::string& left : writer) {
        for (const std::string& right : reader) {
            if (partition_names_match(left, right)) return true;
        }
    }
    return false;
}

// Two patterns never match in Cyclone DDS, so the reader also names a partition that each matches.
std::vector<std::string> partitions_to_match(const std::vector<std::string>& writer) {
    std::vector<std::string> names = writer;
    for (const std::string& pattern : writer) {
        for (const bool has_sets : {false, true}) {
            std::string example = example_of(pattern, has_sets);
            if (std::ranges::find(names, example) == names.end())
                names.push_back(std::move(example));
        }
    }
    return names;
}

}  // namespace durability::discovery
