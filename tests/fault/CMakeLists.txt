durabilityd_add_test(durability_store_fault_test PROGRAM sim_tests LABELS fault sim
    SOURCES power_cut_test.cpp random_faults_test.cpp flush_model_test.cpp clock_model_test.cpp
    LIBS durability_store_world)
durabilityd_add_test(durability_crash_test PROGRAM exhaustive_tests LABELS fault exhaustive BY_CASE
    SOURCES crash_explorer_test.cpp two_faults_test.cpp failing_start_test.cpp sample_ledger.cpp
        ../support/recording_file_system.cpp
    LIBS durability_store_world)
durabilityd_optimize_model(durability_crash_test_cases durability_store_world)
