// How soon two applications discover each other, as far as a third participant can tell. Pure.
#pragma once

#include "discovery/client_marks.hpp"
#include "discovery/spdp.hpp"

namespace durability::discovery {

// Whether the writer, and a reader of that participant, match without delay if they appear then.
[[nodiscard]] bool match_at_once(const Spdp& spdp,
                                 const EndpointData& writer,
                                 const GuidPrefix& reader,
                                 MonoTime time);

}  // namespace durability::discovery
