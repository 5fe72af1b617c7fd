// Events and remarks about datagrams and announcements that are malformed or exceed a limit.
#pragma once

#include "model/explanation.hpp"
#include "participant/participant.hpp"
#include "service/core/context.hpp"

namespace durability::service {

// Ignores events of other kinds.
void report_unusable(Context& context,
                     const participant::ParticipantEvent& event,
                     Side side,
                     Now now);
void report_ignored_policies(Context& context, const discovery::EndpointData& writer, Now now);
// Adds a remark for each endpoint of the topic whose announcement was not used, or only in part.
void remark_unusable(const discovery::Sedp& ingest,
                     const discovery::Sedp& replay,
                     TopicExplanation& result);

}  // namespace durability::service
