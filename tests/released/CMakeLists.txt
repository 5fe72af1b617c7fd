# Configurations and programs that were written against a release.
durabilityd_add_test(released_test PROGRAM daemon_tests LABELS daemon
    SOURCES config_test.cpp program_test.cpp
    LIBS durability::config
    STARTS durabilityd durabilityctl)

foreach(release b994c7c abe10f1 04dbdaa fe44bb8 8b536544)
    add_executable(program_${release} ${release}/program.cpp)
    target_link_libraries(program_${release} PRIVATE durability::runtime)
    add_dependencies(released_test_cases program_${release})
endforeach()
target_compile_options(program_b994c7c PRIVATE -Wno-deprecated-declarations)
# A program that names no deprecated member gets no warning.
target_compile_options(program_abe10f1 PRIVATE -Werror=deprecated-declarations)
target_compile_options(program_04dbdaa PRIVATE -Werror=deprecated-declarations)
target_compile_options(program_fe44bb8 PRIVATE -Werror=deprecated-declarations)
target_compile_options(program_8b536544 PRIVATE -Werror=deprecated-declarations)
