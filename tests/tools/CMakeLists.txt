# durabilityctl: its parts, and the program against stores that were prepared by the store itself.
durabilityd_add_test(tools_test LABELS tools
    SOURCES arguments_test.cpp output_test.cpp value_text_test.cpp store_at_rest_test.cpp operator_test.cpp
        progress_test.cpp golden_test.cpp refusals_test.cpp view_test.cpp live_view_test.cpp sample_daemon.cpp wear_test.cpp
        screen_width_test.cpp
        ../support/prepared_store.cpp ../support/fake_daemon.cpp ../support/pseudo_terminal.cpp
    LIBS durability_test_processes durability_ctl util)
add_dependencies(tools_test durabilityd durabilityctl)
# Unusual topic names: in rules of the real daemon, in suggested commands, and in tables.
durabilityd_add_test(topic_names_test LABELS tools PRIVATE_NETWORK
    SOURCES keep_names_test.cpp shown_names_test.cpp ../support/fake_daemon.cpp ../support/prepared_store.cpp
    LIBS durability::control durability::store)
add_dependencies(topic_names_test durabilityd durabilityctl)
durabilityd_add_test(web_test LABELS tools SOURCES web_test.cpp LIBS durability_ctl)
# Network problems as the program shows them, and requests as browsers send them.
durabilityd_add_test(network_views_test LABELS tools PRIVATE_NETWORK
    SOURCES network_views_test.cpp ../support/fake_daemon.cpp ../support/exposition.cpp
    LIBS durability::control)
add_dependencies(network_views_test durabilityctl)
durabilityd_add_test(setup_test LABELS tools
    SOURCES setup_test.cpp ../support/fake_daemon.cpp ../support/pseudo_terminal.cpp
    LIBS durability::config durability::control util)
add_dependencies(setup_test durabilityctl durabilityd)
# The help of both programs is what completion offers.
add_test(NAME completion COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/completion.sh ${CMAKE_SOURCE_DIR}
    $<TARGET_FILE:durabilityctl> $<TARGET_FILE:durabilityd>)
set_tests_properties(completion PROPERTIES LABELS tools SKIP_RETURN_CODE 77)
