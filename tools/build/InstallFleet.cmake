# Install rules of the component `fleet`: durability-fleet, its unit and its manual.
set(durability_fleet_doc_dir ${CMAKE_INSTALL_DATADIR}/doc/durability-fleet)

install(TARGETS durability-fleet RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT fleet)
install(FILES man/generated/durability-fleet.8 DESTINATION ${CMAKE_INSTALL_DATADIR}/man/man8 COMPONENT fleet)
install(FILES tools/fleet/completion.bash
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME durability-fleet COMPONENT fleet)
install(FILES systemd/durability-fleet.sysusers.conf
        DESTINATION lib/sysusers.d RENAME durability-fleet.conf COMPONENT fleet)
install(FILES tools/deb/copyright DESTINATION ${durability_fleet_doc_dir} COMPONENT fleet)
install(FILES config/fleet/fleet.yaml DESTINATION ${durability_fleet_doc_dir}/examples COMPONENT fleet)
install(FILES CHANGELOG.md DESTINATION ${durability_fleet_doc_dir} RENAME changelog COMPONENT fleet)
install(CODE "include(\"${PROJECT_BINARY_DIR}/install/InstallForPrefix.cmake\")
    durabilityd_install_fleet_unit()" COMPONENT fleet)

# libnats has another name in each release of a distribution, and Debian 12 has no archive of it. A portable program
# therefore brings the shared library. What that needs, OpenSSL and protobuf-c, has one name everywhere.
if(DURABILITYD_PORTABLE)
    execute_process(COMMAND ${CMAKE_OBJDUMP} -p ${DURABILITYD_NATS_LIBRARY} OUTPUT_VARIABLE headers COMMAND_ERROR_IS_FATAL ANY)
    file(REAL_PATH ${DURABILITYD_NATS_LIBRARY} library)
    string(REGEX MATCH "SONAME +([^\n]+)" headers "${headers}")
    install(FILES ${library} DESTINATION lib/durability-fleet RENAME ${CMAKE_MATCH_1} COMPONENT fleet)
endif()
