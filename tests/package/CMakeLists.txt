# The Debian packages, from the programs and the library of this build. Nobody packs those that are instrumented.
if(NOT DURABILITYD_SANITIZE AND NOT DURABILITYD_COVERAGE AND NOT DURABILITYD_FUZZ)
    add_custom_target(tests_package ALL DEPENDS durabilityd durabilityctl durability)
    if(TARGET durability-fleet)
        add_dependencies(tests_package durability-fleet)
    endif()
    add_test(NAME package COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package.sh ${CMAKE_BINARY_DIR})
    add_test(NAME package_debian_13
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/other_release.sh ${CMAKE_BINARY_DIR} trixie)
    add_test(NAME package_systemd COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systemd.sh ${CMAKE_BINARY_DIR})
    add_test(NAME package_container COMMAND ${CMAKE_SOURCE_DIR}/tests/install/dockerfile.sh ${CMAKE_BINARY_DIR}/bin)
    set_tests_properties(package package_debian_13 package_systemd package_container
        PROPERTIES LABELS package SKIP_RETURN_CODE 77)
    foreach(release bookworm trixie)
        add_test(NAME package_fleet_${release}
            COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fleet_setup.sh ${CMAKE_BINARY_DIR} ${release})
        set_tests_properties(package_fleet_${release} PROPERTIES LABELS package SKIP_RETURN_CODE 77)
    endforeach()
    # This test compares latencies, which the changing load of other tests would distort.
    set_tests_properties(package_debian_13 PROPERTIES RUN_SERIAL TRUE)
endif()
