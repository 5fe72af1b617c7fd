# Most of a build's time goes into templates of the standard library, fmt and Catch2, which each unit instantiates and
# optimizes anew. So their headers are compiled once, and many files of a target go into one unit (CMAKE_UNITY_BUILD).
# A unit of this size takes up to 1.5 GB.
if(NOT DEFINED CMAKE_UNITY_BUILD_BATCH_SIZE)
    set(CMAKE_UNITY_BUILD_BATCH_SIZE 32)
endif()
set(durabilityd_common_headers
    <algorithm> <array> <chrono> <cstdint> <cstring> <deque> <functional> <map> <memory> <mutex> <optional> <set> <span>
    <string> <string_view> <unordered_map> <utility> <variant> <vector> <fmt/format.h> <tl/expected.hpp>)

# For code that no sample passes through on its way to the store or to a reader. These targets get a precompiled header of
# their own: g++ 14 refuses one that was compiled with -O2.
#   durabilityd_optimize_less(TARGET...)
function(durabilityd_optimize_less)
    if(NOT CMAKE_BUILD_TYPE MATCHES "^(Release|RelWithDebInfo)$")
        return()
    endif()
    if(NOT TARGET durability_headers_O1)
        file(CONFIGURE OUTPUT headers_O1.cpp CONTENT "")
        add_library(durability_headers_O1 OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/headers_O1.cpp)
        target_link_libraries(durability_headers_O1 PRIVATE durability_warnings durability_base)
        target_compile_options(durability_headers_O1 PRIVATE -O1)
        target_precompile_headers(durability_headers_O1 PRIVATE ${durabilityd_common_headers})
    endif()
    foreach(target IN LISTS ARGN)
        target_compile_options(${target} PRIVATE -O1)
        target_precompile_headers(${target} REUSE_FROM durability_headers_O1)
    endforeach()
endfunction()

# Precompiled headers hide that a header forgets an include. The target all_verify_interface_header_sets finds it: each header is
# compiled by itself there (tools/test --all), with CMake 3.24 or later.
#   durabilityd_verify_headers(TARGET FOLDER PATTERN)
set(CMAKE_VERIFY_INTERFACE_HEADER_SETS ${DURABILITYD_DEVELOPER})
function(durabilityd_verify_headers target folder pattern)
    if(NOT DURABILITYD_DEVELOPER OR CMAKE_VERSION VERSION_LESS 3.24)
        return()
    endif()
    file(GLOB_RECURSE headers CONFIGURE_DEPENDS ${pattern})
    string(MAKE_C_IDENTIFIER "headers_${pattern}" name)
    target_sources(${target} PUBLIC FILE_SET ${name} TYPE HEADERS BASE_DIRS ${folder} FILES ${headers})
endfunction()
