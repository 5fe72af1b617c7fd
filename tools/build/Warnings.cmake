# Warnings for our own targets; imported targets are system includes and stay quiet.
add_library(durability_warnings INTERFACE)
target_compile_options(durability_warnings INTERFACE
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast
    -Wnon-virtual-dtor -Woverloaded-virtual -Wcast-align -Wimplicit-fallthrough
    -Wformat=2 -Wunused-result
    # g++ 12 takes the comparison of two vectors of bytes for one of too many bytes.
    $<$<CXX_COMPILER_ID:GNU>:-Wduplicated-cond -Wlogical-op -Wuseless-cast -Wno-stringop-overread>
    $<$<BOOL:${DURABILITYD_WARNINGS_AS_ERRORS}>:-Werror>)
# A unit of several files looks to g++ like headers that define types in anonymous namespaces.
if(CMAKE_UNITY_BUILD)
    target_compile_options(durability_warnings INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endif()
# g++ reports these for the code that sanitizers insert, and for the fences in Asio. The other builds check our own code.
if(DURABILITYD_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL GNU AND DURABILITYD_WARNINGS_AS_ERRORS)
    foreach(warning array-bounds conversion maybe-uninitialized restrict sign-conversion stringop-overflow tsan)
        target_compile_options(durability_warnings INTERFACE -Wno-error=${warning})
    endforeach()
endif()
