durabilityd_add_test(wire_test PROGRAM unit_tests LABELS unit
    SOURCES cdr_test.cpp control_test.cpp data_test.cpp header_test.cpp info_test.cpp inline_qos_test.cpp
            locator_test.cpp message_builder_test.cpp message_reader_test.cpp parameter_list_test.cpp
            parameter_value_test.cpp qos_parameters_test.cpp round_trip_test.cpp sequence_set_test.cpp truncation_test.cpp
    LIBS durability_test_wire)
