# Generated scenarios with the real daemon and stock peers, judged by the model of ../../oracle.
durabilityd_add_test(oracle_interop_test
    PRIVATE_NETWORK
    LABELS interop
    SOURCES oracle_test.cpp player.cpp ../harness.cpp
    LIBS durability::base durability_oracle)
set_tests_properties(oracle_interop_test PROPERTIES PROCESSORS 4)
add_dependencies(oracle_interop_test durabilityd durabilityctl peer_cyclone peer_fastdds)
