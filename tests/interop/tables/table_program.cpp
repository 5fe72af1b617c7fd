#include "table_program.hpp"

#include "support/places.hpp"

#include <fmt/format.h>

namespace durability::interop::tables {
namespace {

test::Launch launch_of(const World& world, Vendor vendor, Words options) {
    options.insert(options.begin(), std::to_string(world.domain()));
    return {test::program_path(fmt::format("table_{}", name(vendor))),
            std::move(options),
            {"TABLE_DATABASE=" + (world.directory() / "reader.db").string()}};
}

}  // namespace

TableProgram::TableProgram(const World& world,
                           Vendor vendor,
                           const std::string& role,
                           const Words& options)
    : ScriptedProgram(launch_of(world, vendor, options)) {
    ask(role);
}

TableProgram::~TableProgram() {
    process.close_stdin();
    std::ignore = process.wait(patience);
}

std::string TableProgram::edit(const Words& changes) {
    std::string result = ask("service 40000");
    for (const std::string& change : changes) {
        if (result == "ok") result = ask(change);
    }
    return result == "ok" ? ask("stored 40000") : result;
}

std::string TableProgram::read() {
    const std::string result = ask("history 40000");
    return result == "ok" ? ask("table") : result;
}

std::string TableProgram::await(const std::string& expected) {
    std::string table;
    std::ignore = test::wait_until([&] { return (table = ask("table")) == expected; }, patience);
    return table;
}

std::string edit(const World& world, Vendor vendor, const Words& options, const Words& changes) {
    return TableProgram(world, vendor, "writer", options).edit(changes);
}

std::string read(const World& world, Vendor vendor, const Words& options) {
    return TableProgram(world, vendor, "reader", options).read();
}

}  // namespace durability::interop::tables
