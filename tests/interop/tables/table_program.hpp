// The applications of table_script.hpp, and what they do in one run. Thread-safe.
#pragma once

#include "interop/client/scripted_program.hpp"
#include "interop/harness.hpp"

namespace durability::interop::tables {

// What `durabilityctl keep Table` writes, which the writers of Fast DDS need.
inline constexpr std::string_view keep_rule = "  - { topic: Table, serve: transient_local }\n";

class TableProgram : public ScriptedProgram {
  public:
    // `role` is the command that creates its endpoint.
    TableProgram(const World& world, Vendor vendor, const std::string& role, const Words& options);
    TableProgram(const TableProgram&) = delete;
    TableProgram& operator=(const TableProgram&) = delete;
    // The program exits cleanly.
    ~TableProgram();

    // Waits for the service, makes the changes, and waits until they are stored. Returns "ok", or
    // the first other result.
    std::string edit(const Words& changes);
    // Waits for the history. Returns the table, or the wait's result if that is a failure.
    std::string read();
    // The table once it is `expected`, or when patience ends.
    std::string await(const std::string& expected);
};

// The same in a program that exits afterwards.
std::string edit(const World& world, Vendor vendor, const Words& options, const Words& changes);
std::string read(const World& world, Vendor vendor, const Words& options);

}  // namespace durability::interop::tables
