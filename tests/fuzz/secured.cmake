durabilityd_add_fuzz_target(secured CORPUS secured.hex LIBS durability::security durability_test_keystore)
