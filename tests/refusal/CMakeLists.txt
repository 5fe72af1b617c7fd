# All sequences of operations on tables of two or three places: what is refused changes nothing.
durabilityd_add_test(durability_refusal_test PROGRAM exhaustive_tests LABELS exhaustive BY_CASE
    SOURCES discovery_test.cpp receiving_test.cpp store_test.cpp
    LIBS durability_store_world durability::service)

durabilityd_add_test(durability_refusal_service_test PROGRAM exhaustive_tests LABELS exhaustive BY_CASE
    SOURCES service_test.cpp
    LIBS durability_sim_world)
