file(GLOB service_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp)
durabilityd_add_test(durability_service_test PROGRAM unit_tests LABELS unit
    SOURCES ${service_tests}
    LIBS durability::service durability_test_wire)
