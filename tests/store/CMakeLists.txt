durabilityd_add_test_library(durability_store_world SOURCES store_world.cpp LIBS durability_test_files)
target_include_directories(durability_store_world PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})

durabilityd_add_test(durability_store_test PROGRAM unit_tests LABELS unit
    SOURCES store_test.cpp log_damage_test.cpp log_format_test.cpp retention_test.cpp lifetime_test.cpp operator_test.cpp
        stuck_disk_test.cpp model_test.cpp repair_test.cpp instance_test.cpp set_test.cpp room_test.cpp
        group_removal_test.cpp resume_test.cpp moving_test.cpp recent_test.cpp healing_test.cpp
        put_test.cpp writer_qos_test.cpp formats_test.cpp quota_test.cpp committer_test.cpp compactor_test.cpp
        bad_days_test.cpp flush_test.cpp version_test.cpp listing_test.cpp newer_format_test.cpp eviction_order_test.cpp
        arbiter_test.cpp memory_version_test.cpp record_schema_test.cpp real_sync_test.cpp index_test.cpp
        large_read_test.cpp
    LIBS durability_store_world durability::service)

durabilityd_add_test(durability_store_thread_test PROGRAM thread_tests LABELS unit threads
    SOURCES store_thread_test.cpp
    LIBS durability_store_world)
