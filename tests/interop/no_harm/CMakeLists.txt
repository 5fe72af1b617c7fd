# The rules of durabilityd-guarantees(7) and crash cover, with scripted ROS 2 nodes on both vendors. Needs nft(8).
file(GLOB no_harm_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
durabilityd_add_test(no_harm_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES ${no_harm_sources} ../harness.cpp ../networks.cpp
    LIBS durability::base)
add_dependencies(no_harm_test durabilityd durabilityctl ros_node_cyclone ros_node_fastdds peer_cyclone peer_fastdds)
