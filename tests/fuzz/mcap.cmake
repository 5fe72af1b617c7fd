durabilityd_add_fuzz_target(mcap CORPUS mcap.hex LIBS durability_ctl)
