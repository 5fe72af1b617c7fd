find_package(Catch2 REQUIRED)
if(Catch2_VERSION VERSION_GREATER_EQUAL 3)
    include_directories(SYSTEM support/catch2_v3)
endif()

# Test programs are not packaged, and compile faster against fmt's shared library.
remove_definitions(-DFMT_HEADER_ONLY)
# No try block around each assertion: an unexpected exception ends the test case, which fails.
add_compile_definitions(CATCH_CONFIG_FAST_COMPILE)

# Catch2's macros take long to optimize, and most of a test's time goes into the product. Peers and benchmarks undo this.
if(NOT DURABILITYD_COVERAGE)
    add_compile_options(-Og)
endif()
# Checking each pointer is a third of the time that test code takes to compile. The product and the fuzz preset keep these checks.
if(DURABILITYD_SANITIZE MATCHES "undefined" AND NOT DURABILITYD_FUZZ)
    add_compile_options(-fno-sanitize=alignment,null,object-size,pointer-overflow,vptr)
endif()
# For models and simulations that compute for minutes.
function(durabilityd_optimize_model)
    foreach(target IN LISTS ARGN)
        target_compile_options(${target} PRIVATE $<$<NOT:$<BOOL:${DURABILITYD_COVERAGE}>>:-O1>)
    endforeach()
endfunction()

# Nothing of the tests goes into a shared library, and programs and libraries share a precompiled header.
set(CMAKE_POSITION_INDEPENDENT_CODE OFF)

add_library(durability_catch_session OBJECT support/catch_session.cpp)
target_include_directories(durability_catch_session PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(durability_catch_session PUBLIC Catch2::Catch2)

# Processes under test, networks for them, where things are, and what a report says of the machine.
add_library(durability_test_processes STATIC
    support/exposition.cpp support/loop_disk.cpp support/machine.cpp support/netns.cpp support/notify_socket.cpp
    support/places.cpp support/process.cpp)
set_source_files_properties(support/places.cpp PROPERTIES
    SKIP_UNITY_BUILD_INCLUSION ON COMPILE_DEFINITIONS DURABILITYD_SOURCE_DIRECTORY="${CMAKE_SOURCE_DIR}")
target_include_directories(durability_test_processes PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(durability_test_processes PUBLIC durability::base PRIVATE durability_warnings Catch2::Catch2)
target_precompile_headers(durability_test_processes PRIVATE ${durabilityd_common_headers} <catch2/catch.hpp>)

include(support/Suites.cmake)
durabilityd_add_test_program(unit_tests)
# Apart from unit_tests, so that the thread sanitizer's build compiles only these.
durabilityd_add_test_program(thread_tests)
durabilityd_add_test_program(sim_tests)
durabilityd_add_test_program(exhaustive_tests)
durabilityd_add_test_program(tools_tests)
durabilityd_add_test_program(daemon_tests PRIVATE_NETWORK)

# Adds a benchmark, which only the target `benchmarks` or its own name builds.
add_custom_target(benchmarks)
function(durabilityd_add_benchmark name)
    add_executable(${name} EXCLUDE_FROM_ALL ${ARGN})
    target_compile_options(${name} PRIVATE $<$<CONFIG:Release,RelWithDebInfo>:-O2>)
    add_dependencies(benchmarks ${name})
endfunction()

# One folder per layer, and the suites above them; a folder has its own CMakeLists.txt.
foreach(folder support base model wire types rtps discovery security participant store config service net control exchange
               daemon tools fleet oracle stories sim refusal acceptance fault fuzz lint golden package released)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
        add_subdirectory(${folder})
    endif()
endforeach()
if(DURABILITYD_PEERS)
    add_subdirectory(peers)
    add_subdirectory(interop)
    add_subdirectory(shims)
    add_subdirectory(install)
endif()
if(DURABILITYD_BENCH AND EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/bench/CMakeLists.txt)
    add_subdirectory(bench)
endif()
