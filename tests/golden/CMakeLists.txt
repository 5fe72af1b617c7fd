durabilityd_add_test(golden_test PROGRAM unit_tests LABELS unit
    SOURCES messages_test.cpp parameters_test.cpp releases_test.cpp seeds_test.cpp
    LIBS durability::discovery)

# Captures by other authors, which are not part of the repository:
#   DURABILITYD_CAPTURE_CORPUS=FOLDER cmake --preset release && ctest --preset release -R capture_corpus
if(DEFINED ENV{DURABILITYD_CAPTURE_CORPUS})
    durabilityd_add_test(capture_corpus_test LABELS unit SOURCES capture_corpus_test.cpp
        LIBS durability::discovery
        ENVIRONMENT "DURABILITYD_CAPTURE_CORPUS=$ENV{DURABILITYD_CAPTURE_CORPUS}")
endif()
