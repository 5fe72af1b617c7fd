#include "support/faulty_file_system.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <tuple>

namespace durability::test {
namespace {

std::string parent_of(const std::string& path) {
    const std::size_t slash = path.find_last_of('/');
    return slash == std::string::npos ? std::string() : path.substr(0, slash);
}

// Where the zeros begin that end the content. A write-ahead log is padded with many.
std::size_t end_of_data(const Buffer& content) {
    static constexpr std::array<std::uint8_t, 1024> zeros{};
    std::size_t end = content.size();
    while (end >= zeros.size() &&
           std::memcmp(&content[end - zeros.size()], zeros.data(), zeros.size()) == 0)
        end -= zeros.size();
    while (end > 0 && content[end - 1] == 0)
        --end;
    return end;
}

// A file's content now, and as far as it is on disk. A name holds a node; so does the disk's idea
// of that name, which a directory sync brings up to date.
struct Node {
    Buffer live;
    Buffer durable;
    // What a sync had to write that failed: it counts as clean from then on, so later syncs leave
    // it out until it is written again.
    std::vector<bool> dropped{};

    [[nodiscard]] std::uint8_t on_disk(std::size_t at) const {
        return at < durable.size() ? durable[at] : std::uint8_t{0};
    }
    void sync() {
        if (dropped.empty()) {
            durable = live;
            return;
        }
        Buffer next = live;
        for (std::size_t at = 0; at < std::min(dropped.size(), next.size()); ++at) {
            if (dropped[at]) next[at] = on_disk(at);
        }
        durable = std::move(next);
    }
    void fail_to_sync() {
        const std::size_t end = std::max({end_of_data(live), end_of_data(durable), dropped.size()});
        dropped.resize(std::min(end, live.size()));
        for (std::size_t at = 0; at < dropped.size(); ++at)
            dropped[at] = dropped[at] || live[at] != on_disk(at);
    }
    void evict() {
        for (std::size_t at = 0; at < dropped.size(); ++at) {
            if (dropped[at]) live[at] = on_disk(at);
        }
    }
    void write(std::size_t offset, ByteView bytes) {
        if (live.size() < offset + bytes.size()) live.resize(offset + bytes.size());
        std::ranges::copy(bytes, live.begin() + static_cast<std::ptrdiff_t>(offset));
        for (std::size_t at = offset; at < std::min(dropped.size(), offset + bytes.size()); ++at)
            dropped[at] = false;
    }
    void truncate(std::size_t size) {
        live.resize(size);
        dropped.resize(std::min(dropped.size(), size));
    }
};
using Names = std::map<std::string, std::shared_ptr<Node>>;

}  // namespace

struct FaultyFileSystem::State {
    mutable std::mutex mutex;
    std::uint64_t bytes_read{0};
    std::uint64_t bytes_written{0};
    Names live;
    Names durable;
    std::set<std::string> directories{""};
    std::set<std::string> durable_directories{""};
    std::set<std::string> locked;
    std::uint64_t free{1ULL << 40U};
    std::map<std::string, std::uint64_t> capacities;  // by folder
    [[nodiscard]] std::uint64_t bytes_in(const std::string& folder) const {
        std::uint64_t bytes = 0;
        for (const auto& [path, node] : live)
            bytes += path.starts_with(folder + "/") ? node->live.size() : 0;
        return bytes;
    }
    // Nothing: the path is below no folder with a capacity.
    [[nodiscard]] std::optional<std::uint64_t> space_at(const std::string& path) const {
        for (const auto& [folder, bytes] : capacities) {
            if ((path + "/").starts_with(folder + "/"))
                return bytes - std::min(bytes, bytes_in(folder));
        }
        return std::nullopt;
    }
    std::map<std::string, std::pair<int, bool>> unreadable;

