# What durabilityctl says, against what the machine does: real readers, real mounts, and its own suggestions in a shell.
file(GLOB status_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
durabilityd_add_test(status_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES ${status_sources} ../no_harm/host.cpp ../no_harm/node.cpp ../no_harm/scenario.cpp ../harness.cpp ../networks.cpp
    LIBS durability::wire)
add_dependencies(status_test durabilityd durabilityctl ros_node_cyclone ros_node_fastdds peer_cyclone peer_fastdds)
