durabilityd_add_test(control_test PROGRAM unit_tests LABELS unit
    SOURCES protocol_test.cpp explanation_test.cpp client_test.cpp reload_test.cpp metrics_test.cpp shown_test.cpp
        visitor_test.cpp
    LIBS durability::control nlohmann_json::nlohmann_json)
