# The parts of the daemon, and the real binary in a private network.
durabilityd_add_test(daemon_parts_test LABELS unit threads
    SOURCES options_test.cpp check_config_test.cpp event_sink_test.cpp control_server_test.cpp store_requests_test.cpp descriptor_limit_test.cpp
        network_change_test.cpp reload_test.cpp rule_book_test.cpp status_line_test.cpp thread_settings_test.cpp watchdog_test.cpp
        control_clients_test.cpp event_followers_test.cpp metrics_file_test.cpp refusal_text_test.cpp private_tmp_test.cpp
        output_thread_test.cpp
    LIBS durability_daemon)

durabilityd_add_test(daemon_test LABELS daemon threads PRIVATE_NETWORK
    SOURCES control_rights_test.cpp daemon_test.cpp files_test.cpp keep_test.cpp operator_test.cpp realtime_test.cpp recovery_test.cpp root_test.cpp service_manager_test.cpp
        watch_test.cpp ../support/exposition.cpp ../support/notify_socket.cpp ../support/prepared_store.cpp
    LIBS durability::control durability::store durability::base)
add_dependencies(daemon_test durabilityd durabilityctl)

# The daemon with a journal, a standard error or a service manager that does not read.
durabilityd_add_test(blocked_output_test LABELS daemon threads PRIVATE_NETWORK
    SOURCES blocked_output_test.cpp ../support/notify_socket.cpp
    LIBS durability::control)
add_dependencies(blocked_output_test durabilityd)

# The library in a program of its own, which has its disk and its network in hand.
durabilityd_add_test(embedded_test LABELS daemon threads PRIVATE_NETWORK
    SOURCES embedded_test.cpp domain_sockets_test.cpp serve_change_test.cpp ../support/prepared_store.cpp
    LIBS durability::runtime)

# A callback can outlive the stack frame that it refers to. asan's check for stack use after return makes code 2.5 times
# slower, so the other suites have it only in `tools/test --all`.
set_tests_properties(daemon_test embedded_test PROPERTIES
    ENVIRONMENT ASAN_OPTIONS=detect_stack_use_after_return=1:strict_string_checks=1)
