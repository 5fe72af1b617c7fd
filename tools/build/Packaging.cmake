# The Debian packages (tools/package): the component `daemon` is durabilityd, `development` is libdurability-dev, and
# `fleet` is durability-fleet.

# A package holds the programs and the library, which are built before; it need not wait for every test as well.
set(CMAKE_SKIP_INSTALL_ALL_DEPENDENCY ${DURABILITYD_DEVELOPER})

set(DURABILITYD_MAINTAINER "durabilityd maintainers <maintainers@durabilityd.invalid>" CACHE STRING
    "Maintainer field of the Debian package: who builds and hands it on")
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME durabilityd)
set(CPACK_PACKAGE_VENDOR durabilityd)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_ALL daemon development)
set(CPACK_COMPONENTS_GROUPING IGNORE)
# Each package has a synopsis of its own, in the first line of its description.
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "")
set(CPACK_DEBIAN_DAEMON_PACKAGE_NAME durabilityd)
set(CPACK_DEBIAN_DAEMON_DESCRIPTION
"durability service for DDS and ROS 2
Records what DDS writers publish with durability TRANSIENT or PERSISTENT,
and what rules name of TRANSIENT_LOCAL topics, and gives it to readers that
come late: after the writer has ended, and after the service or the machine
was restarted. Speaks RTPS, and works with Cyclone DDS and Fast DDS
without a change to the programs.

This package holds the daemon, durabilityctl to look into it and after its
store, and the manual.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libdurability-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "libexpat1-dev, libexpected-dev, libfmt-dev, libmd-dev, libssl-dev, libyaml-cpp-dev")
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION
"durability service for DDS and ROS 2, to be built into other programs
Lets a C++ program do by itself what the daemon durabilityd does: record what
DDS writers publish with durability TRANSIENT or PERSISTENT, or what it names
of TRANSIENT_LOCAL topics, and give it to readers that come late.

This package holds the static library, its headers, files for CMake and
pkg-config, and examples. It also has headers with which Cyclone DDS and
Fast DDS programs wait until their samples are stored, and drop duplicates.")
set(CPACK_STRIP_FILES ON)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_CUSTOM_INSTALL_VARIABLES durabilityd_packaging=ON)
set(CPACK_DURABILITYD_STRIP ${CMAKE_STRIP})
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE
    WORLD_READ WORLD_EXECUTE)
set(CPACK_PRE_BUILD_SCRIPTS ${PROJECT_SOURCE_DIR}/tools/deb/arrange.cmake)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(DURABILITYD_PACKAGE_REVISION 1 CACHE STRING "Debian revision of the packages")
set(CPACK_DEBIAN_PACKAGE_RELEASE ${DURABILITYD_PACKAGE_REVISION})
set(CPACK_DEBIAN_PACKAGE_MAINTAINER "${DURABILITYD_MAINTAINER}")
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_PRIORITY optional)
set(CPACK_DEBIAN_DAEMON_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_DAEMON_PACKAGE_DEPENDS "systemd | systemd-standalone-sysusers | systemd-sysusers")
set(CPACK_DEBIAN_DAEMON_PACKAGE_CONTROL_STRICT_PERMISSION ON)
foreach(file postinst prerm postrm conffiles)
    list(APPEND CPACK_DEBIAN_DAEMON_PACKAGE_CONTROL_EXTRA ${PROJECT_SOURCE_DIR}/tools/deb/${file})
endforeach()
# The Debian changelog carries the version of the packages.
string(TIMESTAMP durabilityd_build_date "%a, %d %b %Y %H:%M:%S +0000" UTC)
configure_file(tools/deb/changelog.in ${PROJECT_BINARY_DIR}/changelog.Debian @ONLY)
install(FILES ${PROJECT_BINARY_DIR}/changelog.Debian DESTINATION ${durabilityd_doc_dir})
install(FILES ${PROJECT_BINARY_DIR}/changelog.Debian DESTINATION ${durability_doc_dir} COMPONENT development)
if(TARGET durability-fleet)
    list(APPEND CPACK_COMPONENTS_ALL fleet)
    set(CPACK_DEBIAN_FLEET_PACKAGE_NAME durability-fleet)
    set(CPACK_DEBIAN_FLEET_DESCRIPTION
"fleet link for durabilityd, on NATS JetStream
Copies a robot's retained topics to a NATS JetStream server, restores them
to a new computer, and brings the site's topics to every robot.

A single robot does not need this package. The server is not part of it.")
    set(CPACK_DEBIAN_FLEET_PACKAGE_SHLIBDEPS ON)
    set(CPACK_DEBIAN_FLEET_PACKAGE_DEPENDS "durabilityd (>= ${PROJECT_VERSION}), ${CPACK_DEBIAN_DAEMON_PACKAGE_DEPENDS}")
    set(CPACK_DEBIAN_FLEET_PACKAGE_SUGGESTS nats-server)
    set(CPACK_DEBIAN_FLEET_PACKAGE_CONTROL_STRICT_PERMISSION ON)
    foreach(file postinst prerm postrm)
        list(APPEND CPACK_DEBIAN_FLEET_PACKAGE_CONTROL_EXTRA ${PROJECT_SOURCE_DIR}/tools/deb/fleet/${file})
    endforeach()
    install(FILES ${PROJECT_BINARY_DIR}/changelog.Debian DESTINATION ${durability_fleet_doc_dir} COMPONENT fleet)
endif()
include(CPack)
