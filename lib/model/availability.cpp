#include "model/availability.hpp"

#include <algorithm>
#include <array>

namespace durability {
namespace {

struct AvailabilityRow {
    std::string_view name;
    bool withholds;
    std::string_view reason;
};

constexpr auto availability_rows = std::to_array<AvailabilityRow>({
    {"unknown", false, ""},
    {"served", false, ""},
    {"empty", false, "no value is stored"},
    {"inactive", false, "the daemon does not serve the topic"},
    {"disposed", false, "its instances are disposed"},
    {"expired", true, "its LIFESPAN has ended"},
    {"clock_unverified",
     true,
     "it seems to have expired while the machine was off, but no time service confirms the clock"},
    {"crash_cover", true, "crash cover does not stand in for its publisher"},
    {"outdated", true, "another writer's sample is newer"},
    {"unrecorded_writer", true, "a writer that is not recorded may have a newer value"},
    {"observed",
     true,
     "its writer offers less durability than the rules keep, and outdates no kept value"},
    {"out_of_reach", true, "a reader on this host could not have discovered its writer"},
    {"invalid_credentials", true, "the daemon's DDS Security credentials are not valid now"},
    {"no_readers", true, "its rule stores it, and serves no reader"},
});
static_assert(availability_rows.size() == static_cast<std::size_t>(Availability::no_readers) + 1);

const AvailabilityRow& row_of(Availability availability) {
    return availability_rows.at(static_cast<std::size_t>(availability));
}

}  // namespace

std::string_view name(Availability availability) {
    return row_of(availability).name;
}

Availability availability_named(std::string_view text) {
    const auto* const row = std::ranges::find(availability_rows, text, &AvailabilityRow::name);
    if (row == availability_rows.end()) return Availability::unknown;
    return static_cast<Availability>(row - availability_rows.begin());
}

std::string_view why_unavailable(Availability availability) {
    return row_of(availability).reason;
}

bool withholds_values(Availability availability) {
    return row_of(availability).withholds;
}

}  // namespace durability
