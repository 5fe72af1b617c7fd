# The state in which late readers of plain DDS programs end, and what the daemon says when it is incomplete.
file(GLOB state_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
durabilityd_add_test(state_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES ${state_sources} ../harness.cpp
    LIBS durability::base)
add_dependencies(state_test durabilityd durabilityctl peer_cyclone peer_fastdds)

add_test(NAME "demo: robot" COMMAND ${CMAKE_SOURCE_DIR}/tools/demo)
add_test(NAME "demo: dds" COMMAND ${CMAKE_SOURCE_DIR}/tools/demo dds)
set_tests_properties("demo: robot" "demo: dds" PROPERTIES LABELS interop
    ENVIRONMENT DURABILITYD_DEMO_PROGRAMS=${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
