# The examples of the guides in man/. Each function case_NAME of examples.sh is a test.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS examples.sh)
file(STRINGS examples.sh cases REGEX "^case_")
list(TRANSFORM cases REPLACE "^case_([a-z0-9_]+).*" "\\1")
set(quick_examples ros2_setup ros2_nav2 networks_peers networks_ipv6 networks_server networks_easy_mode security_setup)
foreach(case IN LISTS cases)
    set(tier)
    if(case IN_LIST quick_examples)
        set(tier quick)
    endif()
    durabilityd_add_command_test("guides: ${case}" LABELS interop docs ${tier}
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples.sh ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} ${case})
endforeach()
