# The libraries that the product needs.
if(DURABILITYD_PORTABLE)
    set(Boost_USE_STATIC_LIBS ON)
endif()
find_package(Threads REQUIRED)
find_package(Boost 1.74 CONFIG REQUIRED COMPONENTS program_options)
find_package(spdlog REQUIRED)
find_package(fmt REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(tl-expected REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(OpenSSL 3 REQUIRED COMPONENTS Crypto)
find_package(EXPAT REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(LIBZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(LIBLZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(LIBDEFLATE REQUIRED IMPORTED_TARGET libdeflate)
pkg_check_modules(LIBMD REQUIRED IMPORTED_TARGET libmd)
pkg_check_modules(LIBSYSTEMD REQUIRED IMPORTED_TARGET libsystemd)
# Optional, for durability-fleet alone. Debian 12's CMake package of libnats names an archive that it does not ship.
find_library(DURABILITYD_NATS_LIBRARY nats)
find_path(DURABILITYD_NATS_INCLUDE nats/nats.h)

# yaml-cpp 0.8 renamed its target.
if(TARGET yaml-cpp::yaml-cpp)
    set(durabilityd_yaml_target yaml-cpp::yaml-cpp)
else()
    set(durabilityd_yaml_target yaml-cpp)
endif()

# The shared libraries of Boost, fmt and yaml-cpp have another name in each release of a distribution. Portable programs
# need only the C and C++ runtime, libsystemd, OpenSSL and Expat (tests/package checks that); the last two stay shared so
# that they get the system's security updates. Where a distribution ships no archive, the shared library stays, and the
# package depends on it.
if(DURABILITYD_PORTABLE)
    find_library(DURABILITYD_YAML_ARCHIVE libyaml-cpp.a)
    if(DURABILITYD_YAML_ARCHIVE)
        get_target_property(configurations ${durabilityd_yaml_target} IMPORTED_CONFIGURATIONS)
        foreach(configuration IN LISTS configurations)
            set_target_properties(${durabilityd_yaml_target}
                PROPERTIES IMPORTED_LOCATION_${configuration} ${DURABILITYD_YAML_ARCHIVE})
        endforeach()
    endif()
    foreach(module LIBMD LIBZSTD LIBLZ4 LIBDEFLATE)
        # A module may name several libraries: Debian 13's lz4 needs xxhash.
        set(files)
        foreach(library shared IN ZIP_LISTS ${module}_LIBRARIES ${module}_LINK_LIBRARIES)
            string(TOUPPER DURABILITYD_${library}_ARCHIVE archive)
            find_library(${archive} lib${library}.a)
            if(${archive})
                list(APPEND files ${${archive}})
            else()
                list(APPEND files ${shared})
            endif()
        endforeach()
        set_target_properties(PkgConfig::${module} PROPERTIES INTERFACE_LINK_LIBRARIES "${files}")
    endforeach()
    # spdlog's target always names fmt's shared library; the linker drops it as unused.
    add_definitions(-DFMT_HEADER_ONLY)
    add_link_options(LINKER:--as-needed)
endif()
