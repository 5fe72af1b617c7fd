# export, import and play with stock peers, and exported files in readers by other authors.
durabilityd_add_test(mcap_interop_test
    PRIVATE_NETWORK
    LABELS interop
    BY_CASE
    SOURCES peers_test.cpp readers_test.cpp versions_test.cpp
        ../harness.cpp ../instances.cpp ../security/secured_world.cpp
    LIBS durability::exchange durability_test_keystore PkgConfig::LIBLZ4)
add_dependencies(mcap_interop_test durabilityd durabilityctl peer_cyclone peer_fastdds)

# with_reader.sh installs the reader first, outside the test's network namespace.
foreach(reader npm rosbags)
    add_test(NAME "mcap_interop_test: read by ${reader}"
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/with_reader.sh ${reader} ${CMAKE_CURRENT_BINARY_DIR}/${reader}
            $<TARGET_FILE:mcap_interop_test> "[${reader}]")
endforeach()
set_tests_properties("mcap_interop_test: read by npm" PROPERTIES LABELS interop SKIP_RETURN_CODE 77)
set_tests_properties("mcap_interop_test: read by rosbags" PROPERTIES LABELS slow SKIP_RETURN_CODE 77)
