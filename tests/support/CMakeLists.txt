# SROS 2 keystores for the tests of DDS Security.
add_library(durability_test_keystore STATIC keystore.cpp)
target_include_directories(durability_test_keystore PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(durability_test_keystore PUBLIC durability::base PRIVATE durability_warnings OpenSSL::Crypto)
target_precompile_headers(durability_test_keystore REUSE_FROM durability_test_processes)
target_link_libraries(durability_test_keystore PRIVATE Catch2::Catch2)
