# Applications of others: for the simulated world, and on sockets for the acceptance run and the benchmarks.
add_library(durability_sim_peers STATIC
    application.cpp cyclone_proxy.cpp forgeries.cpp model_writer.cpp sample.cpp udp_peers.cpp)
target_include_directories(durability_sim_peers PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(durability_sim_peers PUBLIC durability::participant PRIVATE durability_warnings)
target_precompile_headers(durability_sim_peers REUSE_FROM durability_test_processes)

# The daemon in a simulated world: scenarios, one file each, and schedules made at random.
file(GLOB days CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/days/*.cpp)
add_library(durability_sim_world STATIC
    ${days}
    enclaves.cpp
    sim_daemon.cpp
    world.cpp
    ../support/faulty_file_system.cpp
    ../support/ros_graph.cpp
    ../support/sim_network.cpp)
target_link_libraries(durability_sim_world
    PUBLIC durability_sim_peers durability::service durability_test_keystore Catch2::Catch2 PRIVATE durability_warnings)
target_precompile_headers(durability_sim_world REUSE_FROM durability_test_processes)
durabilityd_optimize_model(durability_sim_peers durability_sim_world)

file(GLOB scenarios CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp)
list(FILTER scenarios EXCLUDE REGEX "/oracle_test.cpp$")
if(DURABILITYD_SANITIZE)
    # Instrumented code is ten times slower; the schedules are the same, only fewer. `tools/test --all` plays more.
    set(sanitized_run DURABILITYD_SIM_RUNS=20)
    # The injected faults test the oracle itself, which the release build does.
    set(oracle_filter FILTER "~[injected]")
endif()
durabilityd_add_test(durability_sim_test LABELS sim SHARDS 2
    ENVIRONMENT ${sanitized_run}
    SOURCES ${scenarios}
    LIBS durability_sim_world)
add_test(NAME "durability_sim_test: more schedules"
    COMMAND nice -n 19 $<TARGET_FILE:durability_sim_test> "[days],[two_robots]")
set_tests_properties("durability_sim_test: more schedules" PROPERTIES LABELS slow ENVIRONMENT DURABILITYD_SIM_RUNS=2000)

# Generated scenarios, judged by the model of ../oracle.
durabilityd_add_test(durability_oracle_test LABELS sim SHARDS 1 ${oracle_filter}
    ENVIRONMENT ${sanitized_run}
    SOURCES oracle_player.cpp oracle_test.cpp
    LIBS durability_oracle durability_sim_world)
add_test(NAME "durability_oracle_test: more scenarios" COMMAND nice -n 19 $<TARGET_FILE:durability_oracle_test> "[scenarios]")
set_tests_properties("durability_oracle_test: more scenarios" PROPERTIES LABELS slow ENVIRONMENT DURABILITYD_SIM_RUNS=10000)
