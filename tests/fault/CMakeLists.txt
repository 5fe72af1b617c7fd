durabilityd_add_test(durability_store_fault_test LABELS fault
    SOURCES power_cut_test.cpp random_faults_test.cpp flush_model_test.cpp clock_model_test.cpp
    LIBS durability_store_world)
durabilityd_add_test(durability_crash_test LABELS fault exhaustive
    SOURCES crash_explorer_test.cpp ../support/recording_file_system.cpp
    LIBS durability_store_world)
durabilityd_add_test(durability_two_faults_test LABELS fault exhaustive
    SOURCES two_faults_test.cpp sample_ledger.cpp
    LIBS durability_store_world)
durabilityd_optimize_model(durability_crash_test durability_store_world)
