// A governance document: refused with a reason, or within its limit.
#include "security/access_control/governance.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace durability;
    using namespace durability::security;
    constexpr std::size_t limit = 32;
    const auto governance = parse_governance({data, size}, 0, limit);
    if (governance ? governance->topics.size() > limit : governance.error().detail.empty())
        std::abort();
    if (governance) std::ignore = governance->rule_for("rt/map");
    return 0;
}
