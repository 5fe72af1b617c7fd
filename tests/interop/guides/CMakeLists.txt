# The examples of the guides in man/. Each function case_NAME of examples.sh is a test.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS examples.sh)
file(STRINGS examples.sh cases REGEX "^case_")
list(TRANSFORM cases REPLACE "^case_([a-z0-9_]+).*" "\\1")
foreach(case IN LISTS cases)
    add_test(NAME "guides: ${case}" COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples.sh ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} ${case})
    set_tests_properties("guides: ${case}" PROPERTIES LABELS interop SKIP_RETURN_CODE 77)
endforeach()
