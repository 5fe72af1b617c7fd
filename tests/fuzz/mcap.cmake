durabilityd_add_fuzz_target(mcap CORPUS mcap.hex LIBS durability::state)
durabilityd_add_fuzz_target(sqlite_bag CORPUS sqlite_bag.hex LIBS durability::state)
durabilityd_add_fuzz_target(nav2_map CORPUS nav2_map.hex LIBS durability::state)
durabilityd_add_fuzz_target(version_file CORPUS version_file.hex LIBS durability_test_files)
