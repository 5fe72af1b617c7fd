# Runs on the staged trees before they are packed: what Debian wants elsewhere, compressed, and without debug symbols.
set(root ${CPACK_TEMPORARY_INSTALL_DIRECTORY})
file(RENAME ${root}/daemon/usr/etc ${root}/daemon/etc)
# durabilityctl setup edits the main file, so it must not be a conffile. postinst installs it from this template.
file(MAKE_DIRECTORY ${root}/daemon/usr/share/durabilityd)
file(CHMOD ${root}/daemon/usr/share/durabilityd PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ
    GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
file(RENAME ${root}/daemon/etc/durabilityd/durabilityd.yaml ${root}/daemon/usr/share/durabilityd/durabilityd.yaml)
file(GLOB texts ${root}/*/usr/share/man/man*/* ${root}/*/usr/share/doc/*/changelog*)
list(LENGTH texts count)
if(count LESS 6)
    message(FATAL_ERROR "found only ${count} manual pages and changelogs below ${root}")
endif()
execute_process(COMMAND gzip -9n ${texts} COMMAND_ERROR_IS_FATAL ANY)
# CPACK_STRIP_FILES knows programs and shared libraries only.
file(GLOB_RECURSE archives ${root}/development/*.a)
if(archives)
    execute_process(COMMAND ${CPACK_DURABILITYD_STRIP} --strip-debug --enable-deterministic-archives ${archives}
        COMMAND_ERROR_IS_FATAL ANY)
endif()
