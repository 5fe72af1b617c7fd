# One target is one function over bytes in <name>_target.cpp. Its seeds lie in corpus/ as .hex files, one input
# a line, and are replayed by every build under the label "fuzz"; with DURABILITYD_FUZZ the same function is also
# linked with libFuzzer:
#   bin/replay_wire_message --unpack seeds corpus/wire_message.hex && bin/fuzz_wire_message seeds
add_library(replay_main OBJECT replay_main.cpp)
target_include_directories(replay_main PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/..)
target_link_libraries(replay_main PRIVATE durability_warnings durability::base)

function(durabilityd_add_fuzz_target name)
    cmake_parse_arguments(ARG "" "" "CORPUS;LIBS;SOURCES" ${ARGN})
    add_library(fuzz_target_${name} OBJECT ${name}_target.cpp ${ARG_SOURCES})
    target_include_directories(fuzz_target_${name} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/..)
    target_link_libraries(fuzz_target_${name} PRIVATE durability_warnings PUBLIC ${ARG_LIBS})
    add_executable(replay_${name})
    target_link_libraries(replay_${name} PRIVATE replay_main fuzz_target_${name})
    list(TRANSFORM ARG_CORPUS PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/corpus/)
    add_test(NAME fuzz_replay_${name} COMMAND replay_${name} ${ARG_CORPUS})
    set_tests_properties(fuzz_replay_${name} PROPERTIES LABELS fuzz)
    if(DURABILITYD_FUZZ)
        add_executable(fuzz_${name} $<TARGET_OBJECTS:fuzz_target_${name}>)
        target_link_libraries(fuzz_${name} PRIVATE ${ARG_LIBS})
        target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    endif()
endfunction()

durabilityd_add_fuzz_target(wire_message CORPUS wire_message.hex captures.hex LIBS durability::wire)
durabilityd_add_fuzz_target(tcp_frame CORPUS tcp_frame.hex LIBS durability::wire)
durabilityd_add_fuzz_target(parameter_list CORPUS parameter_list.hex LIBS durability::wire)
durabilityd_add_fuzz_target(type_object CORPUS type_object.hex LIBS durability::types)
durabilityd_add_fuzz_target(value CORPUS value.hex type_object.hex LIBS durability::types)
durabilityd_add_fuzz_target(participant CORPUS participant.hex LIBS durability::participant)
durabilityd_add_fuzz_target(type_lookup_message CORPUS type_lookup_message.hex LIBS durability::discovery)
durabilityd_add_fuzz_target(log_scan CORPUS log_scan.hex SOURCES ../support/faulty_file_system.cpp
    LIBS durability::store)
durabilityd_add_fuzz_target(config_yaml CORPUS config_yaml.hex LIBS durability::config)
durabilityd_add_fuzz_target(control_request CORPUS control_request.hex LIBS durability::control)
