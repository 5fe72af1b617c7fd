# Upgrades from the releases of tests/released: their stores, their output names, and readers that keep running.
find_package(CycloneDDS REQUIRED)
idlc_generate(TARGET released_idl FILES released_types.idl)

# Generated code in a library of its own, so that our warnings do not apply to it.
add_library(released_types STATIC $<TARGET_PROPERTY:released_idl,INTERFACE_SOURCES>)
add_dependencies(released_types released_idl_generate)
target_include_directories(released_types SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(released_types PUBLIC CycloneDDS::ddsc)

add_executable(released_reader released_reader.cpp)
target_link_libraries(released_reader PRIVATE released_types durability_warnings)

# Programs that were written against the client headers of the last release.
find_package(fastcdr REQUIRED)
find_package(fastdds QUIET)
if(NOT fastdds_FOUND)
    find_package(fastrtps REQUIRED)
endif()
function(add_released_clients name folder)
    # Both folders have a client.idl, so each has its generated files in a folder of its own.
    set(CMAKE_CURRENT_BINARY_DIR ${CMAKE_CURRENT_BINARY_DIR}/${name})
    file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
    idlc_generate(TARGET ${name}_client_idl FILES ${folder}/client.idl)
    add_executable(${name}_cyclonedds ${folder}/client_cyclonedds.c)
    set_target_properties(${name}_cyclonedds PROPERTIES C_STANDARD 99 C_EXTENSIONS OFF UNITY_BUILD OFF)
    target_compile_options(${name}_cyclonedds PRIVATE -Werror=implicit-function-declaration)
    target_link_libraries(${name}_cyclonedds PRIVATE ${name}_client_idl CycloneDDS::ddsc durability::client)
    add_dependencies(interop_tests ${name}_cyclonedds)
    if(NOT fastdds_FOUND)
        add_executable(${name}_fastdds ${folder}/client_fastdds.cpp)
        set_target_properties(${name}_fastdds PROPERTIES CXX_STANDARD 11 CXX_EXTENSIONS OFF)
        target_link_libraries(${name}_fastdds PRIVATE fastrtps fastcdr durability::client)
        add_dependencies(interop_tests ${name}_fastdds)
    endif()
endfunction()
add_released_clients(released ${CMAKE_SOURCE_DIR}/tests/released/bcd11f60)
add_released_clients(inherited ${CMAKE_SOURCE_DIR}/tests/released/bcd11f60/inherited)
