// A head from the fleet's server: what is accepted stays within the limits, gives subjects without
// wildcards, and is read again as it is written. The same bytes as a ledger.
#include "fleet/protocol/head.hpp"
#include "fleet/protocol/ledger.hpp"

#include <cstdlib>

using namespace durability;
using namespace durability::fleet;

namespace {

void require(bool condition) {
    if (!condition) std::abort();
}

void check(const std::vector<Entry>& entries) {
    for (const Entry& entry : entries) {
        require(entry.parts() > 0 && entry.parts() <= largest_state / part_size);
        require(entry.size_of_part(entry.parts() - 1) > 0);
        const std::string subject = part_subject("r1", entry, 0);
        require(subject.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.") == subject.npos);
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (const auto head = parse_head({data, size})) {
        check(head->topics);
        check(head->versions);
        check(head->spent);
        const Buffer bytes = encode_head(*head);
        require(bytes.size() > largest_head || parse_head(bytes).value() == *head);
    }
    if (const auto ledger = parse_ledger({reinterpret_cast<const char*>(data), size}))
        require(parse_ledger(encode_ledger(*ledger)) == ledger);
    return 0;
}
