durabilityd_add_test(types_test PROGRAM unit_tests LABELS unit
    SOURCES canonical_object_test.cpp
            cyclone_test.cpp fastdds_test.cpp key_construct_test.cpp key_form_test.cpp key_layout_test.cpp key_property_test.cpp
            key_refusal_test.cpp message_definition_test.cpp type_check_test.cpp type_information_test.cpp type_library_test.cpp
            type_object_test.cpp value_plan_test.cpp value_property_test.cpp
            random_types.cpp type_model.cpp value_encoder.cpp
    LIBS durability::types)
