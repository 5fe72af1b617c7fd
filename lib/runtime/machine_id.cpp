#include "runtime/machine_id.hpp"

#include "base/md5.hpp"
#include "base/regular_file.hpp"

#include <sstream>

namespace durability::runtime {
namespace {

// The first word; empty where there is none.
std::string word_in(const std::string& path) {
    constexpr std::size_t most = 256;
    std::string word;
    std::istringstream(read_regular(path, most).value_or("")) >> word;
    return word;
}

}  // namespace

std::string boot_id(const std::string& root) {
    return word_in(root + "/proc/sys/kernel/random/boot_id");
}

Buffer machine_id(const std::string& root) {
    std::string id = word_in(root + "/etc/machine-id");
    // systemd writes "uninitialized" while the first boot is not over.
    if (id.size() != 32) id = boot_id(root);
    // Not by way of /proc/device-tree, which systemd hides (ProcSubset=pid).
    const std::string board = word_in(root + "/sys/firmware/devicetree/base/serial-number");
    const std::string all = "durabilityd " + id + " " + board;
    const auto hash = md5({reinterpret_cast<const std::uint8_t*>(all.data()), all.size()});
    return {hash.begin(), hash.end()};
}

}  // namespace durability::runtime
