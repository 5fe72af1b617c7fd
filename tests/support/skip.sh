# Sourced by test scripts that need something which a machine may lack.
# shellcheck shell=bash

# skip REASON: exits with the status that CTest reports as "Skipped". The test fails instead with CI=true, or when the
# script has already recorded a failure in $status.
skip() {
    echo "SKIPPED: $*" >&2
    [ "${status:-0}" -eq 0 ] || exit 1
    [ "${CI:-}" = true ] || exit 77
    echo "no test may be skipped in CI" >&2
    exit 1
}

# need_programs NAME...
need_programs() {
    local program
    for program in "$@"; do
        command -v "$program" >/dev/null || skip "$program is not installed (see tools/packages)"
    done
}
