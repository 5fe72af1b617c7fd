# The Debian packages, from the programs and the library of this build. Nobody packs those that are instrumented.
if(NOT DURABILITYD_SANITIZE AND NOT DURABILITYD_COVERAGE AND NOT DURABILITYD_FUZZ)
    add_custom_target(tests_package ALL DEPENDS durabilityd durabilityctl durability)
    if(TARGET durability-fleet)
        add_dependencies(tests_package durability-fleet)
    endif()
    durabilityd_add_command_test(package LABELS package CPU 50 COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package.sh ${CMAKE_BINARY_DIR})
    durabilityd_add_command_test(package_debian_13 LABELS package
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/other_release.sh ${CMAKE_BINARY_DIR} trixie)
    durabilityd_add_command_test(package_systemd LABELS package CPU 50
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systemd.sh ${CMAKE_BINARY_DIR})
    durabilityd_add_command_test(package_container LABELS package CPU 50
        COMMAND ${CMAKE_SOURCE_DIR}/tests/install/dockerfile.sh ${CMAKE_BINARY_DIR}/bin)
    foreach(release bookworm trixie)
        durabilityd_add_command_test(package_fleet_${release} LABELS package CPU 25
            COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fleet_setup.sh ${CMAKE_BINARY_DIR} ${release})
    endforeach()
    # This test compares latencies, which the changing load of other tests would distort.
    set_tests_properties(package_debian_13 PROPERTIES RUN_SERIAL TRUE)
endif()
