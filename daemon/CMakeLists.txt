# Everything but main is a library, so that tests reach the parts without starting the program.
add_library(durability_daemon STATIC app.cpp check_access.cpp check_config.cpp event_sink.cpp heap.cpp log_output.cpp log_setup.cpp
    message_ids.cpp metrics_file.cpp notify.cpp options.cpp output_thread.cpp pending_restart.cpp private_tmp.cpp reload.cpp
    status_line.cpp supervision.cpp watchdog.cpp)
target_include_directories(durability_daemon PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(durability_daemon
    PRIVATE durability_warnings spdlog::spdlog_header_only PkgConfig::LIBSYSTEMD
    PUBLIC durability::runtime durability::control durability::config Boost::program_options)
target_precompile_headers(durability_daemon REUSE_FROM durability_base)
durabilityd_verify_headers(durability_daemon ${PROJECT_SOURCE_DIR} *.hpp)
durabilityd_optimize_less(durability_daemon)

add_executable(durabilityd main.cpp)
target_link_libraries(durabilityd PRIVATE durability_warnings durability_daemon)