    [[nodiscard]] int refusal(const std::string& path, bool at_reading) const {
        const auto found = unreadable.find(path);
        return found != unreadable.end() && found->second.second == at_reading ? found->second.first
                                                                               : 0;
    }
    std::uint64_t calls{0};
    std::map<Call, std::uint64_t> calls_of;
    std::uint64_t generation{1};  // files and locks of an earlier run are dead
    std::uint64_t fail_number{0};
    bool fail_onwards{false};
    int fail_reason{0};
    std::map<Call, int> fail_kinds;
    std::uint64_t off_at{0};
    std::uint64_t displaced_at{0};
    std::uint64_t syncs_fail_at{0};
    int sync_reason{0};
    std::uint64_t read_only_at{0};

    // The errno with which this call fails; zero when it works.
    int next(Call kind) {
        ++calls;
        ++calls_of[kind];
        if (off_at != 0 && calls >= off_at) return EIO;
        if (fail_number != 0 && (calls == fail_number || (fail_onwards && calls > fail_number))) {
            return fail_reason;
        }
        const bool reads =
            kind == Call::open || kind == Call::read || kind == Call::size || kind == Call::list;
        if (is_read_only() && !reads) return EROFS;
        if (syncs_fail_at != 0 && calls >= syncs_fail_at &&
            (kind == Call::sync || kind == Call::sync_directory))
            return sync_reason;
        const auto found = fail_kinds.find(kind);
        return found == fail_kinds.end() ? 0 : found->second;
    }
    [[nodiscard]] bool is_read_only() const { return read_only_at != 0 && calls >= read_only_at; }
    [[nodiscard]] bool off() const { return off_at != 0 && calls >= off_at; }
};

namespace {

using State = FaultyFileSystem::State;

tl::unexpected<Error> refused(std::string_view action, const std::string& path, int reason) {
    const Errc code = reason == ENOENT                      ? Errc::not_found
                      : reason == EACCES || reason == EROFS ? Errc::permission
                                                            : Errc::io;
    return fail(code, std::string(action) + " " + path, reason);
}

class FaultyFile final : public store::File {
  public:
    FaultyFile(std::shared_ptr<State> state, std::shared_ptr<Node> node, std::string path)
        : state_(std::move(state)),
          node_(std::move(node)),
          path_(std::move(path)),
          generation_(state_->generation) {}

    Result<std::size_t> read(std::uint64_t offset, std::span<std::uint8_t> out) override {
        const std::lock_guard lock(state_->mutex);
        if (const int reason = next(Call::read)) return refused("read", path_, reason);
        if (const int reason = state_->refusal(path_, true)) return refused("read", path_, reason);
        if (offset >= node_->live.size()) return std::size_t{0};
        const std::size_t count = std::min<std::size_t>(out.size(), node_->live.size() - offset);
        if (!out.empty()) std::memcpy(out.data(), node_->live.data() + offset, count);
        state_->bytes_read += count;
        return count;
    }
    Status write(std::uint64_t offset, ByteView bytes) override {
        const std::lock_guard lock(state_->mutex);
        const int reason = next(Call::write);
        if (reason != 0 && (state_->off() || state_->is_read_only() || stale()))
            return refused("write", path_, reason);
        const auto space = state_->space_at(path_);
        if (const std::uint64_t end = node_->live.size() + space.value_or(0);
            space && offset + bytes.size() > end) {
            if (offset < end) node_->write(offset, bytes.first(end - offset));
            return refused("write", path_, ENOSPC);
        }
        // What does not work works half: the worst a short write can leave.
        const std::size_t count = reason != 0 ? bytes.size() / 2 : bytes.size();
        node_->write(offset, bytes.first(count));
        state_->bytes_written += count;
        if (reason != 0) return refused("write", path_, reason);
        return {};
    }
    Status truncate(std::uint64_t size) override {
        const std::lock_guard lock(state_->mutex);
        if (const int reason = next(Call::truncate)) return refused("truncate", path_, reason);
        node_->truncate(size);
        return {};
    }
    Status sync() override {
        const std::lock_guard lock(state_->mutex);
        if (const int reason = next(Call::sync)) {
            node_->fail_to_sync();
            return refused("sync", path_, reason);
        }
        node_->sync();
        return {};
    }
    Result<std::uint64_t> size() override {
        const std::lock_guard lock(state_->mutex);
        if (const int reason = next(Call::size)) return refused("size", path_, reason);
        return std::uint64_t{node_->live.size()};
    }
    Result<std::uint64_t> next_data(std::uint64_t offset) override {
        const std::lock_guard lock(state_->mutex);
        const Buffer& content = node_->live;
        if (offset >= end_of_data(content)) return std::uint64_t{content.size()};
        const auto from = content.begin() + static_cast<std::ptrdiff_t>(offset);
        const auto found = std::find_if(from, content.end(), [](auto octet) { return octet != 0; });
        return static_cast<std::uint64_t>(found - content.begin());
    }
    bool has_name() override {
        const std::lock_guard lock(state_->mutex);
        return stale() || std::ranges::any_of(
                              state_->live, [&](const auto& item) { return item.second == node_; });
    }

