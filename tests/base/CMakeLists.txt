durabilityd_add_test(base_test PROGRAM unit_tests LABELS unit
    SOURCES bytes_test.cpp byte_reader_test.cpp byte_writer_test.cpp crc32c_test.cpp invariant_test.cpp
            md5_test.cpp text_test.cpp advice_test.cpp
    LIBS durability::base)
durabilityd_add_test(bounded_queue_test PROGRAM thread_tests LABELS unit threads
    SOURCES bounded_queue_test.cpp
    LIBS durability::base Threads::Threads)
