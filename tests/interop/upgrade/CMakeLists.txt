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

durabilityd_add_command_test("interop/upgrade: rollback to 0.8.3" LABELS slow CPU 200
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/roll_back.sh ${interop_tests} ${CMAKE_CURRENT_BINARY_DIR})

# Programs that were written against the released client headers.
set(clients ${CMAKE_SOURCE_DIR}/tests/released/8b536544)
idlc_generate(TARGET client_8b536544_idl FILES ${clients}/client.idl)
add_executable(client_cyclonedds_8b536544 ${clients}/client_cyclonedds.c)
set_target_properties(client_cyclonedds_8b536544 PROPERTIES C_STANDARD 99 C_EXTENSIONS OFF UNITY_BUILD OFF)
target_compile_options(client_cyclonedds_8b536544 PRIVATE -Werror=deprecated-declarations -Werror=implicit-function-declaration)
target_link_libraries(client_cyclonedds_8b536544 PRIVATE client_8b536544_idl CycloneDDS::ddsc durability::client)
add_dependencies(interop_tests client_cyclonedds_8b536544)

find_package(fastcdr REQUIRED)
find_package(fastdds QUIET)
if(NOT fastdds_FOUND)
    find_package(fastrtps REQUIRED)
    add_executable(client_fastdds_8b536544 ${clients}/client_fastdds.cpp)
    set_target_properties(client_fastdds_8b536544 PROPERTIES CXX_STANDARD 11 CXX_EXTENSIONS OFF)
    target_compile_options(client_fastdds_8b536544 PRIVATE -Werror=deprecated-declarations)
    target_link_libraries(client_fastdds_8b536544 PRIVATE fastrtps fastcdr durability::client)
    add_dependencies(interop_tests client_fastdds_8b536544)
endif()
