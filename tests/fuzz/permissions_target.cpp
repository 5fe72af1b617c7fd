// A permissions document: refused with a reason, or within its limit. A grant that lets a subject
// publish or subscribe also lets it join.
#include "security/access_control/permissions.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace durability;
    using namespace durability::security;
    constexpr std::size_t limit = 64;
    const auto permissions = parse_permissions({data, size}, limit);
    if (permissions ? permissions->entries > limit : permissions.error().detail.empty())
        std::abort();
    if (!permissions) return 0;
    std::ignore = permissions->grant_of({{"CN", "/talker"}});
    for (const Grant& grant : permissions->grants) {
        const bool has_right =
            grant.may_publish(0, "rt/map", {}) || grant.may_subscribe(0, "rt/map", {"a*", "b"});
        if (has_right && !grant.may_join(0)) std::abort();
    }
    return 0;
}
