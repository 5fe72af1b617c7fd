# Install rules of the component `fleet`: durability-fleet, its unit and its manual.
set(durability_fleet_doc_dir ${CMAKE_INSTALL_DATADIR}/doc/durability-fleet)

install(TARGETS durability-fleet RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT fleet)
install(FILES man/durability-fleet.8 DESTINATION ${CMAKE_INSTALL_DATADIR}/man/man8 COMPONENT fleet)
install(FILES tools/fleet/completion.bash
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME durability-fleet COMPONENT fleet)
install(FILES systemd/durability-fleet.sysusers.conf
        DESTINATION lib/sysusers.d RENAME durability-fleet.conf COMPONENT fleet)
install(FILES tools/deb/copyright DESTINATION ${durability_fleet_doc_dir} COMPONENT fleet)
install(FILES CHANGELOG.md DESTINATION ${durability_fleet_doc_dir} RENAME changelog COMPONENT fleet)
install(CODE "include(\"${PROJECT_BINARY_DIR}/install/InstallForPrefix.cmake\")
    durabilityd_install_fleet_unit()" COMPONENT fleet)

# libnats has another name in each release of a distribution, and Debian 12 has no archive of it. A portable program
# therefore brings the shared library, and the protobuf-c that this needs.
if(DURABILITYD_PORTABLE)
    find_library(DURABILITYD_PROTOBUF_C_LIBRARY libprotobuf-c.so.1)
    foreach(library ${DURABILITYD_NATS_LIBRARY} ${DURABILITYD_PROTOBUF_C_LIBRARY})
        if(library)
            execute_process(COMMAND ${CMAKE_OBJDUMP} -p ${library} OUTPUT_VARIABLE headers COMMAND_ERROR_IS_FATAL ANY)
            string(REGEX MATCH "SONAME +([^\n]+)" headers "${headers}")
            file(REAL_PATH ${library} library)
            install(FILES ${library} DESTINATION lib/durability-fleet RENAME ${CMAKE_MATCH_1} COMPONENT fleet)
        endif()
    endforeach()
endif()
