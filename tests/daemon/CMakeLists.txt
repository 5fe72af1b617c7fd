# The parts of the daemon, and the real binary in a private network.
durabilityd_add_test(daemon_parts_test PROGRAM thread_tests LABELS unit threads
    SOURCES options_test.cpp check_config_test.cpp event_sink_test.cpp control_server_test.cpp store_requests_test.cpp descriptor_limit_test.cpp
        network_change_test.cpp reload_test.cpp rule_book_test.cpp status_line_test.cpp thread_settings_test.cpp watchdog_test.cpp
        control_clients_test.cpp event_followers_test.cpp metrics_file_test.cpp refusal_text_test.cpp private_tmp_test.cpp
        output_thread_test.cpp requests_test.cpp
    LIBS durability_daemon)

# A callback can outlive the stack frame that it refers to. asan's check for stack use after return makes code 2.5 times
# slower, so the other suites have it only in `tools/test --all`.
set(checks_stack ASAN_OPTIONS=detect_stack_use_after_return=1:strict_string_checks=1)

durabilityd_add_test(daemon_test PROGRAM daemon_tests LABELS daemon threads
    SOURCES blocked_output_test.cpp control_rights_test.cpp daemon_test.cpp files_test.cpp keep_test.cpp operator_test.cpp
        realtime_test.cpp recovery_test.cpp root_test.cpp service_manager_test.cpp watch_test.cpp
    LIBS durability_test_fixtures
    STARTS durabilityd durabilityctl
    ENVIRONMENT ${checks_stack})

# The library in a program of its own, because it replaces fsync().
durabilityd_add_test(embedded_test PRIVATE_NETWORK LABELS daemon threads
    SOURCES embedded_test.cpp domain_sockets_test.cpp serve_change_test.cpp
    LIBS durability::runtime durability_test_fixtures
    STARTS durabilityctl
    ENVIRONMENT ${checks_stack})
