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

durabilityd_add_test(upgrade_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES names_test.cpp progress_test.cpp rollback_test.cpp stores_test.cpp released.cpp ../harness.cpp ../faults.cpp
    LIBS durability::service durability::control nlohmann_json::nlohmann_json)
add_dependencies(upgrade_test durabilityd durabilityctl released_reader peer_cyclone peer_fastdds)

add_test(NAME "upgrade_test: rollback to 0.8.3"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/roll_back.sh $<TARGET_FILE:upgrade_test> ${CMAKE_CURRENT_BINARY_DIR})
set_tests_properties("upgrade_test: rollback to 0.8.3" PROPERTIES LABELS slow PROCESSORS 4 TIMEOUT 3600 SKIP_RETURN_CODE 77)
