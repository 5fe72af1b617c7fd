file(GLOB participant_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp)
durabilityd_add_test(participant_test PROGRAM unit_tests LABELS unit
    SOURCES ${participant_tests} fixture.cpp
    LIBS durability::participant durability_test_wire)
