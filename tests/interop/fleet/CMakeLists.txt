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
    SOURCES computer.cpp fault_test.cpp fleet_test.cpp nats_server.cpp rights_test.cpp setup_test.cpp versions_test.cpp
            one_way_test.cpp pins_test.cpp ../networks.cpp ../no_harm/host.cpp
            ../faults.cpp ../harness.cpp ../security/secured_world.cpp ../../support/pseudo_terminal.cpp
    LIBS durability_fleet_program durability_test_keystore PkgConfig::LIBLZ4)
add_dependencies(fleet_test durabilityd durabilityctl durability-fleet peer_cyclone peer_fastdds)

add_test(NAME "fleet_test: more seeds" COMMAND fleet_test "[seeded]")
set_tests_properties("fleet_test: more seeds" PROPERTIES LABELS slow ENVIRONMENT "DURABILITYD_SIM_SEED=3;DURABILITYD_SIM_RUNS=20")

add_test(NAME "demo: fleet" COMMAND ${CMAKE_SOURCE_DIR}/tools/demo fleet)
set_tests_properties("demo: fleet" PROPERTIES LABELS interop
    ENVIRONMENT DURABILITYD_DEMO_PROGRAMS=${CMAKE_RUNTIME_OUTPUT_DIRECTORY})

foreach(part cluster servers)
    add_test(NAME "interop_debian_13: fleet ${part}"
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/newer_server.sh $<TARGET_FILE:fleet_test> "[${part}]")
    set_tests_properties("interop_debian_13: fleet ${part}" PROPERTIES LABELS "interop;debian_13" SKIP_RETURN_CODE 77)
endforeach()

set(provisioning ${CMAKE_CURRENT_SOURCE_DIR}/provisioning.sh $<TARGET_FILE_DIR:durability-fleet>)
foreach(case lost_robot revocation_lasts revoke_fails cluster never_connected expired restart suggestions)
    add_test(NAME "fleet_provisioning: ${case}" COMMAND ${provisioning} ${case})
    set_tests_properties("fleet_provisioning: ${case}" PROPERTIES LABELS interop SKIP_RETURN_CODE 77)
endforeach()
foreach(case lost_robot cluster)
    add_test(NAME "interop_debian_13: provisioning ${case}"
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/newer_server.sh ${provisioning} ${case})
    set_tests_properties("interop_debian_13: provisioning ${case}" PROPERTIES LABELS "interop;debian_13" SKIP_RETURN_CODE 77)
endforeach()

foreach(reader npm rosbags)
    add_test(NAME "fleet_test: read by ${reader}"
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../mcap/with_reader.sh ${reader} ${CMAKE_CURRENT_BINARY_DIR}/${reader}
            $<TARGET_FILE:fleet_test> "[reader]")
endforeach()
set_tests_properties("fleet_test: read by npm" PROPERTIES LABELS interop SKIP_RETURN_CODE 77)
set_tests_properties("fleet_test: read by rosbags" PROPERTIES LABELS slow SKIP_RETURN_CODE 77)

if(DURABILITYD_BENCH)
    durabilityd_add_benchmark(fleet_bench bench.cpp computer.cpp nats_server.cpp ../harness.cpp ../networks.cpp ../no_harm/host.cpp)
    target_include_directories(fleet_bench PRIVATE ${CMAKE_SOURCE_DIR}/tests)
    target_link_libraries(fleet_bench PRIVATE durability_warnings durability_test_processes durability_fleet_program)
    add_dependencies(fleet_bench durabilityd durability-fleet peer_cyclone)
endif()
