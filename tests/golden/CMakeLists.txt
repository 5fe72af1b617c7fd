durabilityd_add_test(golden_test PROGRAM unit_tests LABELS unit
    SOURCES captures_test.cpp messages_test.cpp parameters_test.cpp
    LIBS durability::wire)
