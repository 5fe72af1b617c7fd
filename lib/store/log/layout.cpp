#include "store/log/layout.hpp"

#include "base/bytes.hpp"
#include "base/md5.hpp"
#include "base/strings.hpp"
#include "store/log/group_meta.hpp"

#include <fmt/format.h>

namespace durability::store {
namespace {

constexpr std::string_view buffer_prefix = "buffer-";

bool is_plain_name(std::string_view name) {
    return name == layout::records || name == layout::recent || name == layout::meta ||
           name == layout::checkpoint || parse_log_name(name).has_value();
}

// The suffix alone, or with "-2" and so on behind it.
bool is_numbered(std::string_view text, std::string_view suffix) {
    if (!text.starts_with(suffix)) return false;
    text.remove_prefix(suffix.size());
    if (text.empty()) return true;
    if (!text.starts_with('-')) return false;
    text.remove_prefix(1);
    return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

}  // namespace

GroupHash hash_of(const GroupKey& key) {
    Buffer encoded;
    encode_group_key(key, encoded);
    return md5(encoded);
}

std::string join(std::string_view directory, std::string_view name) {
    return fmt::format("{}/{}", directory, name);
}

std::string group_folder_name(const GroupHash& hash) {
    return to_hex(hash);
}

std::optional<GroupHash> parse_group_folder(std::string_view name) {
    return parse_hex<16>(name);
}

std::string buffer_folder_name(const GroupHash& hash) {
    return std::string(buffer_prefix) + group_folder_name(hash);
}

std::optional<GroupHash> parse_buffer_folder(std::string_view name) {
    if (!name.starts_with(buffer_prefix)) return std::nullopt;
    return parse_group_folder(name.substr(buffer_prefix.size()));
}

std::string log_name(const LogName& name) {
    return fmt::format("{}-{:08x}.log", to_hex(to_octets(name.writer)), name.segment);
}

std::optional<LogName> parse_log_name(std::string_view name) {
    constexpr std::string_view suffix = ".log";
    if (name.size() != 32 + 1 + 8 + suffix.size() || name[32] != '-' || !name.ends_with(suffix)) {
        return std::nullopt;
    }
    const auto octets = parse_group_folder(name.substr(0, 32));  // also 32 hex digits
    const std::string_view digits = name.substr(33, 8);
    if (!octets || !is_lower_hex(digits)) return std::nullopt;
    return LogName{guid_from_octets(*octets), parse_integer<std::uint32_t>(digits, 16).value()};
}

bool is_leftover(std::string_view name) {
    if (!name.ends_with(layout::temporary_suffix)) return false;
    return is_plain_name(name.substr(0, name.size() - layout::temporary_suffix.size()));
}

bool is_set_aside(std::string_view name) {
    const std::size_t at = name.rfind(layout::corrupt_suffix);
    if (at == std::string_view::npos || !is_plain_name(name.substr(0, at))) return false;
    name.remove_prefix(at);
    const std::size_t repaired = name.find(layout::repaired_suffix);
    if (repaired != std::string_view::npos &&
        !is_numbered(name.substr(repaired), layout::repaired_suffix)) {
        return false;
    }
    return is_numbered(name.substr(0, repaired), layout::corrupt_suffix);
}

bool is_repaired(std::string_view name) {
    return is_set_aside(name) && name.find(layout::repaired_suffix) != std::string_view::npos;
}

bool awaits_repair(std::string_view name) {
    return is_set_aside(name) && !is_repaired(name);
}

bool is_own_name(std::string_view name) {
    return is_plain_name(name) || is_leftover(name) || is_set_aside(name);
}

std::string_view name_before(std::string_view set_aside) {
    return set_aside.substr(0, set_aside.rfind(layout::corrupt_suffix));
}

}  // namespace durability::store
