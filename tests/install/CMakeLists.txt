# The other scripts of this folder compile the product again, and are run by tools/test --all.
if(DURABILITYD_INSTALL)
    durabilityd_add_command_test(install LABELS install COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/install.sh ${PROJECT_BINARY_DIR})
    durabilityd_add_command_test(install_opt LABELS install
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/opt_prefix.sh ${PROJECT_BINARY_DIR})
endif()
durabilityd_add_command_test(one_build LABELS install CPU 100 COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/one_build.sh)
