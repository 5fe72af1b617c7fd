# SROS 2 keystores for the tests of DDS Security.
durabilityd_add_test_library(durability_test_keystore SOURCES keystore.cpp LIBS OpenSSL::Crypto)
# Messages, and a simulated network for them.
durabilityd_add_test_library(durability_test_wire SOURCES ros_graph.cpp sim_network.cpp submessages.cpp LIBS durability::wire)
# A file system in memory, with faults.
durabilityd_add_test_library(durability_test_files SOURCES faulty_file_system.cpp LIBS durability::store)
durabilityd_optimize_model(durability_test_files durability_test_wire)
# For tests of the programs: stores with known content, a control socket with given answers, and a terminal.
durabilityd_add_test_library(durability_test_fixtures
    SOURCES fake_daemon.cpp prepared_store.cpp pseudo_terminal.cpp LIBS durability::control durability::store util)
