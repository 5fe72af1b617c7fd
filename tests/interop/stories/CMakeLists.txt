# Typical uses of a durability service, played by stock peers that use the application headers.
durabilityd_add_test(stories_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES generator.cpp judge.cpp judge_test.cpp player.cpp stories_test.cpp story.cpp vendor_test.cpp
        ../oracle/peers.cpp ../oracle/testbed.cpp ../harness.cpp ../networks.cpp ../no_harm/host.cpp
    LIBS durability::base nlohmann_json::nlohmann_json)
add_dependencies(stories_test durabilityd durabilityctl peer_cyclone peer_fastdds)

add_test(NAME "stories_test: 300 stories" COMMAND stories_test [seeds],[vendors])
set_tests_properties("stories_test: 300 stories" PROPERTIES LABELS slow PROCESSORS 8 TIMEOUT 3600 SKIP_RETURN_CODE 77
    ENVIRONMENT DURABILITYD_SIM_RUNS=300)
