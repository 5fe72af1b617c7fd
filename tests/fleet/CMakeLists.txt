# The protocol of durability-fleet on a simulated stream and clock, and its configuration. No NATS is needed.
durabilityd_add_test(durability_fleet_test PROGRAM unit_tests LABELS unit
    SOURCES head_test.cpp link_test.cpp pins_test.cpp replacement_test.cpp settings_test.cpp simulation.cpp versions_test.cpp
        live_part_test.cpp
    LIBS durability_fleet_protocol)
