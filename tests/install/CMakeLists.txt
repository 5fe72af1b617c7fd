# The other scripts of this folder compile the product again, and are run by tools/test --all.
if(DURABILITYD_INSTALL)
    add_test(NAME install COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/install.sh ${PROJECT_BINARY_DIR})
    set_tests_properties(install PROPERTIES LABELS install SKIP_RETURN_CODE 77)
endif()
