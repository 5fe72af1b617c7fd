# durability-fleet between real daemons and Debian's nats-server. Needs openssl(1) and nft(8).
if(NOT TARGET durability-fleet)
    add_test(NAME fleet_test COMMAND sh -c "echo 'SKIPPED: libnats is not installed'; exit 77")
    set_tests_properties(fleet_test PROPERTIES LABELS interop SKIP_RETURN_CODE 77)
    return()
endif()
durabilityd_add_test(fleet_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES computer.cpp fault_test.cpp fleet_test.cpp nats_server.cpp rights_test.cpp ../harness.cpp
            ../security/secured_world.cpp
    LIBS durability::control durability_test_keystore nlohmann_json::nlohmann_json)
add_dependencies(fleet_test durabilityd durabilityctl durability-fleet peer_cyclone peer_fastdds)

add_test(NAME "interop_debian_13: fleet cluster"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/newer_server.sh $<TARGET_FILE:fleet_test> "[cluster]")
set_tests_properties("interop_debian_13: fleet cluster" PROPERTIES LABELS "interop;debian_13" SKIP_RETURN_CODE 77)

if(DURABILITYD_BENCH)
    add_executable(fleet_bench bench.cpp computer.cpp nats_server.cpp ../harness.cpp)
    target_include_directories(fleet_bench PRIVATE ${CMAKE_SOURCE_DIR}/tests)
    target_link_libraries(fleet_bench PRIVATE durability_warnings durability_test_processes durability_fleet_program)
    add_dependencies(fleet_bench durabilityd durability-fleet peer_cyclone)
endif()
