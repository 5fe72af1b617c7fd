durabilityd_add_test(model_test PROGRAM unit_tests LABELS unit
    SOURCES access_list_test.cpp guid_test.cpp host_port_test.cpp locator_test.cpp qos_test.cpp ros_names_test.cpp
        rtps_time_test.cpp sample_decoder_test.cpp sequence_number_test.cpp
    LIBS durability::model)
