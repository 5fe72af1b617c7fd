# durability-fleet between real daemons and Debian's nats-server. Needs openssl(1) and nft(8).
if(NOT TARGET durability-fleet)
    durabilityd_add_command_test(interop/fleet LABELS interop quick
        COMMAND sh -c "echo 'SKIPPED: libnats is not installed' && exit 77")
    return()
endif()

durabilityd_add_command_test("demo: fleet" LABELS interop quick ENVIRONMENT ${demo_programs}
    COMMAND ${CMAKE_SOURCE_DIR}/tools/demo fleet)
durabilityd_add_command_test("interop/fleet: more seeds" LABELS slow CPU 50
    ENVIRONMENT DURABILITYD_SIM_SEED=3 DURABILITYD_SIM_RUNS=20 COMMAND ${interop_tests} [seeded])

set(newer_server ${CMAKE_CURRENT_SOURCE_DIR}/newer_server.sh)
foreach(part cluster servers)
    durabilityd_add_command_test("interop_debian_13: fleet ${part}" LABELS interop debian_13
        COMMAND ${newer_server} ${interop_tests} [${part}])
endforeach()

set(provisioning ${CMAKE_CURRENT_SOURCE_DIR}/provisioning.sh $<TARGET_FILE_DIR:durability-fleet>)
foreach(case lost_robot revocation_lasts revoke_fails cluster never_connected expired restart suggestions new_card new_site
             power_cut)
    durabilityd_add_command_test("fleet_provisioning: ${case}" LABELS interop COMMAND ${provisioning} ${case})
endforeach()
foreach(case lost_robot cluster)
    durabilityd_add_command_test("interop_debian_13: provisioning ${case}" LABELS interop debian_13
        COMMAND ${newer_server} ${provisioning} ${case})
endforeach()

set(with_reader ${CMAKE_CURRENT_SOURCE_DIR}/../mcap/with_reader.sh)
durabilityd_add_command_test("interop/fleet: read by npm" LABELS interop CPU 50
    COMMAND ${with_reader} npm ${CMAKE_CURRENT_BINARY_DIR}/npm ${interop_tests} [reader])
durabilityd_add_command_test("interop/fleet: read by rosbags" LABELS slow CPU 100
    COMMAND ${with_reader} rosbags ${CMAKE_CURRENT_BINARY_DIR}/rosbags ${interop_tests} [reader])

if(DURABILITYD_BENCH)
    durabilityd_add_benchmark(fleet_bench bench.cpp)
    target_link_libraries(fleet_bench PRIVATE durability_warnings durability_catch_session interop_harness)
    add_dependencies(fleet_bench durabilityd durability-fleet peer_cyclone)
endif()
