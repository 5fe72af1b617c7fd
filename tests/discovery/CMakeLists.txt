durabilityd_add_test(discovery_test PROGRAM unit_tests LABELS unit
    SOURCES
        endpoint_data_test.cpp
        ipv6_test.cpp
        join_policy_test.cpp
        locator_choice_test.cpp
        matching_test.cpp
        mismatch_test.cpp
        named_address_test.cpp
        participant_data_test.cpp
        peer_facts_test.cpp
        sedp_test.cpp
        server_link_test.cpp
        socket_poll_pace_test.cpp
        spdp_test.cpp
        stranger_budget_test.cpp
        type_answers_test.cpp
        type_lookup_message_test.cpp
        type_lookup_test.cpp
        type_queries_test.cpp
        usable_locators_test.cpp
    LIBS durability::discovery)
