#include "durabilityctl/web/token.hpp"

#include "base/byte_strings.hpp"
#include "base/sha256.hpp"

#include <array>
#include <cerrno>

#include <unistd.h>

namespace durability::ctl {

Result<std::string> new_secret_path() {
    std::array<std::uint8_t, 16> octets{};
    if (::getentropy(octets.data(), octets.size()) != 0)
        return fail(Errc::io, "get random numbers", errno);
    return '/' + to_hex(octets);
}

bool has_secret_path(std::string_view target, std::string_view path) {
    return sha256(bytes_of(target.substr(0, path.size()))) == sha256(bytes_of(path));
}

}  // namespace durability::ctl
