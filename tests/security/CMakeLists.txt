file(GLOB security_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp)
durabilityd_add_test(security_test PROGRAM unit_tests LABELS unit
    SOURCES ${security_sources}
    LIBS durability::security durability_test_keystore)
