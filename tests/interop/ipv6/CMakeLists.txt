# network.ipv6, with scripted ROS 2 nodes on both vendors. Needs fast-discovery-server and nft(8).
file(GLOB ipv6_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
durabilityd_add_test(ipv6_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES ${ipv6_sources} ../harness.cpp ../networks.cpp ../no_harm/host.cpp ../no_harm/node.cpp ../no_harm/scenario.cpp
    LIBS durability::base durability_test_keystore peer_common)
add_dependencies(ipv6_test durabilityd durabilityctl ros_node_cyclone ros_node_fastdds)

add_test(NAME "interop_debian_13: ipv6"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../other_release.sh ${CMAKE_BINARY_DIR} trixie $<TARGET_FILE:ipv6_test> "[ipv6]")
set_tests_properties("interop_debian_13: ipv6" PROPERTIES LABELS "interop;debian_13;slow" SKIP_RETURN_CODE 77)
