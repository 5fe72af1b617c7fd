#include "discovery/scope.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"

#include <algorithm>

namespace durability::discovery {

bool overlap(const Scope& left, const Scope& right) {
    const bool share_transport = (left.has_udp && right.has_udp) || (left.has_tcp && right.has_tcp);
    const bool share_discovery =
        (left.servers.empty() && right.servers.empty()) ||
        std::ranges::find_first_of(left.servers, right.servers) != left.servers.end();
    return share_transport && share_discovery;
}

Buffer encode(const Scope& scope) {
    Buffer bytes;
    ByteWriter out(bytes);
    out.u8(scope.has_udp ? 1 : 0);
    out.u8(scope.has_tcp ? 1 : 0);
    for (const ServerId server : scope.servers)
        out.u32(server);
    return bytes;
}

std::optional<Scope> decode_scope(ByteView bytes) {
    ByteReader in(bytes);
    Scope scope;
    scope.has_udp = in.u8() != 0;
    scope.has_tcp = in.u8() != 0;
    while (in.ok() && in.remaining() > 0)
        scope.servers.push_back(in.u32());
    if (!in.ok()) return std::nullopt;
    return scope;
}

}  // namespace durability::discovery
