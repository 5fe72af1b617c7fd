# Discovery servers, TCP, several paths between two hosts, and peers that do not answer. Needs fast-discovery-server, nft(8)
# and tc(8).
file(GLOB topologies_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
durabilityd_add_test(topologies_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES ${topologies_sources} ../harness.cpp ../networks.cpp
    LIBS durability::base)
add_dependencies(topologies_test durabilityd durabilityctl peer_cyclone peer_fastdds)
if(DURABILITYD_BENCH)
    add_dependencies(topologies_test small_socket_buffers)
endif()
