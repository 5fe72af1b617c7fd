# The peers are the references of the benchmarks, and are optimized as the product is.
add_compile_options($<$<CONFIG:Release,RelWithDebInfo>:-O2>)

# The test peers: one program per stock DDS implementation, the same command line in both.
#
#   peer_cyclone   Debian's cyclonedds-dev
#   peer_fastdds   Debian's libfastrtps-dev (Fast DDS 2) or libfastdds-dev (Fast DDS 3), and libfastcdr-dev
#
# ros_node_cyclone and ros_node_fastdds are scripted ROS 2 nodes on the same libraries: see ros_node/main.cpp.
#
# A project of its own as well: tests/interop/other_release.sh builds it on another release.
if(NOT TARGET durability_warnings)
    cmake_minimum_required(VERSION 3.25)
    project(peers LANGUAGES C CXX)
    find_package(fmt REQUIRED)
    add_library(durability_warnings INTERFACE)
    add_library(durability::client INTERFACE IMPORTED)
    target_include_directories(durability::client INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/../../lib/client)
endif()

find_package(CycloneDDS REQUIRED)
find_package(fastcdr REQUIRED)
find_package(fastdds QUIET)
if(fastdds_FOUND)
    set(fastdds_library fastdds)
    set(fastdds_3_sources fastdds_descriptions.cpp)
else()
    find_package(fastrtps REQUIRED)
    set(fastdds_library fastrtps)
endif()

idlc_generate(TARGET peers_idl FILES peers.idl keys.idl ros.idl opaque.idl)

add_library(peer_common STATIC
    enclave.cpp
    options.cpp
    output.cpp
    payload.cpp
    publish.cpp
    run_peer.cpp
    states.cpp
    subscribe.cpp
    tally.cpp
    values.cpp)
target_compile_features(peer_common PUBLIC cxx_std_20)
target_include_directories(peer_common PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(peer_common PUBLIC durability::client fmt::fmt)

# Generated code in a library of its own, so that our warnings do not apply to it.
add_library(peers_cyclone_types STATIC $<TARGET_PROPERTY:peers_idl,INTERFACE_SOURCES>)
add_dependencies(peers_cyclone_types peers_idl_generate)
target_include_directories(peers_cyclone_types SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(peers_cyclone_types PUBLIC CycloneDDS::ddsc)

add_executable(peer_cyclone cyclone_peer.cpp cyclone_type_resolver.cpp cyclone_types.cpp)
target_link_libraries(peer_cyclone PRIVATE peer_common peers_cyclone_types)
target_compile_definitions(peer_cyclone PRIVATE
    CYCLONE_HAS_BATCHING_QOS=$<VERSION_GREATER_EQUAL:${CycloneDDS_VERSION},0.10.5>)

add_executable(peer_fastdds fastdds_keys.cpp fastdds_node.cpp fastdds_peer.cpp fastdds_release.cpp
    fastdds_tcp.cpp fastdds_types.cpp ${fastdds_3_sources})
target_link_libraries(peer_fastdds PRIVATE peer_common ${fastdds_library} fastcdr)

add_library(ros_node_common OBJECT ros_node/main.cpp ros_node/messages.cpp)
target_link_libraries(ros_node_common PUBLIC peer_common)

add_executable(ros_node_cyclone ros_node/cyclone.cpp)
target_link_libraries(ros_node_cyclone PRIVATE ros_node_common peers_cyclone_types)

add_executable(ros_node_fastdds ros_node/fastdds.cpp fastdds_release.cpp ${fastdds_3_sources})
target_link_libraries(ros_node_fastdds PRIVATE ros_node_common ${fastdds_library} fastcdr)

foreach(target peer_common peer_cyclone peer_fastdds ros_node_common ros_node_cyclone ros_node_fastdds)
    target_link_libraries(${target} PRIVATE durability_warnings)
endforeach()
