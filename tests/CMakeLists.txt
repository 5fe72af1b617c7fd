find_package(Catch2 REQUIRED)
include(Catch)
if(Catch2_VERSION VERSION_GREATER_EQUAL 3)
    include_directories(SYSTEM support/catch2_v3)
    set(fail_without_tests "")
else()
    set(fail_without_tests --warn NoTests)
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
    support/machine.cpp support/netns.cpp support/places.cpp support/process.cpp)
set_source_files_properties(support/places.cpp PROPERTIES
    SKIP_UNITY_BUILD_INCLUSION ON COMPILE_DEFINITIONS DURABILITYD_SOURCE_DIRECTORY="${CMAKE_SOURCE_DIR}")
target_include_directories(durability_test_processes PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(durability_test_processes PUBLIC durability::base PRIVATE durability_warnings Catch2::Catch2)
target_precompile_headers(durability_test_processes PRIVATE ${durabilityd_common_headers} <catch2/catch.hpp>)

# Adds one Catch2 executable and registers it with CTest.
#   durabilityd_add_test(NAME LABELS unit SOURCES a_test.cpp LIBS durability::base [PRIVATE_NETWORK] [BY_CASE | SHARDS N])
# PRIVATE_NETWORK: the program runs in a network namespace of its own.
# The target tests_LABEL builds the programs of a label, and what they start.
# BY_CASE: each test case is an entry of CTest and runs in a process of its own, beside others: for cases that wait.
# SHARDS: the test cases are split over N entries of CTest: for cases that compute. These run at low priority, so that
# they do not delay tests with real timers. ENVIRONMENT sets variables for them, and FILTER selects the cases of one shard.
# How long any test may take says CMakePresets.json: it only ends what hangs, also with sanitizers on a busy machine.
function(durabilityd_add_test name)
    cmake_parse_arguments(ARG "PRIVATE_NETWORK;BY_CASE" "SHARDS;FILTER" "LABELS;SOURCES;LIBS;ENVIRONMENT" ${ARGN})
    set(main ${CMAKE_SOURCE_DIR}/tests/support/catch_main.cpp)
    if(ARG_PRIVATE_NETWORK)
        set(main ${CMAKE_SOURCE_DIR}/tests/support/private_network_main.cpp)
    endif()
    add_executable(${name} ${ARG_SOURCES} ${main})
    target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR}/tests)
    target_link_libraries(${name} PRIVATE
        durability_warnings durability_catch_session durability_test_processes Catch2::Catch2 ${ARG_LIBS})
    target_precompile_headers(${name} REUSE_FROM durability_test_processes)
    # The exhaustive and acceptance suites take too long with sanitizers.
    if(DURABILITYD_SANITIZE AND ARG_LABELS MATCHES "exhaustive|acceptance")
        set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL TRUE)
    endif()
    foreach(label IN LISTS ARG_LABELS)
        if(NOT TARGET tests_${label})
            add_custom_target(tests_${label})
        endif()
        add_dependencies(tests_${label} ${name})
    endforeach()
    if(ARG_BY_CASE)
        catch_discover_tests(${name} TEST_PREFIX "${name}: " EXTRA_ARGS ${fail_without_tests}
            PROPERTIES SKIP_RETURN_CODE 77 LABELS "${ARG_LABELS}")
    elseif(ARG_SHARDS)
        foreach(shard RANGE 1 ${ARG_SHARDS})
            set(entry "${name}: shard ${shard}")
            add_test(NAME ${entry} COMMAND nice -n 19 $<TARGET_FILE:${name}> --shards ${ARG_SHARDS} --shard ${shard}
                ${ARG_FILTER})
            set_tests_properties(${entry} PROPERTIES
                SKIP_RETURN_CODE 77 LABELS "${ARG_LABELS}" ENVIRONMENT "${ARG_ENVIRONMENT}")
        endforeach()
    else()
        add_test(NAME ${name} COMMAND ${name})
        set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 LABELS "${ARG_LABELS}")
    endif()
endfunction()

# Adds a benchmark, which only the target `benchmarks` or its own name builds.
add_custom_target(benchmarks)
function(durabilityd_add_benchmark name)
    add_executable(${name} EXCLUDE_FROM_ALL ${ARGN})
    target_compile_options(${name} PRIVATE $<$<CONFIG:Release,RelWithDebInfo>:-O2>)
    add_dependencies(benchmarks ${name})
endfunction()

# One folder per layer, and the suites above them; a folder has its own CMakeLists.txt.
foreach(folder support base model wire types rtps discovery security participant store config service net control exchange
               daemon tools fleet oracle sim refusal acceptance fault fuzz lint golden package released)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
        add_subdirectory(${folder})
    endif()
endforeach()
if(DURABILITYD_PEERS)
    add_subdirectory(peers)
    add_subdirectory(interop)
    add_subdirectory(install)
endif()
if(DURABILITYD_BENCH AND EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/bench/CMakeLists.txt)
    add_subdirectory(bench)
endif()
