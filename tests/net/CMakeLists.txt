durabilityd_add_test(durability_net_test LABELS unit PRIVATE_NETWORK
    SOURCES bound_sockets_test.cpp container_bridges_test.cpp group_members_test.cpp interfaces_test.cpp receive_coalescer_test.cpp
        tcp_transport_test.cpp udp_socket_test.cpp udp_transport_test.cpp
    LIBS durability::net)
