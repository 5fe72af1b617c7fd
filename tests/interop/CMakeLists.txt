# The real daemon between the stock peers of ../peers, in a private network namespace.
if(NOT TARGET durabilityd)
    message(STATUS "No durabilityd target: the interop suite is left out")
    return()
endif()

file(GLOB interop_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
durabilityd_add_test(interop_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES ${interop_sources}
    LIBS durability::base)
target_include_directories(interop_test PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
add_dependencies(interop_test durabilityd durabilityctl peer_cyclone peer_fastdds)

file(GLOB suites CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(suite IN LISTS suites)
    cmake_path(GET suite PARENT_PATH folder)
    add_subdirectory(${folder})
endforeach()

set(page_programs cyclone examples)
# The page's commands are for Fast DDS 2.
if(EXISTS /usr/include/fastrtps)
    list(APPEND page_programs fast)
endif()
add_dependencies(tests_interop durability)
foreach(program IN LISTS page_programs)
    add_test(NAME "interop_plain_dds_page: ${program}"
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/plain_dds_page.sh ${CMAKE_BINARY_DIR} ${program})
    set_tests_properties("interop_plain_dds_page: ${program}" PROPERTIES LABELS interop SKIP_RETURN_CODE 77)
endforeach()

# Some cases of interop_test once more with the Cyclone DDS and Fast DDS of Debian 13. Without a daemon those two do not know
# all types of each other.
foreach(part pairs keys lifecycle ros)
    add_test(NAME "interop_debian_13: ${part}"
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/other_release.sh ${CMAKE_BINARY_DIR} trixie
            $<TARGET_FILE:interop_test> "[${part}]~without a daemon*")
    set_tests_properties("interop_debian_13: ${part}" PROPERTIES LABELS "interop;debian_13" SKIP_RETURN_CODE 77)
endforeach()
foreach(part modes server)
    add_test(NAME "interop_debian_13: ${part}"
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/other_release.sh ${CMAKE_BINARY_DIR} trixie
            $<TARGET_FILE:topologies_test> "[${part}]")
    set_tests_properties("interop_debian_13: ${part}" PROPERTIES LABELS "interop;debian_13" SKIP_RETURN_CODE 77)
endforeach()
set_property(TEST "interop_debian_13: keys" "interop_debian_13: lifecycle" "interop_debian_13: modes"
    APPEND PROPERTY LABELS slow)

# Samples of every size with the socket buffers of a stock Ubuntu. tools/test --all runs every case that way.
if(DURABILITYD_BENCH)
    add_dependencies(interop_test small_socket_buffers)
    add_test(NAME interop_small_buffers COMMAND interop_test "samples of every size*")
    set_tests_properties(interop_small_buffers PROPERTIES LABELS interop SKIP_RETURN_CODE 77
        ENVIRONMENT LD_PRELOAD=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/libsmall_socket_buffers.so)
endif()
