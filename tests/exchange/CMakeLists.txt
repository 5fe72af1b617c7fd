# MCAP: the library, how bags are read, and export, import and play with the real daemon but no DDS peers.
durabilityd_add_test(exchange_test PROGRAM unit_tests LABELS unit
    SOURCES mcap_test.cpp state_file_test.cpp
    LIBS durability::exchange PkgConfig::LIBLZ4)
durabilityd_add_test(exchange_commands_test PROGRAM daemon_tests LABELS tools BY_CASE
    SOURCES bag_test.cpp commands_test.cpp bag_kinds_test.cpp left_out_test.cpp map_test.cpp nav2_test.cpp versions_test.cpp
    LIBS durability_ctl PkgConfig::LIBLZ4 PkgConfig::LIBZSTD PkgConfig::SQLITE PkgConfig::LIBPNG
    STARTS durabilityd durabilityctl)

# Files by other authors, which are not part of the repository:
#   DURABILITYD_MCAP_CORPUS=FOLDER cmake --preset release && ctest --preset release -R exchange/corpus
if(DEFINED ENV{DURABILITYD_MCAP_CORPUS})
    durabilityd_add_test(mcap_corpus_test LABELS unit SOURCES corpus_test.cpp
        LIBS durability::state nlohmann_json::nlohmann_json
        ENVIRONMENT "DURABILITYD_MCAP_CORPUS=$ENV{DURABILITYD_MCAP_CORPUS}")
endif()

if(DURABILITYD_BENCH)
    durabilityd_add_benchmark(bench_exchange bench_main.cpp)
    target_link_libraries(bench_exchange PRIVATE durability_warnings durability::exchange durability::control durability::config)
    add_dependencies(bench_exchange durabilityd durabilityctl)
endif()
