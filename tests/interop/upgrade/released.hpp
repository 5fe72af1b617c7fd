// Access to the fixtures of tests/released.
#pragma once

#include "interop/harness.hpp"

#include <set>
#include <string>
#include <string_view>

namespace durability::interop {

using Lines = std::multiset<std::string>;

// The lines of a file under tests/released that begin with `prefix`.
Lines released_lines(const std::string& file, std::string_view prefix = "");

Words split_words(const std::string& text);

// The store.yaml with which a release, or a store of it, was recorded.
std::string released_config(const std::string& release);

// A world with store.yaml and an unpacked store, such as "b994c7c/store-sigterm".
struct ReleasedWorld : World {
    explicit ReleasedWorld(const std::string& store);
};

// Runs a TRANSIENT_LOCAL publisher until `readers` readers, the daemon's included, have
// acknowledged its samples.
std::unique_ptr<test::Process> publish(const World& world,
                                       Vendor vendor,
                                       const std::string& options,
                                       int readers = 1);

// Checks that a late reader of each topic gets what its `served` line of store-*.txt says.
void check_served(const World& world, const Lines& expected);

}  // namespace durability::interop
