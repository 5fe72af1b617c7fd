# One target is one function over bytes in <name>_target.cpp. Its seeds lie in corpus/ as .hex files, one input
# a line, and are replayed by every build under the label "fuzz"; with DURABILITYD_FUZZ the same function is also
# linked with libFuzzer:
#   bin/fuzz_replay wire_message --unpack seeds corpus/wire_message.hex && bin/fuzz_wire_message seeds
# All targets are in fuzz_replay, so each function is compiled under the name fuzz_NAME_input, and exported.
add_executable(fuzz_replay replay_main.cpp)
target_include_directories(fuzz_replay PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/..)
target_link_libraries(fuzz_replay PRIVATE durability_warnings durability::base ${CMAKE_DL_LIBS})
target_link_options(fuzz_replay PRIVATE LINKER:--export-dynamic-symbol=fuzz_*_input)

add_custom_target(fuzzers DEPENDS fuzz_replay)

function(durabilityd_add_fuzz_target name)
    cmake_parse_arguments(ARG "" "" "CORPUS;LIBS" ${ARGN})
    durabilityd_add_test_library(fuzz_target_${name} TYPE OBJECT SOURCES ${name}_target.cpp LIBS ${ARG_LIBS})
    target_compile_definitions(fuzz_target_${name} PRIVATE LLVMFuzzerTestOneInput=fuzz_${name}_input)
    target_link_libraries(fuzz_replay PRIVATE fuzz_target_${name})
    list(TRANSFORM ARG_CORPUS PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/corpus/)
    durabilityd_add_command_test(fuzz_replay_${name} LABELS fuzz COMMAND fuzz_replay ${name} ${ARG_CORPUS})
    if(DURABILITYD_FUZZ)
        add_executable(fuzz_${name})
        target_link_libraries(fuzz_${name} PRIVATE fuzz_target_${name})
        target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer LINKER:--defsym=LLVMFuzzerTestOneInput=fuzz_${name}_input)
        add_dependencies(fuzzers fuzz_${name})
        add_test(NAME fuzz_seeds_${name} COMMAND fuzz_replay ${name} --unpack seeds_${name} ${ARG_CORPUS})
        durabilityd_add_command_test(fuzz_${name} LABELS fuzz
            COMMAND fuzz_${name} -max_total_time=120 -timeout=25 -artifact_prefix=${name}- seeds_${name})
        set_tests_properties(fuzz_seeds_${name} PROPERTIES FIXTURES_SETUP seeds_${name})
        set_tests_properties(fuzz_${name} PROPERTIES FIXTURES_REQUIRED seeds_${name})
    endif()
endfunction()

set(golden_datagrams ../../golden/releases ../../golden/discovery.hex ../../golden/messages.hex)
durabilityd_add_fuzz_target(wire_message CORPUS wire_message.hex ${golden_datagrams} LIBS durability::wire)
durabilityd_add_fuzz_target(tcp_frame CORPUS tcp_frame.hex LIBS durability::wire)
durabilityd_add_fuzz_target(parameter_list CORPUS parameter_list.hex ${golden_datagrams} LIBS durability::wire)
durabilityd_add_fuzz_target(type_object CORPUS type_object.hex LIBS durability::types)
durabilityd_add_fuzz_target(value CORPUS value.hex type_object.hex LIBS durability::types)
durabilityd_add_fuzz_target(participant CORPUS participant.hex LIBS durability::participant)
durabilityd_add_fuzz_target(type_lookup_message CORPUS type_lookup_message.hex LIBS durability::discovery)
durabilityd_add_fuzz_target(log_scan CORPUS log_scan.hex LIBS durability_test_files)
durabilityd_add_fuzz_target(config_yaml CORPUS config_yaml.hex LIBS durability::config)
durabilityd_add_fuzz_target(control_request CORPUS control_request.hex LIBS durability::control)
file(GLOB more_targets CONFIGURE_DEPENDS *.cmake)
foreach(file IN LISTS more_targets)
    include(${file})
endforeach()
