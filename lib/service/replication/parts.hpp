// The parts of a domain's service that replication and the answers to clients work with.
#pragma once

#include "participant/participant.hpp"
#include "service/core/context.hpp"

namespace durability::service {

class Ingest;
class Replay;
class SourceTable;
class TopicManager;

struct DomainParts {
    Context& context;
    participant::Participant& ingest_side;
    participant::Participant& replay_side;
    Ingest& ingest;
    Replay& replay;
    TopicManager& topics;
    const SourceTable& sources;
};

}  // namespace durability::service
