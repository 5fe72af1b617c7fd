# Install rules, in the components `daemon` (programs, configuration, manual), `development` (the library) and `fleet`.
set(durabilityd_doc_dir ${CMAKE_INSTALL_DATADIR}/doc/durabilityd)

install(TARGETS durabilityd RUNTIME DESTINATION ${CMAKE_INSTALL_SBINDIR})
install(TARGETS durabilityctl RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
if(TARGET durability-preload)
    install(TARGETS durability-preload LIBRARY DESTINATION lib/durabilityd)
endif()
configure_file(tools/build/InstallForPrefix.cmake.in ${PROJECT_BINARY_DIR}/install/InstallForPrefix.cmake @ONLY)
install(CODE "include(\"${PROJECT_BINARY_DIR}/install/InstallForPrefix.cmake\")
    durabilityd_install_daemon_files()")
install(FILES systemd/durabilityd.catalog DESTINATION lib/systemd/catalog)
install(FILES systemd/durabilityd.sysusers.conf DESTINATION lib/sysusers.d RENAME durabilityd.conf)
foreach(program durabilityd durabilityctl)
    install(FILES tools/completion/${program}.bash
            DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME ${program})
endforeach()
foreach(section 1 5 7 8)
    file(GLOB pages CONFIGURE_DEPENDS man/*.${section} man/generated/*.${section})
    list(FILTER pages EXCLUDE REGEX "/durability-fleet\\.8$")
    install(FILES ${pages} DESTINATION ${CMAKE_INSTALL_DATADIR}/man/man${section})
endforeach()
file(GLOB examples CONFIGURE_DEPENDS systemd/examples/*.conf systemd/examples/*.service config/examples/*.yaml)
install(FILES ${examples} DESTINATION ${durabilityd_doc_dir}/examples)
install(FILES README.md tools/deb/copyright DESTINATION ${durabilityd_doc_dir})
install(FILES CHANGELOG.md DESTINATION ${durabilityd_doc_dir} RENAME changelog)
if(TARGET durability-fleet)
    include(${CMAKE_CURRENT_LIST_DIR}/InstallFleet.cmake)
endif()

# The library: archive, headers, CMake package, pkg-config file, example (lib/example).
set(durability_doc_dir ${CMAKE_INSTALL_DATADIR}/doc/libdurability-dev)
set(durability_lib_dir ${CMAKE_INSTALL_LIBDIR})
if(CMAKE_LIBRARY_ARCHITECTURE AND EXISTS /etc/debian_version)
    # Where Debian looks, whatever the prefix is.
    set(durability_lib_dir lib/${CMAKE_LIBRARY_ARCHITECTURE})
endif()
set(durability_cmake_dir ${durability_lib_dir}/cmake/durability)
install(TARGETS durability EXPORT durability ARCHIVE DESTINATION ${durability_lib_dir} COMPONENT development)
install(DIRECTORY lib/include/durability DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT development)
install(EXPORT durability NAMESPACE durability:: FILE durabilityTargets.cmake DESTINATION ${durability_cmake_dir}
        COMPONENT development)
install(TARGETS durability_client EXPORT durabilityClient COMPONENT development)
install(DIRECTORY lib/client/durability DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT development)
install(EXPORT durabilityClient NAMESPACE durability:: DESTINATION ${durability_cmake_dir} COMPONENT development)
install(DIRECTORY lib/example/dds DESTINATION ${durability_doc_dir}/examples COMPONENT development)
include(CMakePackageConfigHelpers)
configure_package_config_file(tools/build/durabilityConfig.cmake.in ${PROJECT_BINARY_DIR}/install/durabilityConfig.cmake
    INSTALL_DESTINATION ${durability_cmake_dir} NO_SET_AND_CHECK_MACRO)
# A program written against one version compiles with every later one.
write_basic_package_version_file(${PROJECT_BINARY_DIR}/install/durabilityConfigVersion.cmake
    COMPATIBILITY AnyNewerVersion)
install(FILES ${PROJECT_BINARY_DIR}/install/durabilityConfig.cmake
              ${PROJECT_BINARY_DIR}/install/durabilityConfigVersion.cmake
        DESTINATION ${durability_cmake_dir} COMPONENT development)
# colcon orders and finds packages by their project name.
foreach(file Config ConfigVersion)
    file(WRITE ${PROJECT_BINARY_DIR}/install/durabilityd${file}.cmake
        "include(\"\${CMAKE_CURRENT_LIST_DIR}/../durability/durability${file}.cmake\")\n")
    install(FILES ${PROJECT_BINARY_DIR}/install/durabilityd${file}.cmake
            DESTINATION ${durability_lib_dir}/cmake/durabilityd COMPONENT development)
endforeach()
file(RELATIVE_PATH durability_pc_prefix /${durability_lib_dir}/pkgconfig /)
string(REGEX REPLACE "/$" "" durability_pc_prefix "${durability_pc_prefix}")
configure_file(tools/build/durability.pc.in ${PROJECT_BINARY_DIR}/install/durability.pc @ONLY)
install(FILES ${PROJECT_BINARY_DIR}/install/durability.pc DESTINATION ${durability_lib_dir}/pkgconfig COMPONENT development)
install(FILES lib/example/main.cpp lib/example/CMakeLists.txt DESTINATION ${durability_doc_dir}/examples
        COMPONENT development)
install(FILES tools/deb/copyright DESTINATION ${durability_doc_dir} COMPONENT development)
install(FILES CHANGELOG.md DESTINATION ${durability_doc_dir} RENAME changelog COMPONENT development)
