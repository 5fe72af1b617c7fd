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
