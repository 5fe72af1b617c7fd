# Power cuts on a real ext4. Mounting it takes root, so only `tools/test --all` runs this.
durabilityd_add_test(ext4_power_cut_test
    PRIVATE_NETWORK
    LABELS slow
    SOURCES ext4_test.cpp ../harness.cpp ../../support/loop_disk.cpp
    LIBS durability::base)
add_dependencies(ext4_power_cut_test durabilityd durabilityctl peer_cyclone peer_fastdds)
