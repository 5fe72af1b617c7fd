// What the parts of a domain's service share, for a test of one part.
#pragma once

#include "base/time.hpp"
#include "service/core/context.hpp"

#include <chrono>
#include <deque>

namespace durability::test {

struct ServiceContext {
    Config config;
    service::EventLog events;
    std::deque<store::Command> commands;
    service::EntityIds entities;
    service::ServedGroups groups;
    service::Context context{config, 0, events, commands, entities, groups};
    Now now{MonoTime{std::chrono::seconds{100}}, WallTime{std::chrono::seconds{1'800'000'000}}};
};

}  // namespace durability::test
