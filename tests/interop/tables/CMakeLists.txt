# Applications that keep a table with the headers of lib/client. See table_script.hpp.
find_package(CycloneDDS REQUIRED)
idlc_generate(TARGET tables_idl FILES ${CMAKE_SOURCE_DIR}/tests/peers/tables.idl)
# Generated code in a library of its own, so that our warnings do not apply to it.
add_library(tables_types STATIC $<TARGET_PROPERTY:tables_idl,INTERFACE_SOURCES>)
add_dependencies(tables_types tables_idl_generate)
target_include_directories(tables_types SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(tables_types PUBLIC CycloneDDS::ddsc)

add_executable(table_cyclone table_cyclone_client.cpp)
target_link_libraries(table_cyclone PRIVATE peer_common tables_types durability_warnings)

add_executable(table_fastdds table_fastdds_client.cpp)
target_link_libraries(table_fastdds PRIVATE client_fastdds_support)
