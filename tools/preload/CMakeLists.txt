# The library of `durabilityctl exec`. It needs the headers of Cyclone DDS, and uses the program's own copy of that library.
find_path(DURABILITYD_CYCLONEDDS_INCLUDE dds/dds.h PATH_SUFFIXES CycloneDDS)
if(NOT DURABILITYD_CYCLONEDDS_INCLUDE)
    message(STATUS "No headers of Cyclone DDS: the library of durabilityctl exec is left out")
    return()
endif()

# A sanitizer's runtime cannot be brought into other programs.
set_directory_properties(PROPERTIES COMPILE_OPTIONS "" LINK_OPTIONS "")
add_library(durability-preload MODULE preload.cpp)
target_include_directories(durability-preload PRIVATE ${PROJECT_SOURCE_DIR}/tools)
target_include_directories(durability-preload SYSTEM PRIVATE ${DURABILITYD_CYCLONEDDS_INCLUDE})
target_link_libraries(durability-preload PRIVATE durability_warnings durability::client Threads::Threads ${CMAKE_DL_LIBS})
# A program may bring a newer C++ runtime, which a preloaded one would shadow.
target_link_options(durability-preload PRIVATE -static-libstdc++ -static-libgcc
    LINKER:--no-undefined,--gc-sections,-z,relro,-z,now,--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
# As installed, so that durabilityctl finds it from its own path.
set_target_properties(durability-preload PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/../lib/durabilityd)
add_dependencies(durabilityctl durability-preload)
