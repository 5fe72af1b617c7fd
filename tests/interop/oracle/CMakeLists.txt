# Generated scenarios with the real daemon and stock peers, judged by the model of ../../oracle.
durabilityd_add_test(oracle_interop_test
    PRIVATE_NETWORK
    LABELS interop
    SOURCES oracle_test.cpp peers.cpp player.cpp testbed.cpp ../harness.cpp ../networks.cpp ../no_harm/host.cpp
    LIBS durability::base durability_oracle)
set_tests_properties(oracle_interop_test PROPERTIES PROCESSORS 4)
add_dependencies(oracle_interop_test durabilityd durabilityctl peer_cyclone peer_fastdds)

add_test(NAME "oracle_interop_test: more scenarios" COMMAND oracle_interop_test)
set_tests_properties("oracle_interop_test: more scenarios" PROPERTIES LABELS slow PROCESSORS 4 SKIP_RETURN_CODE 77
    ENVIRONMENT "DURABILITYD_SIM_SEED=37;DURABILITYD_SIM_RUNS=120")
