file(GLOB rtps_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp)
durabilityd_add_test(rtps_test PROGRAM unit_tests LABELS unit
    SOURCES ${rtps_tests} fixture.cpp
    LIBS durability::rtps durability_test_wire)
