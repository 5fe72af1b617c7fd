# The acceptance run: `tools/acceptance` builds and starts it. It knows the daemon only from outside.
if(NOT TARGET durabilityd)
    return()
endif()
add_executable(acceptance EXCLUDE_FROM_ALL
    cycles.cpp installed_daemon.cpp main.cpp pairs.cpp ports.cpp report.cpp scenarios.cpp secured_peer.cpp)
target_include_directories(acceptance PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(acceptance PRIVATE durability_warnings durability_sim_peers durability_test_processes
    durability_test_keystore nlohmann_json::nlohmann_json Boost::program_options)
target_precompile_headers(acceptance REUSE_FROM durability_test_processes)

durabilityd_add_test(acceptance_test
    PRIVATE_NETWORK
    LABELS acceptance
    BY_CASE
    SOURCES acceptance_test.cpp
    LIBS nlohmann_json::nlohmann_json
    STARTS acceptance durabilityd durabilityctl)
