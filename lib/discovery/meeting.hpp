// How soon two applications discover each other, as far as a third participant can tell. Pure.
#pragma once

#include "discovery/endpoint_data.hpp"
#include "discovery/spdp.hpp"

namespace durability::discovery {

// The writer has announced that it waits for the durability service and not for its readers, so it
// may exit before it has discovered them. See durabilityd-client(7).
[[nodiscard]] bool relies_on_service(const EndpointData& writer);

// Whether the writer, and a reader of that participant, match without delay if they appear then.
[[nodiscard]] bool match_at_once(const Spdp& spdp,
                                 const EndpointData& writer,
                                 const GuidPrefix& reader,
                                 MonoTime time);

}  // namespace durability::discovery
