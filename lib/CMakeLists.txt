# One static library per layer. What a layer may see is what it links: the link lines below are the
# dependency diagram of lib/ARCHITECTURE.md, and tests/lint/layers.cmake checks the includes against it.
function(durability_layer name)
    cmake_parse_arguments(ARG "" "" "LAYERS;LIBRARIES" ${ARGN})
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${name}/*.cpp)
    if(NOT sources)
        set(sources ${CMAKE_CURRENT_SOURCE_DIR}/base/errc.cpp)
    endif()
    add_library(durability_${name} STATIC ${sources})
    add_library(durability::${name} ALIAS durability_${name})
    target_include_directories(durability_${name} PUBLIC
        ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/include)
    target_link_libraries(durability_${name} PRIVATE durability_warnings)
    durabilityd_verify_headers(durability_${name} ${CMAKE_CURRENT_SOURCE_DIR} ${name}/*.hpp)
    foreach(layer IN LISTS ARG_LAYERS)
        target_link_libraries(durability_${name} PUBLIC durability_${layer})
    endforeach()
    target_link_libraries(durability_${name} PUBLIC tl::expected ${ARG_LIBRARIES})
    if(name STREQUAL "base")
        target_precompile_headers(durability_base PRIVATE ${durabilityd_common_headers})
    else()
        target_precompile_headers(durability_${name} REUSE_FROM durability_base)
    endif()
endfunction()

durability_layer(base LIBRARIES fmt::fmt Boost::headers PRIVATE PkgConfig::LIBMD EXPAT::EXPAT)
# So that only the programs which read XML need Expat.
set_source_files_properties(base/xml.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
durabilityd_verify_headers(durability_base ${CMAKE_CURRENT_SOURCE_DIR}/include include/durability/*.hpp)
durability_layer(model LAYERS base)
durability_layer(host LAYERS model)
durability_layer(wire LAYERS model)
durability_layer(types LAYERS wire LIBRARIES PRIVATE PkgConfig::LIBMD)
durability_layer(rtps LAYERS wire)
durability_layer(discovery LAYERS rtps types)
durability_layer(security LAYERS discovery LIBRARIES PRIVATE OpenSSL::Crypto)
durability_layer(participant LAYERS security)
durability_layer(store LAYERS model LIBRARIES Threads::Threads)
durability_layer(config LAYERS types host LIBRARIES PRIVATE ${durabilityd_yaml_target})
durability_layer(service LAYERS participant store config)
durability_layer(net LAYERS participant host LIBRARIES Boost::headers Threads::Threads)
durability_layer(control LAYERS model LIBRARIES PRIVATE nlohmann_json::nlohmann_json)
durability_layer(exchange LAYERS model LIBRARIES Threads::Threads PRIVATE PkgConfig::LIBZSTD PkgConfig::LIBLZ4
    PkgConfig::LIBDEFLATE)
durability_layer(state LAYERS control exchange store config
    LIBRARIES PRIVATE ${durabilityd_yaml_target} PkgConfig::LIBZSTD PkgConfig::SQLITE PkgConfig::LIBPNG)
durability_layer(runtime LAYERS net service control LIBRARIES Threads::Threads)

if(durabilityd_compiles_fmt)
    set_source_files_properties(base/fmt_library.cpp PROPERTIES COMPILE_DEFINITIONS DURABILITYD_COMPILE_FMT)
endif()
durabilityd_optimize_less(durability_config durability_control durability_state)

target_compile_definitions(durability_model PRIVATE DURABILITYD_VERSION="${PROJECT_VERSION}")
# The few files that differ, so that a change of the option costs little.
if(DURABILITYD_RT)
    set_source_files_properties(model/version.cpp config/schema.cpp runtime/thread_settings.cpp
        PROPERTIES COMPILE_DEFINITIONS DURABILITYD_RT)
endif()

# All layers in one archive, for programs that embed the service (lib/decisions/008). The
# programs of this project link the layers themselves.
foreach(layer base model host wire types rtps discovery security participant store config service net control runtime)
    list(APPEND durability_objects $<TARGET_OBJECTS:durability_${layer}>)
endforeach()
add_library(durability STATIC ${durability_objects})
add_library(durability::durability ALIAS durability)
target_include_directories(durability INTERFACE
    $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
target_compile_features(durability INTERFACE cxx_std_20)
target_link_libraries(durability PUBLIC tl::expected PRIVATE fmt::fmt ${durabilityd_yaml_target} Threads::Threads
    OpenSSL::Crypto EXPAT::EXPAT $<BUILD_INTERFACE:PkgConfig::LIBMD> $<INSTALL_INTERFACE:md>)
set_target_properties(durability PROPERTIES LINKER_LANGUAGE CXX)

# The headers for Cyclone DDS and Fast DDS applications (durabilityd-client(7)).
add_library(durability_client INTERFACE)
add_library(durability::client ALIAS durability_client)
set_target_properties(durability_client PROPERTIES EXPORT_NAME client)
target_include_directories(durability_client INTERFACE
    $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/client> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
