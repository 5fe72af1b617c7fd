# The headers of lib/client, in scripted applications and in the examples.
add_subdirectory(${CMAKE_SOURCE_DIR}/lib/example/dds examples)

add_executable(client_cyclone cyclone_client.cpp)
target_link_libraries(client_cyclone PRIVATE peer_common peers_cyclone_types durability::client durability_warnings)

# The libraries and type support of peer_fastdds, which differ between the versions.
find_package(fastcdr REQUIRED)
find_package(fastdds QUIET)
add_library(client_fastdds_support STATIC ../../peers/fastdds_release.cpp)
if(fastdds_FOUND)
    target_sources(client_fastdds_support PRIVATE ../../peers/fastdds_descriptions.cpp)
    target_link_libraries(client_fastdds_support PUBLIC fastdds)
else()
    find_package(fastrtps REQUIRED)
    target_link_libraries(client_fastdds_support PUBLIC fastrtps)
endif()
target_link_libraries(client_fastdds_support PUBLIC peer_common fastcdr durability::client durability_warnings)

add_executable(client_fastdds fastdds_client.cpp)
target_link_libraries(client_fastdds PRIVATE client_fastdds_support)
