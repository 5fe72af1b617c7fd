# The documents of DDS Security, and what a peer presents in a handshake.
durabilityd_add_fuzz_target(governance CORPUS documents LIBS durability::security)
durabilityd_add_fuzz_target(permissions CORPUS documents LIBS durability::security)
durabilityd_add_fuzz_target(signed_document CORPUS documents LIBS durability::security)
