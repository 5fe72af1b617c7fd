# feed, get, put and adopt through the control socket of the real daemon, with scripted ROS 2 nodes on both vendors.
durabilityd_add_test(transfer_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES content.cpp protection_test.cpp readers_test.cpp socket_test.cpp
        ../no_harm/host.cpp ../no_harm/node.cpp ../no_harm/scenario.cpp ../harness.cpp ../networks.cpp
    LIBS durability::control durability_test_keystore)
add_dependencies(transfer_test durabilityd durabilityctl ros_node_cyclone ros_node_fastdds)
