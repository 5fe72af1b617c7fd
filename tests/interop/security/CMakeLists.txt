# DDS Security, with keystores that the tests make. Needs dumpcap(1).
file(GLOB secured_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
durabilityd_add_test(secured_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES ${secured_sources} ../harness.cpp ../instances.cpp
    LIBS durability::config durability_test_keystore peer_common)
add_dependencies(secured_test durabilityd durabilityctl peer_cyclone peer_fastdds)

foreach(part late restart)
    add_test(NAME "interop_debian_13: secured ${part}"
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../other_release.sh ${CMAKE_BINARY_DIR} trixie
            $<TARGET_FILE:secured_test> "[${part}]")
    set_tests_properties("interop_debian_13: secured ${part}"
        PROPERTIES LABELS "interop;debian_13" SKIP_RETURN_CODE 77)
endforeach()
set_property(TEST "interop_debian_13: secured restart" APPEND PROPERTY LABELS slow)
