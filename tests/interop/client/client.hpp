// A scripted application that uses the client headers.
#pragma once

#include "interop/client/scripted_program.hpp"
#include "interop/harness.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::client_wire {

// See script.hpp.
class Client : public ScriptedProgram {
  public:
    Client(const World& world,
           Vendor vendor,
           const std::string& role,
           const std::string& enclave = "",
           const Words& environment = {})
        : ScriptedProgram({test::program_path(fmt::format("client_{}", name(vendor))),
                           {std::to_string(world.domain()), enclave},
                           environment}) {
        REQUIRE(ask(role) == "ok");
    }
    std::string service() { return ask("service 60000"); }
    std::string stored() { return ask("stored 60000"); }
    std::string store(int id, int size = 8) {
        REQUIRE(service() == "ok");
        ask(fmt::format("write {} {}", id, size));
        return stored();
    }
    // Waits for the history, and returns how many values the reader has had by then.
    int history() {
        REQUIRE(ask("history 60000") == "ok");
        taken += ask("take");
        return count(":new") + count(":older");
    }
    void await_matches(int count) {
        REQUIRE(
            test::wait_until([&] { return ask("matched") == std::to_string(count); }, patience));
    }
    // Takes until `part` has come `times` times in all.
    void await(std::string_view part, int times = 1) {
        const auto has_come = [&] {
            taken += ask("take");
            return count(part) >= times;
        };
        const bool is_there = test::wait_until(has_come, 60s);
        CAPTURE(part, taken);
        REQUIRE(is_there);
    }
    [[nodiscard]] int count(std::string_view part) const {
        int found = 0;
        for (auto at = taken.find(part); at != std::string::npos; at = taken.find(part, at + 1))
            ++found;
        return found;
    }
    void end() {
        process.close_stdin();
        REQUIRE(process.wait(patience).value().status == 0);
    }

    std::string taken;
};

inline std::string table_rule(std::string_view contract = "history: keep_all") {
    return fmt::format("  - {{ topic: Table, serve: transient_local, contract: {{ {} }} }}\n",
                       contract);
}

}  // namespace durability::interop::client_wire
