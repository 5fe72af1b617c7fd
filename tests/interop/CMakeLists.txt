# The real daemon between the stock peers of ../peers, in a private network namespace. Every *_test.cpp below this folder
# is part of interop_tests.
if(NOT TARGET durabilityd)
    message(STATUS "No durabilityd target: the interop suite is left out")
    return()
endif()

file(GLOB_RECURSE harness CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
set(libraries durability::service durability::state durability_stories durability_test_keystore peer_common
    nlohmann_json::nlohmann_json PkgConfig::LIBLZ4)
set(quick_programs durabilityd durabilityctl peer_cyclone peer_fastdds ros_node_cyclone ros_node_fastdds hot_standby order_log)
if(TARGET durability-fleet)
    list(APPEND libraries durability_fleet_program ${DURABILITYD_NATS_LIBRARY})
    list(APPEND quick_programs durability-fleet)
else()
    list(FILTER harness EXCLUDE REGEX "/interop/fleet/[^/]*$")
endif()
set(cases ${harness})
list(FILTER cases INCLUDE REGEX "_test\\.cpp$")
# The others have a main().
list(FILTER harness EXCLUDE REGEX "(_test|_client|/released_reader|/bench)\\.cpp$")
durabilityd_add_test_library(interop_harness SOURCES ${harness} LIBS ${libraries})

# The first tier compiles only the files that have a case with the tag [quick].
set(quick_cases)
foreach(file IN LISTS cases)
    file(STRINGS ${file} tagged REGEX "\\[quick\\]")
    if(tagged)
        list(APPEND quick_cases ${file})
    endif()
endforeach()
durabilityd_add_test_library(interop_quick_cases TYPE OBJECT SOURCES ${quick_cases} LIBS interop_harness)
durabilityd_add_test_program(interop_quick_tests PRIVATE_NETWORK)
target_link_libraries(interop_quick_tests PRIVATE interop_quick_cases)
add_dependencies(interop_quick_tests ${quick_programs})
durabilityd_register_cases(interop_quick_tests SOURCES ${quick_cases} LABELS interop quick BY_CASE WITH quick)

set(other_cases ${cases})
list(REMOVE_ITEM other_cases ${quick_cases})
durabilityd_add_test_library(interop_cases TYPE OBJECT SOURCES ${other_cases} LIBS interop_harness durability_test_fixtures)
if(TARGET durability-fleet)
    target_include_directories(interop_cases SYSTEM PRIVATE ${DURABILITYD_NATS_INCLUDE})
endif()
durabilityd_add_test_program(interop_tests PRIVATE_NETWORK)
target_link_libraries(interop_tests PRIVATE interop_quick_cases interop_cases)
add_dependencies(interop_tests ${quick_programs} client_cyclone client_fastdds table_cyclone table_fastdds released_reader)
durabilityd_register_cases(interop_tests SOURCES ${cases} LABELS interop BY_CASE WITHOUT quick)
set(interop_tests $<TARGET_FILE:interop_tests>)

set(demo_programs DURABILITYD_DEMO_PROGRAMS=${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
durabilityd_add_command_test("demo: robot" LABELS interop quick ENVIRONMENT ${demo_programs} COMMAND ${CMAKE_SOURCE_DIR}/tools/demo)
durabilityd_add_command_test("demo: dds" LABELS interop quick ENVIRONMENT ${demo_programs} COMMAND ${CMAKE_SOURCE_DIR}/tools/demo dds)

foreach(folder client fleet guides tables upgrade)
    add_subdirectory(${folder})
endforeach()

add_dependencies(tests_interop durability)
foreach(program cyclone fast examples)
    durabilityd_add_command_test("interop_plain_dds_page: ${program}" LABELS interop docs CPU 100
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/plain_dds_page.sh ${CMAKE_BINARY_DIR} ${program})
endforeach()

# Exported files in readers by other authors. with_reader.sh installs the reader first, outside the test's network namespace.
set(with_reader ${CMAKE_CURRENT_SOURCE_DIR}/mcap/with_reader.sh)
durabilityd_add_command_test("interop/mcap: read by npm" LABELS interop CPU 50
    COMMAND ${with_reader} npm ${CMAKE_CURRENT_BINARY_DIR}/npm ${interop_tests} [npm])
durabilityd_add_command_test("interop/mcap: read by rosbags" LABELS slow CPU 100
    COMMAND ${with_reader} rosbags ${CMAKE_CURRENT_BINARY_DIR}/rosbags ${interop_tests} [rosbags])

durabilityd_add_command_test("interop/oracle: more scenarios" LABELS slow CPU 200
    ENVIRONMENT DURABILITYD_SIM_SEED=37 DURABILITYD_SIM_RUNS=120 COMMAND ${interop_tests} [oracle])
durabilityd_add_command_test("interop/stories: 300 stories" LABELS slow CPU 200
    ENVIRONMENT DURABILITYD_SIM_RUNS=300 COMMAND ${interop_tests} [seeds],[vendors])
durabilityd_add_command_test("interop/stories: 300 stories with two daemons" LABELS slow CPU 200
    ENVIRONMENT DURABILITYD_SIM_RUNS=300 COMMAND ${interop_tests} [redundancy])

durabilityd_add_command_test("interop/tables: 300 stories" LABELS slow CPU 200
    ENVIRONMENT DURABILITYD_SIM_RUNS=300 COMMAND ${interop_tests} [table_stories])

durabilityd_add_command_test("interop/large_maps: 512 MiB" LABELS slow CPU 200 COMMAND ${interop_tests} [largest_map])

# Some cases once more with the Cyclone DDS and Fast DDS of Debian 13.
function(add_debian_13_test name spec)
    durabilityd_add_command_test("interop_debian_13: ${name}" LABELS interop debian_13 ${ARGN} CPU 25
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/other_release.sh ${CMAKE_BINARY_DIR} trixie ${interop_tests} ${spec})
endfunction()
# Without a daemon those two do not know all types of each other.
add_debian_13_test(pairs "[pairs]~without a daemon*")
add_debian_13_test(ros "[ros]")
add_debian_13_test(keys "[keys]~without a daemon*" slow)
add_debian_13_test(lifecycle "[lifecycle]~without a daemon*" slow)
add_debian_13_test(server "[server]")
add_debian_13_test(modes "[modes]" slow)
add_debian_13_test(ipv6 "[ipv6]" slow)
add_debian_13_test("secured late" "[in:interop/security][late]")
add_debian_13_test("secured restart" "[in:interop/security][restart]" slow)

# Likewise with Fast DDS 3.6, which ROS 2 Lyrical ships: a few short cases for CI, and whole suites for the release gate.
set(with_fastdds_3_6 ${CMAKE_CURRENT_SOURCE_DIR}/other_release.sh ${CMAKE_BINARY_DIR} fastdds-3.6)
function(add_fastdds_3_6_test name spec)
    durabilityd_add_command_test("interop_fastdds_3_6: ${name}" LABELS interop fastdds_3_6 ${ARGN} CPU 25
        COMMAND ${with_fastdds_3_6} ${interop_tests} ${spec})
endfunction()
add_fastdds_3_6_test("type lookup" "[fastdds_3]")
add_fastdds_3_6_test("two daemons" "[redundancy]" slow)
add_fastdds_3_6_test(depth "[announced_depth]")
add_fastdds_3_6_test("crash cover" "a killed publisher is served before its lease expires*")
add_fastdds_3_6_test("sample sizes" "samples of every size*")
add_fastdds_3_6_test("key types" "keep last 1 keeps the newest sample of each instance*")
add_fastdds_3_6_test("secured late" "[in:interop/security][late]")
add_fastdds_3_6_test(server "a client with a best-effort reader is served")
foreach(suite history_test keys_test large_maps_test lifecycle_test matrix_test peers_test qos_test readers_test ros_test secured_test ipv6 state
        no_harm/crash_cover_test no_harm/discovery_test no_harm/history_test no_harm/outdated_test no_harm/parts_test
        security/late_reader_test security/restart_test topologies/discovery_server_test topologies/modes_test)
    add_fastdds_3_6_test(${suite} "[in:interop/${suite}]~[.]" slow)
endforeach()
durabilityd_add_command_test("interop_fastdds_3_6: plain DDS page" LABELS interop fastdds_3_6 slow CPU 100
    COMMAND ${with_fastdds_3_6} ${CMAKE_CURRENT_SOURCE_DIR}/plain_dds_page.sh ${CMAKE_BINARY_DIR} fast)

# Samples of every size with the socket buffers of a stock Ubuntu. tools/test --all runs every case that way.
if(DURABILITYD_BENCH)
    add_dependencies(interop_quick_tests small_socket_buffers)
    add_dependencies(interop_tests small_socket_buffers)
    durabilityd_add_command_test(interop_small_buffers LABELS interop CPU 50
        ENVIRONMENT LD_PRELOAD=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/libsmall_socket_buffers.so
        COMMAND ${interop_tests} "samples of every size*")
endif()
