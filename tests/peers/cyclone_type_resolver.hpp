// Cyclone DDS 0.10 asks a Fast DDS 3 endpoint once for its type, and can skip the reply. The two
// then never match (rtps-interop.md, 6.7). This class repeats the request until the type is known,
// so both endpoints can announce their types, whichever starts first.
#pragma once

#include "options.hpp"

#include <stop_token>
#include <string>
#include <thread>

#include <dds/dds.h>

struct ddsi_domaingv;

namespace peer {

// Fast DDS 2 announces no types, and only Cyclone DDS 0.10 has the internal headers that are used.
#if __has_include(<fastdds/config.hpp>) && __has_include(<dds/ddsi/q_bswap.h>)
inline constexpr bool needs_type_resolver = true;
#else
inline constexpr bool needs_type_resolver = false;
#endif

// It leaves the daemon's endpoints alone, so that tests still notice a lost reply of the daemon.
class TypeResolver {
  public:
    // `participant` outlives the resolver.
    TypeResolver(dds_entity_t participant, const Options& options);

  private:
    void run(const std::stop_token& stop) const;
    void resolve(dds_builtintopic_endpoint_t& endpoint, const std::stop_token& stop) const;

    dds_entity_t participant_;
    ddsi_domaingv* domain_;
    std::string topic_;
    dds_entity_t discovered_;  // reads the endpoints of the opposite kind
    std::jthread thread_;      // last: it uses everything above
};

}  // namespace peer
