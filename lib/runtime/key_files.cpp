#include "runtime/key_files.hpp"

#include "base/regular_file.hpp"
#include "base/replace_file.hpp"
#include "runtime/machine_id.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <filesystem>

#include <sys/stat.h>

namespace durability::runtime {
namespace {

constexpr std::size_t max_key_file = 64U << 20U;

Buffer read_key_file(const std::filesystem::path& path) {
    const std::string content = read_regular(path, max_key_file).value_or("");
    return {content.begin(), content.end()};
}

}  // namespace

KeyFiles::KeyFiles(const std::string& runtime_directory, std::uint32_t domain)
    : folder_(fmt::format("{}/{}.keys", runtime_directory, domain)),
      secret_name_("secret-" + boot_id()) {}

std::string KeyFiles::folder_of(service::Side side) const {
    return fmt::format("{}/{}", folder_, name(side));
}

std::optional<security::StoredKeys> KeyFiles::resume(service::Side side,
                                                     const GuidPrefix& prefix,
                                                     const security::Credentials& credentials) {
    const std::filesystem::path folder = folder_of(side);
    const auto secret = security::next_secret(read_key_file(folder / secret_name_));
    if (!secret || secret->prefix != prefix || secret->fingerprint != credentials.fingerprint())
        return std::nullopt;
    security::StoredKeys keys{*secret};
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder, error), end; entry != end;
         entry.increment(error)) {
        const std::string name = entry->path().filename();
        if (name != secret_name_ && !name.starts_with('.'))
            keys.records[name] = read_key_file(entry->path());
    }
    if (error || !write(side, secret_name_, security::encode_secret(*secret))) return std::nullopt;
    is_kept_[side] = true;
    return keys;
}

Status KeyFiles::begin(service::Side side, const security::OwnSecret& secret) {
    remove(side);
    for (const std::string& folder : {folder_, folder_of(side)}) {
        if (::mkdir(folder.c_str(), S_IRWXU) != 0) {
            if (errno == EEXIST && folder == folder_) continue;
            return fail(Errc::io, "create " + folder, errno);
        }
    }
    is_kept_[side] = true;
    return write(side, secret_name_, security::encode_secret(secret));
}

Status KeyFiles::save(service::Side side, const security::KeyRecords& records) {
    // A finished handshake is written after its link, so that a crash in between loses neither.
    for (auto record = records.rbegin(); record != records.rend() && is_kept_[side]; ++record) {
        if (auto written = write(side, record->first, record->second); !written) return written;
    }
    return {};
}

Status KeyFiles::write(service::Side side, const std::string& name, ByteView content) {
    const std::string path = fmt::format("{}/{}", folder_of(side), name);
    if (content.empty()) {
        std::error_code ignored;
        std::filesystem::remove(path, ignored);
        return {};
    }
    const std::string_view text(reinterpret_cast<const char*>(content.data()), content.size());
    Status written = replace_file(path, text, {S_IRUSR | S_IWUSR});
    if (!written) remove(side);
    return written;
}

void KeyFiles::remove(service::Side side) {
    is_kept_[side] = false;
    std::error_code ignored;
    // The secret first: without it the other files mean nothing.
    std::filesystem::remove(std::filesystem::path(folder_of(side)) / secret_name_, ignored);
    std::filesystem::remove_all(folder_of(side), ignored);
}

}  // namespace durability::runtime
