# The configurations and programs of the last release.
durabilityd_add_test(released_test PROGRAM daemon_tests LABELS daemon
    SOURCES config_test.cpp program_test.cpp
    STARTS durabilityd durabilityctl)

add_executable(released_program bcd11f60/program.cpp)
add_executable(inherited_program bcd11f60/inherited/program.cpp)
foreach(program released_program inherited_program)
    target_link_libraries(${program} PRIVATE durability::runtime)
    add_dependencies(released_test_cases ${program})
endforeach()
