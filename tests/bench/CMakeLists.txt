# The benchmarks: printed, compared by hand, never assertions. `tools/bench` builds and runs them.
if(DURABILITYD_PEERS AND TARGET durabilityd)
    # One sample at a time, each waited for: what the peers' --bench does not measure.
    durabilityd_add_benchmark(latency_writer latency_writer.cpp)
    target_link_libraries(latency_writer PRIVATE durability_warnings peers_cyclone_types fmt::fmt)

    add_library(small_socket_buffers MODULE small_socket_buffers.cpp)
    target_link_libraries(small_socket_buffers PRIVATE durability_warnings)
    set_target_properties(small_socket_buffers PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})

    durabilityd_add_benchmark(durability_bench
        main.cpp checksum.cpp crowd_row.cpp curves.cpp disk_row.cpp ingest_rows.cpp late_crowd.cpp late_join_rows.cpp
        latency_row.cpp memory_row.cpp numbers.cpp picture.cpp recovery_row.cpp report.cpp rest_row.cpp settings.cpp
        disk_sync.cpp robot_rows.cpp stream.cpp wear_row.cpp world.cpp launch_row.cpp table_row.cpp link_row.cpp
        growth_rows.cpp page_row.cpp interface_rows.cpp tool_steps.cpp ../interop/networks.cpp)
    target_include_directories(durability_bench PRIVATE ${CMAKE_SOURCE_DIR}/tests)
    target_link_libraries(durability_bench
        PRIVATE durability_warnings durability_test_keystore durability_sim_peers durability_test_processes
            durability_test_wire durability::runtime durability::state durability::control durability::base fmt::fmt nlohmann_json::nlohmann_json Boost::program_options)
    # A report says what it compares with.
    find_package(CycloneDDS REQUIRED)
    find_package(fastdds QUIET)
    if(NOT fastdds_FOUND)
        find_package(fastrtps REQUIRED)
    endif()
    set_source_files_properties(report.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON COMPILE_DEFINITIONS
        "BENCH_CYCLONE_VERSION=\"${CycloneDDS_VERSION}\";BENCH_FASTDDS_VERSION=\"${fastdds_VERSION}${fastrtps_VERSION}\"")
    add_dependencies(durability_bench durabilityd durabilityctl latency_writer peer_cyclone peer_fastdds ros_node_cyclone
        small_socket_buffers client_cyclone client_fastdds)
endif()

# The store by itself; run it by hand, `store_bench --help` lists its rows.
durabilityd_add_benchmark(store_bench store_bench.cpp store_append_rows.cpp store_logs_rows.cpp store_scope_row.cpp)
target_link_libraries(store_bench PRIVATE durability_warnings durability::store)