  private:
    [[nodiscard]] bool stale() const { return generation_ != state_->generation; }
    int next(Call kind) { return stale() ? EIO : state_->next(kind); }

    std::shared_ptr<State> state_;
    std::shared_ptr<Node> node_;
    std::string path_;
    std::uint64_t generation_;
};

class FaultyLease final : public store::Lease {
  public:
    FaultyLease(std::shared_ptr<State> state, std::string path)
        : state_(std::move(state)), path_(std::move(path)), generation_(state_->generation) {}
    bool is_in_place() override {
        const std::lock_guard lock(state_->mutex);
        return state_->displaced_at == 0 || state_->calls < state_->displaced_at;
    }
    ~FaultyLease() override {
        const std::lock_guard lock(state_->mutex);
        if (generation_ == state_->generation) state_->locked.erase(path_);
    }

  private:
    std::shared_ptr<State> state_;
    std::string path_;
    std::uint64_t generation_;
};

// What a power cut may leave of content that was not synced: for each block the old, the new, zeros
// or, behind a file header, what the disk had there before; and any length between.
Buffer mangle(const Buffer& durable,
              const Buffer& live,
              const Buffer& before,
              std::mt19937_64& random) {
    constexpr std::size_t block = 64;
    const std::size_t low = std::min(durable.size(), live.size());
    const std::size_t high = std::max(durable.size(), live.size());
    Buffer result(low + random() % (high - low + 1));
    bool has_header = false;
    for (std::size_t at = 0; at < result.size(); at += block) {
        const std::size_t end = std::min(at + block, result.size());
        const auto choice = random() % (has_header ? 4 : 3);
        for (std::size_t i = at; i < end; ++i) {
            const std::uint8_t old_byte = i < durable.size() ? durable[i] : std::uint8_t{0};
            const std::uint8_t new_byte = i < live.size() ? live[i] : std::uint8_t{0};
            // A byte that is the same in both is on disk.
            const bool same = i < durable.size() && i < live.size() && old_byte == new_byte;
            result[i] = same                               ? old_byte
                        : choice == 0                      ? old_byte
                        : choice == 1                      ? new_byte
                        : choice == 3 && i < before.size() ? before[i]
                                                           : std::uint8_t{0};
        }
        if (at == 0)
            has_header =
                end <= live.size() && std::equal(result.begin(),
                                                 result.begin() + static_cast<std::ptrdiff_t>(end),
                                                 live.begin());
    }
    return result;
}

}  // namespace

FaultyFileSystem::FaultyFileSystem() : state_(std::make_shared<State>()) {}
FaultyFileSystem::~FaultyFileSystem() = default;

Result<std::shared_ptr<store::File>> FaultyFileSystem::open(const std::string& path,
                                                            store::OpenMode mode) {
    const std::lock_guard lock(state_->mutex);
    if (const int reason = state_->next(Call::open)) return refused("open", path, reason);
    if (const int reason = state_->refusal(path, false)) return refused("open", path, reason);
    if (state_->is_read_only() && mode != store::OpenMode::read_only)
        return refused("open", path, EROFS);
    auto found = state_->live.find(path);
    if (found == state_->live.end()) {
        if (mode != store::OpenMode::create || !state_->directories.contains(parent_of(path))) {
            return refused("open", path, ENOENT);
        }
        found = state_->live.emplace(path, std::make_shared<Node>()).first;
    } else if (mode == store::OpenMode::create) {
        found->second->truncate(0);
    }
    return std::shared_ptr<store::File>(std::make_shared<FaultyFile>(state_, found->second, path));
}

Result<std::vector<store::DirectoryEntry>> FaultyFileSystem::list(const std::string& directory) {
    const std::lock_guard lock(state_->mutex);
    if (const int reason = state_->next(Call::list)) return refused("list", directory, reason);
    if (!state_->directories.contains(directory)) return refused("list", directory, ENOENT);
    std::vector<store::DirectoryEntry> entries;
    for (const auto& [path, node] : state_->live) {
        if (parent_of(path) == directory) {
            entries.push_back({path.substr(directory.size() + 1), store::FileKind::regular});
        }
    }
    for (const std::string& path : state_->directories) {
        if (!path.empty() && parent_of(path) == directory) {
            entries.push_back({path.substr(directory.size() + 1), store::FileKind::directory});
        }
    }
    std::sort(entries.begin(), entries.end(), [](const auto& a, const auto& b) {
        return a.name < b.name;
    });
    return entries;
}

Status FaultyFileSystem::make_directory(const std::string& path) {
    const std::lock_guard lock(state_->mutex);
    if (const int reason = state_->next(Call::make_directory)) return refused("make", path, reason);
    if (!state_->directories.contains(parent_of(path))) return refused("make", path, ENOENT);
    state_->directories.insert(path);
    return {};
}

Status FaultyFileSystem::rename(const std::string& from, const std::string& to) {
    const std::lock_guard lock(state_->mutex);
    if (const int reason = state_->next(Call::rename)) return refused("rename", from, reason);
    const auto found = state_->live.find(from);
    if (found == state_->live.end()) return refused("rename", from, ENOENT);
    auto node = found->second;
    state_->live.erase(found);
    state_->live[to] = std::move(node);
    state_->unreadable.erase(to);
    if (auto refusal = state_->unreadable.extract(from)) state_->unreadable[to] = refusal.mapped();
    return {};
}

Status FaultyFileSystem::link(const std::string& from, const std::string& to) {
    const std::lock_guard lock(state_->mutex);
    if (const int reason = state_->next(Call::rename)) return refused("link", from, reason);
    const auto found = state_->live.find(from);
    if (found == state_->live.end()) return refused("link", from, ENOENT);
    if (!state_->live.emplace(to, found->second).second) return refused("link", to, EEXIST);
    return {};
}

Status FaultyFileSystem::remove(const std::string& path) {
    const std::lock_guard lock(state_->mutex);
    if (const int reason = state_->next(Call::remove)) return refused("remove", path, reason);
    if (state_->live.erase(path) == 0) return refused("remove", path, ENOENT);
    state_->unreadable.erase(path);
    return {};
}

Status FaultyFileSystem::remove_directory(const std::string& path) {
    const std::lock_guard lock(state_->mutex);
    if (const int reason = state_->next(Call::remove)) return refused("remove", path, reason);
    const auto is_inside = [&](const auto& entry) { return parent_of(entry.first) == path; };
    if (std::ranges::any_of(state_->live, is_inside)) return refused("remove", path, ENOTEMPTY);
    state_->directories.erase(path);
    return {};
}

Status FaultyFileSystem::sync_directory(const std::string& directory) {
    const std::string path = directory == "." ? std::string() : directory;
    const std::lock_guard lock(state_->mutex);
    if (const int reason = state_->next(Call::sync_directory)) return refused("sync", path, reason);
    for (auto at = state_->durable.begin(); at != state_->durable.end();) {
        const bool gone = parent_of(at->first) == path && !state_->live.contains(at->first);
        at = gone ? state_->durable.erase(at) : std::next(at);
    }
    for (const auto& [name, node] : state_->live) {
        if (parent_of(name) == path) state_->durable[name] = node;
    }
    for (const std::string& name : state_->directories) {
        if (parent_of(name) == path) state_->durable_directories.insert(name);
    }
    return {};
}

Result<std::uint64_t> FaultyFileSystem::free_bytes(const std::string& path) {
    const std::lock_guard lock(state_->mutex);
    return state_->space_at(path).value_or(state_->free);
}

void FaultyFileSystem::set_capacity(const std::string& folder, std::uint64_t bytes) {
    const std::lock_guard lock(state_->mutex);
    state_->capacities[folder] = bytes;
}

std::uint64_t FaultyFileSystem::bytes_in(const std::string& folder) const {
    const std::lock_guard lock(state_->mutex);
    return state_->bytes_in(folder);
}

void FaultyFileSystem::wipe(const std::string& folder) {
    const std::lock_guard lock(state_->mutex);
    const auto is_below = [&](const std::string& path) { return path.starts_with(folder + "/"); };
    for (Names* names : {&state_->live, &state_->durable})
        std::erase_if(*names, [&](const auto& item) { return is_below(item.first); });
    std::erase_if(state_->directories, is_below);
    std::erase_if(state_->unreadable, [&](const auto& item) { return is_below(item.first); });
    std::erase_if(state_->durable_directories, is_below);
}

void FaultyFileSystem::make_unreadable(const std::string& path, int reason, bool at_reading) {
    const std::lock_guard lock(state_->mutex);
    if (reason == 0) {
        state_->unreadable.erase(path);
    } else {
        state_->unreadable[path] = {reason, at_reading};
    }
}

void FaultyFileSystem::displace_at(std::uint64_t number) {
    const std::lock_guard lock(state_->mutex);
    state_->displaced_at = number;
}

void FaultyFileSystem::set_free_bytes(std::uint64_t free) {
    const std::lock_guard lock(state_->mutex);
    state_->free = free;
}

Result<std::unique_ptr<store::Lease>> FaultyFileSystem::lock(const std::string& path) {
    const std::lock_guard guard(state_->mutex);
    if (const int reason = state_->next(Call::lock)) return refused("lock", path, reason);
    if (!state_->directories.contains(parent_of(path))) return refused("lock", path, ENOENT);
    if (!state_->locked.insert(path).second) {
        return fail(Errc::in_use, "lock " + path + ": held by another process");
    }
    state_->live.try_emplace(path, std::make_shared<Node>());
    return std::unique_ptr<store::Lease>(std::make_unique<FaultyLease>(state_, path));
}

std::uint64_t FaultyFileSystem::calls() const {
    const std::lock_guard lock(state_->mutex);
    return state_->calls;
}

std::uint64_t FaultyFileSystem::bytes_written() const {
    const std::lock_guard lock(state_->mutex);
    return state_->bytes_written;
}

std::uint64_t FaultyFileSystem::bytes_read() const {
    const std::lock_guard lock(state_->mutex);
    return state_->bytes_read;
}

std::uint64_t FaultyFileSystem::calls(Call kind) const {
    const std::lock_guard lock(state_->mutex);
    const auto found = state_->calls_of.find(kind);
    return found == state_->calls_of.end() ? 0 : found->second;
}

void FaultyFileSystem::fail_at(std::uint64_t number, int reason, bool onwards) {
    const std::lock_guard lock(state_->mutex);
    state_->fail_number = number;
    state_->fail_reason = reason;
    state_->fail_onwards = onwards;
}

void FaultyFileSystem::fail_all(Call kind, std::optional<int> reason) {
    const std::lock_guard lock(state_->mutex);
    if (reason) {
        state_->fail_kinds[kind] = *reason;
    } else {
        state_->fail_kinds.erase(kind);
    }
}

void FaultyFileSystem::fail_syncs_at(std::uint64_t number, int reason) {
    const std::lock_guard lock(state_->mutex);
    state_->syncs_fail_at = number;
    state_->sync_reason = reason;
}

void FaultyFileSystem::turn_read_only_at(std::uint64_t number) {
    const std::lock_guard lock(state_->mutex);
    state_->read_only_at = number;
}

void FaultyFileSystem::evict_cache() {
    const std::lock_guard lock(state_->mutex);
    for (const auto& [path, node] : state_->live)
        node->evict();
}

void FaultyFileSystem::power_off_at(std::uint64_t number) {
    const std::lock_guard lock(state_->mutex);
    state_->off_at = number;
}

void FaultyFileSystem::restart(PowerCut cut, std::uint64_t seed) {
    const std::lock_guard lock(state_->mutex);
    std::mt19937_64 random(seed);
    Names names = state_->live;
    if (cut == PowerCut::drop_unsynced) {
        names = state_->durable;
        state_->directories = state_->durable_directories;
    } else if (cut == PowerCut::mangle) {
        // Any change of a name may have reached the disk or not.
        std::set<std::string> all;
        for (const auto& [name, node] : state_->live)
            all.insert(name);
        for (const auto& [name, node] : state_->durable)
            all.insert(name);
        names.clear();
        for (const std::string& name : all) {
            const auto now = state_->live.find(name);
            const auto then = state_->durable.find(name);
            const bool take_new = random() % 2 == 0;
            const auto& from = take_new ? now : then;
            if (from != (take_new ? state_->live.end() : state_->durable.end()))
                names[name] = from->second;
        }
        // A rename is atomic: what is moved has the old name or the new one.
        const auto has = [](const Names& in, const std::shared_ptr<Node>& node) {
            return std::ranges::any_of(in, [&](const auto& item) { return item.second == node; });
        };
        for (const auto& [name, node] : state_->durable) {
            if (has(state_->live, node) && !has(names, node)) names.try_emplace(name, node);
        }
        for (const std::string& directory : state_->durable_directories) {
            state_->directories.insert(directory);
        }
    }
    Names fresh;
    Buffer before;  // of another file, or of an earlier one of that name
    for (const auto& [name, node] : names) {
        Buffer bytes = cut == PowerCut::keep_everything ? node->live
                       : cut == PowerCut::drop_unsynced
                           ? node->durable
                           : mangle(node->durable, node->live, before, random);
        if (node->live.size() > before.size() || random() % 4 == 0) before = node->live;
        fresh[name] = std::make_shared<Node>(Node{bytes, bytes});
    }
    // Names in directories that are not there any more went with them.
    std::erase_if(fresh, [&](const auto& item) {
        return !state_->directories.contains(parent_of(item.first));
    });
    state_->live = fresh;
    state_->durable = fresh;
    state_->durable_directories = state_->directories;
    state_->locked.clear();
    ++state_->generation;
    state_->fail_number = 0;
    state_->fail_kinds.clear();
    state_->off_at = state_->displaced_at = state_->syncs_fail_at = state_->read_only_at = 0;
    state_->calls = 0;
}

std::optional<Buffer> FaultyFileSystem::content(const std::string& path) const {
    const std::lock_guard lock(state_->mutex);
    const auto found = state_->live.find(path);
    if (found == state_->live.end()) return std::nullopt;
    return found->second->live;
}

void FaultyFileSystem::put(const std::string& path, Buffer content) {
    const std::lock_guard lock(state_->mutex);
    state_->live[path] = std::make_shared<Node>(Node{content, content});
    state_->durable[path] = state_->live[path];
}

std::vector<std::string> FaultyFileSystem::files() const {
    const std::lock_guard lock(state_->mutex);
    std::vector<std::string> result;
    for (const auto& [path, node] : state_->live)
        result.push_back(path);
    return result;
}

std::uint64_t FaultyFileSystem::total_bytes() const {
    const std::lock_guard lock(state_->mutex);
    std::uint64_t total = 0;
    for (const auto& [path, node] : state_->live)
        total += node->live.size();
    return total;
}

}  // namespace durability::test
