# durabilityctl: its parts, and the program against stores that were prepared by the store itself.
durabilityd_add_test(tools_test PROGRAM tools_tests LABELS tools
    SOURCES arguments_test.cpp output_test.cpp value_text_test.cpp store_at_rest_test.cpp operator_test.cpp
        progress_test.cpp golden_test.cpp refusals_test.cpp view_test.cpp live_view_test.cpp sample_daemon.cpp wear_test.cpp
        screen_width_test.cpp setup_test.cpp web_test.cpp
    LIBS durability_ctl durability_test_fixtures
    STARTS durabilityd durabilityctl)
# Unusual topic names in rules, suggested commands and tables; network problems as the program shows them.
durabilityd_add_test(tools_network_test PROGRAM daemon_tests LABELS tools
    SOURCES keep_names_test.cpp shown_names_test.cpp network_views_test.cpp
    LIBS durability_test_fixtures
    STARTS durabilityd durabilityctl)
# The help of both programs is what completion offers.
durabilityd_add_command_test(completion LABELS tools CPU 100
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/completion.sh ${CMAKE_SOURCE_DIR} $<TARGET_FILE:durabilityctl> $<TARGET_FILE:durabilityd>)
