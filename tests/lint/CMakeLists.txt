# Checks of the tree itself: no compiling, seconds.
function(add_lint name)
    add_test(NAME lint_${name} COMMAND ${ARGN})
    set_tests_properties(lint_${name} PROPERTIES LABELS lint SKIP_RETURN_CODE 77)
endfunction()

add_lint(layers ${CMAKE_COMMAND} -DSOURCE_DIR=${CMAKE_SOURCE_DIR} -P ${CMAKE_CURRENT_SOURCE_DIR}/layers.cmake)
add_lint(text ${CMAKE_CURRENT_SOURCE_DIR}/text.sh ${CMAKE_SOURCE_DIR})
add_lint(manual_pages ${CMAKE_CURRENT_SOURCE_DIR}/manual_pages.sh ${CMAKE_SOURCE_DIR})
add_lint(shell_scripts ${CMAKE_CURRENT_SOURCE_DIR}/shell_scripts.sh ${CMAKE_SOURCE_DIR})
add_lint(events ${CMAKE_CURRENT_SOURCE_DIR}/events.sh ${CMAKE_SOURCE_DIR})
add_lint(options ${CMAKE_CURRENT_SOURCE_DIR}/options.sh ${CMAKE_SOURCE_DIR})
add_lint(systemd_unit ${CMAKE_CURRENT_SOURCE_DIR}/systemd_unit.sh ${CMAKE_SOURCE_DIR})
add_lint(tool ${CMAKE_CURRENT_SOURCE_DIR}/lint_tool.sh ${CMAKE_SOURCE_DIR})
