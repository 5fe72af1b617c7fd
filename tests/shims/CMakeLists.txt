# Libraries to preload into a stock peer. Each gives an old release of its vendor one behaviour of a new release.
# no_exit_status is for the daemon, and gives it an older kernel.
foreach(shim own_interface_only unicast_answers no_exit_status)
    add_library(${shim} MODULE ${shim}.cpp)
    target_link_libraries(${shim} PRIVATE durability_warnings ${CMAKE_DL_LIBS})
    set_target_properties(${shim} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
    if(TARGET interop_tests)
        add_dependencies(interop_tests ${shim})
    endif()
endforeach()
