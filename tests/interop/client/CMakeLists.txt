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

add_library(unmodified_client MODULE unmodified_client.cpp)
target_link_libraries(unmodified_client PRIVATE peers_cyclone_types durability_warnings)
set_target_properties(unmodified_client PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_executable(loader_client loader_client.cpp)
target_link_libraries(loader_client PRIVATE durability_warnings ${CMAKE_DL_LIBS})
add_dependencies(loader_client unmodified_client)
add_dependencies(interop_tests loader_client)
