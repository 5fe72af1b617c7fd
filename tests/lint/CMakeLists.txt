# Checks of the tree itself: no compiling, seconds.
durabilityd_add_command_test(lint_layers LABELS lint
    COMMAND ${CMAKE_COMMAND} -DSOURCE_DIR=${CMAKE_SOURCE_DIR} -P ${CMAKE_CURRENT_SOURCE_DIR}/layers.cmake)
durabilityd_add_command_test(lint_text LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/text.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_advice LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/advice.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_manual_pages LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manual_pages.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_guides LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/guides.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_shell_scripts LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/shell_scripts.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_events LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/events.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_options LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/options.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_systemd_unit LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systemd_unit.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_tool LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint_tool.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_test_tool LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_tool.sh ${CMAKE_SOURCE_DIR})
durabilityd_add_command_test(lint_test_sources LABELS lint
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_sources.sh ${CMAKE_SOURCE_DIR})
