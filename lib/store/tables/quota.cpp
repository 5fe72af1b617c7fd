#include "store/tables/quota.hpp"

#include "store/log/folders.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <tuple>

namespace durability::store {

namespace {

// Topics that keep the last value stay current in a full store, also with values that grow.
constexpr std::uint64_t part_of_growth = 8;

constexpr ByStorage<std::string_view> reserve_names{
    .disk = "limits.reserve_disk", .memory = "the size of store.runtime_directory"};

std::uint64_t space_below(std::uint64_t limit, std::uint64_t used) {
    return limit - std::min(limit, used);
}

bool fits_below(std::uint64_t limit, std::uint64_t used, const Cost& cost) {
    const std::uint64_t beyond = cost.samples == 0 ? limit / part_of_growth : 0;
    return cost.octets <= space_below(limit, used - std::min(used, beyond));
}

}  // namespace

std::string_view Quota::exceeded_limit(const Group& group, const Cost& cost) {
    if (cost.samples > space_below(options_.limits.total_samples, groups_.total_samples()))
        return "limits.total_samples";
    if (!fits_below(byte_limit(group.place()), held_bytes(group.place()), cost))
        return group.on_disk() ? "limits.total_bytes_disk" : "limits.total_bytes_memory";
    if (!group.on_disk() && cost.written > 0 && !fits_in_memory(cost))
        return "the size of store.runtime_directory";
    return !group.lacks_rule || fits_without_rule(group.place(), cost) ? "" : quota_without_rule;
}

bool Quota::fits_without_rule(StorageKind storage, const Cost& cost) const {
    constexpr std::uint64_t least_on_disk = 16U << 20U;
    const std::uint64_t used = segments_.live_without_rule(storage);
    const std::uint64_t limit =
        storage == StorageKind::memory
            ? effective_limit(storage) / 2
            : std::min(byte_limit(storage) / 2, std::max(least_on_disk, disk_share_));
    const std::uint64_t samples = options_.limits.total_samples;
    return cost.samples <= space_below(samples - samples / 2, groups_.samples_without_rule()) &&
           fits_below(limit, used, cost);
}

std::string_view Quota::exceeded_limit_after_move(const Group& group) {
    const StorageKind to = group.on_disk() ? StorageKind::memory : StorageKind::disk;
    const Usage moving = segments_.usage_of(group);
    const std::uint64_t live = held_bytes(to) + moving.live;
    if (to == StorageKind::disk) {
        if (live > byte_limit(to)) return "limits.total_bytes_disk";
        return moving.files > free_space(to) ? "limits.reserve_disk" : "";
    }
    poll(to);
    if (live > byte_limit(to)) return "limits.total_bytes_memory";
    const bool fits = live <= quota_.memory && moving.files <= free_space(to);
    return fits ? "" : "the size of store.runtime_directory";
}

bool Quota::reserve_space(const Group& group, std::uint64_t size) {
    std::uint64_t& room = budget_[group.place()];
    if (size > room) poll(group.place(), size);
    if (size > room) evict_versions(group.place(), size);
    if (size > room) return false;
    room -= size;
    return true;
}

void Quota::evict_versions(StorageKind storage, std::uint64_t size) {
    if (versions_.bytes(storage) == 0) return;
    const std::uint64_t excess = excess_over_reserve(storage, size);
    if (can_free(storage, excess) && versions_.give_way(storage, excess, reserve_names[storage]))
        poll(storage, size);
}

std::uint64_t Quota::versions_in_reserve(StorageKind storage) const {
    if (storage == StorageKind::memory || versions_.bytes(storage) == 0) return 0;
    // Compaction needs the other half.
    return std::min(versions_.spare_bytes(storage), options_.limits.reserve_disk / 2);
}

bool Quota::can_free(StorageKind storage, std::uint64_t excess) const {
    return excess <= versions_.spare_bytes(storage) - versions_in_reserve(storage);
}

std::string_view Quota::reserve_version(StorageKind storage, std::uint64_t size) {
    const std::uint64_t excess = excess_over_reserve(storage, size);
    if (storage == StorageKind::disk && !can_free(storage, excess)) return reserve_names.disk;
    return make_space_for_version(storage, size, excess);
}

std::string_view Quota::reserve_replaced(StorageKind storage, std::uint64_t size) {
    if (storage == StorageKind::memory) return reserve_version(storage, size);
    return make_space_for_version(storage, size, excess_over_margin(size));
}

std::uint64_t Quota::excess_over_margin(std::uint64_t size) const {
    const std::uint64_t free = files_.free_bytes(options_.disk_directory).value_or(unlimited);
    return space_below(options_.limits.reserve_disk / 16 + size, free);
}

std::string_view Quota::make_space_for_version(StorageKind storage,
                                               std::uint64_t size,
                                               std::uint64_t lacking) {
    if (storage == StorageKind::memory) poll(storage);
    const std::uint64_t over_limit = excess_over_limit(storage, size);
    const std::string_view limit =
        over_limit >= lacking ? limit_of_versions(storage) : reserve_names[storage];
    if (!versions_.give_way(storage, std::max(over_limit, lacking), limit)) return limit;
    poll(storage);
    budget_[storage] = std::min(budget_[storage], space_below(free_space(storage), size));
    return "";
}

void Quota::bound_versions() {
    for (const StorageKind storage : {StorageKind::disk, StorageKind::memory}) {
        const std::uint64_t excess = excess_over_limit(storage, 0);
        if (excess == 0 || versions_.bytes(storage) == 0) continue;
        std::ignore = versions_.give_way(
            storage, std::min(excess, versions_.spare_bytes(storage)), limit_of_versions(storage));
    }
}

std::string_view Quota::limit_of_versions(StorageKind storage) const {
    if (storage == StorageKind::disk) return "limits.total_bytes_disk";
    return quota_.memory < byte_limit(storage) ? reserve_names.memory : "limits.total_bytes_memory";
}

// In memory, versions take at most half of the limit.
std::uint64_t Quota::excess_over_limit(StorageKind storage, std::uint64_t size) const {
    const std::uint64_t versions = versions_.bytes(storage) + size;
    const std::uint64_t live = segments_.usage()[storage].live;
    if (storage == StorageKind::disk) return space_below(live + versions, byte_limit(storage));
    const std::uint64_t limit = effective_limit(storage);
    return space_below(versions, std::min(limit / 2, space_below(limit, live)));
}

std::uint64_t Quota::excess_over_reserve(StorageKind storage, std::uint64_t size) const {
    const auto free = files_.free_bytes(directory_of(options_, storage));
    if (!free) return 0;
    return space_below(std::min(reserve_of(storage, *free), unlimited - size) + size, *free);
}

// A memory file system is small: a part of it is left to others.
std::uint64_t Quota::reserve_of(StorageKind storage, std::uint64_t free) const {
    constexpr std::uint64_t part = 16;
    const std::uint64_t reserve = options_.limits.reserve_disk;
    return storage == StorageKind::disk
               ? reserve - versions_in_reserve(storage)
               : std::min(reserve, (free + reusable_bytes(storage)) / part);
}

std::uint64_t Quota::reusable_bytes(StorageKind storage) const {
    return segments_.usage()[storage].files +
           (storage == StorageKind::memory ? versions_.bytes(storage) : 0);
}

bool Quota::reserve_buffer(std::uint64_t size) {
    const Cost cost{1, size, size};
    if (!fits_below(byte_limit(StorageKind::memory), segments_.usage().memory.live, cost) ||
        !fits_in_memory(cost))
        return false;
    budget_.memory -= size;
    return true;
}

Error Quota::no_space_error(const Group& group) const {
    if (!group.on_disk())
        return {Errc::io, ENOSPC, fmt::format("write to {}: not enough free space", group.folder)};
    return {Errc::io,
            ENOSPC,
            fmt::format("write to {}: no more than limits.reserve_disk ({} bytes) is free",
                        options_.disk_directory,
                        options_.limits.reserve_disk)};
}

void Quota::poll(StorageKind storage, std::uint64_t wanted) {
    // Others write to the file system too, so the answer is good for a part of it only; at least
    // for the wanted bytes, where there is space for them.
    const std::uint64_t part =
        std::clamp<std::uint64_t>(2 * options_.limits.sample_size, 16U << 20U, 128U << 20U);
    const std::uint64_t free = free_space(storage);
    budget_[storage] = std::min(free, std::max(part, wanted));
    // The rest is for samples that replace others: these go when the new ones are there.
    quota_[storage] = free / 3 * 2 + reusable_bytes(storage) / 3 * 2;
    if (storage == StorageKind::disk)
        disk_share_ = free / 4 + segments_.live_without_rule(storage) / 4;
}

std::uint64_t Quota::free_space(StorageKind storage) const {
    const auto free = files_.free_bytes(directory_of(options_, storage));
    // What is not to be had is left to the writes to find out.
    if (!free) return unlimited;
    return space_below(*free, reserve_of(storage, *free));
}

std::optional<DiskSpace> Quota::disk_space() const {
    const auto free = files_.free_bytes(options_.disk_directory);
    if (!free) return std::nullopt;
    return DiskSpace{*free,
                     options_.limits.reserve_disk,
                     space_below(byte_limit(StorageKind::disk), held_bytes(StorageKind::disk))};
}

bool Quota::pause(Group& group,
                  const AppendBatch::Entry& entry,
                  const Cost& cost,
                  std::string_view limit,
                  Out& out) {
    if (entry.comes_once || is_above_limit(group, cost)) return false;
    paused_.emplace(TransportWriter{group.handle, entry.transport_writer}, Paused{cost});
    out.push_back(
        WriterRoom{group.handle, entry.transport_writer, false, entry.transport_number, limit});
    return true;
}

void Quota::offer_space(Out& out) {
    std::uint64_t samples = 0;
    ByStorage<Cost> offered;
    std::erase_if(paused_, [this](const auto& one) { return !groups_.contains(one.first.first); });
    for (auto& [name, writer] : paused_) {
        if (writer.was_told) continue;
        const Group& group = *groups_[name.first];
        Cost& before = offered[group.place()];
        const Cost together{samples + writer.cost.samples,
                            before.octets + writer.cost.octets,
                            before.written + writer.cost.written};
        // A limit that is lower than its sample alone by now will refuse it for good.
        if (!is_above_limit(group, writer.cost) && !exceeded_limit(group, together).empty())
            continue;
        samples = together.samples;
        before = together;
        writer.was_told = true;
        out.push_back(WriterRoom{group.handle, name.second, true, {}, {}});
    }
}

void Quota::report_backlog(Group& group, Out& out) {
    if (backlogged_.contains(group.handle) || group.unsafe_bytes == 0) return;
    if (segments_.pending_bytes() <= options_.limits.uncommitted_bytes) return;
    backlogged_.insert(group.handle);
    out.push_back(GroupBacklog{group.handle, true});
}

void Quota::end_backlog(Out& out) {
    if (backlogged_.empty() || segments_.pending_bytes() > options_.limits.uncommitted_bytes / 2)
        return;
    for (const GroupHandle handle : backlogged_.order())
        out.push_back(GroupBacklog{handle, false});
    backlogged_.clear();
}

void Quota::check_invariants() const {
    for (const GroupHandle handle : backlogged_.order())
        invariant(groups_[handle] != nullptr, "a group under backpressure exists");
}

std::uint64_t Quota::byte_limit(StorageKind storage) const {
    const Limits& limits = options_.limits;
    return storage == StorageKind::disk ? limits.total_bytes_disk : limits.total_bytes_memory;
}

// Pins beyond their bound, as after the limit was lowered, take nothing more from current data.
std::uint64_t Quota::held_bytes(StorageKind storage) const {
    const std::uint64_t pins = std::min(versions_.pinned_bytes(), versions_.most_pinned_bytes());
    return segments_.usage()[storage].live + (storage == StorageKind::disk ? pins : 0);
}

bool Quota::fits_in_memory(const Cost& cost) {
    const auto has_room = [&] {
        return cost.written <= budget_.memory &&
               fits_below(quota_.memory, segments_.usage().memory.live, cost);
    };
    if (has_room()) return true;
    poll(StorageKind::memory, cost.written);
    if (cost.written > budget_.memory &&
        fits_below(quota_.memory, segments_.usage().memory.live, cost))
        evict_versions(StorageKind::memory, cost.written);
    return has_room();
}

bool Quota::is_above_limit(const Group& group, const Cost& cost) const {
    return cost.samples > options_.limits.total_samples || cost.octets > byte_limit(group.place());
}

}  // namespace durability::store
