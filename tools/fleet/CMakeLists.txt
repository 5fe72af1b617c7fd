# Adds a library of these folders. Tests and the benchmark link the libraries without the program.
function(durability_fleet_library name)
    cmake_parse_arguments(ARG "" "" "FOLDERS;LIBS" ${ARGN})
    add_library(${name} STATIC)
    foreach(folder IN LISTS ARG_FOLDERS)
        file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cpp)
        target_sources(${name} PRIVATE ${sources})
        durabilityd_verify_headers(${name} ${PROJECT_SOURCE_DIR}/tools ${folder}/*.hpp)
    endforeach()
    target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR}/tools)
    target_link_libraries(${name} PRIVATE durability_warnings PUBLIC nlohmann_json::nlohmann_json ${ARG_LIBS})
    target_precompile_headers(${name} REUSE_FROM durability_base)
    durabilityd_optimize_less(${name})
endfunction()

durability_fleet_library(durability_fleet_protocol FOLDERS protocol settings LIBS durability::config durability::control)
set_target_properties(durability_fleet_protocol PROPERTIES EXCLUDE_FROM_ALL ON)
if(DURABILITYD_FLEET_OBSTACLE)
    message(STATUS "durability-fleet is left out: ${DURABILITYD_FLEET_OBSTACLE}")
    return()
endif()

durability_fleet_library(durability_fleet_program FOLDERS pki nats local provisioning commands
    LIBS durability_fleet_protocol durability::state durability::security
         PRIVATE durability_ctl_caller OpenSSL::Crypto ${DURABILITYD_NATS_LIBRARY} PkgConfig::LIBSYSTEMD Boost::program_options)
target_include_directories(durability_fleet_program SYSTEM PRIVATE ${DURABILITYD_NATS_INCLUDE})
add_executable(durability-fleet main.cpp)
target_link_libraries(durability-fleet PRIVATE durability_warnings durability_fleet_program)
if(DURABILITYD_PORTABLE)
    # The package brings its own libnats (tools/build/InstallFleet.cmake).
    set_target_properties(durability-fleet PROPERTIES INSTALL_RPATH "$ORIGIN/../lib/durability-fleet")
endif()
