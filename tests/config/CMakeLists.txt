durabilityd_add_test(config_test PROGRAM unit_tests LABELS unit
    SOURCES text_test.cpp schema_test.cpp loader_test.cpp ros_names_test.cpp shipped_test.cpp
        difference_test.cpp public_test.cpp rule_text_test.cpp flush_test.cpp spelling_test.cpp
    LIBS durability::config durability::base)
durabilityd_add_test(profiles_test PROGRAM unit_tests LABELS unit
    SOURCES cyclone_profile_test.cpp fastdds_profile_test.cpp
    LIBS durability::config durability::base)
