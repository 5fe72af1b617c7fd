# Applications of others: for the simulated world, and on sockets for the acceptance run and the benchmarks.
durabilityd_add_test_library(durability_sim_peers
    SOURCES application.cpp cyclone_proxy.cpp forgeries.cpp model_writer.cpp sample.cpp udp_peers.cpp
    LIBS durability::participant)

# The daemon in a simulated world: scenarios, one file each, and schedules made at random.
file(GLOB days CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/days/*.cpp)
durabilityd_add_test_library(durability_sim_world
    SOURCES ${days} enclaves.cpp run_digest.cpp scenario_qos.cpp sim_daemon.cpp world.cpp
    LIBS durability_sim_peers durability::service durability_test_files durability_test_keystore durability_test_wire)
durabilityd_optimize_model(durability_sim_peers durability_sim_world)

file(GLOB scenarios CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp)
list(FILTER scenarios EXCLUDE REGEX "/(oracle|oracle_[a-z]+|random|random_topics|robot_days|two_robots)_test.cpp$")
durabilityd_add_test(durability_sim_test PROGRAM sim_tests LABELS sim
    SOURCES ${scenarios}
    LIBS durability_sim_world)

# Generated schedules, days and scenarios. The model of ../oracle judges the scenarios.
durabilityd_add_test(durability_oracle_test PROGRAM sim_tests LABELS sim BY_CASE
    SOURCES oracle_player.cpp oracle_test.cpp random_test.cpp random_topics_test.cpp robot_days_test.cpp two_robots_test.cpp
        oracle_exact_test.cpp oracle_rate_test.cpp oracle_small_test.cpp oracle_text_test.cpp
    LIBS durability_oracle durability_sim_world durability_test_processes)

durabilityd_add_test(durability_stories_test PROGRAM sim_tests LABELS sim BY_CASE
    SOURCES stories/answers_test.cpp stories/member_stories_test.cpp stories/members_test.cpp stories/reader_program.cpp
        stories/stories_test.cpp stories/table_world.cpp stories/writer_program.cpp
    LIBS durability_stories durability_sim_world)
