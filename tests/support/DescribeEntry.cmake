# Sets the properties of an entry of CTest; for CMake and for CTest itself.
# `cpu` is the entry's load in percent of a core; empty: a core for a test that computes, else a quarter, or
# a half with sanitizers.
function(durabilityd_describe_entry name labels cpu environment)
    if(NOT cpu STREQUAL "")
        # These start first. A heavy entry would never find enough free slots later, and those that only wait are long.
        set_tests_properties("${name}" PROPERTIES COST ${cpu}000)
    elseif(labels MATCHES "(^|;)(unit|sim|exhaustive|fuzz|lint)(;|$)")
        set(cpu 100)
    elseif(DURABILITYD_SANITIZE)
        set(cpu 50)
    else()
        set(cpu 25)
    endif()
    # tools/test gives CTest 20 slots for each core.
    math(EXPR slots "(${cpu} + 4) / 5")
    set_tests_properties("${name}" PROPERTIES
        LABELS "${labels}" ENVIRONMENT "${environment}" PROCESSORS ${slots} SKIP_RETURN_CODE 77)
endfunction()
