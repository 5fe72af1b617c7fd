#!/usr/bin/env bash
# Every *_test.cpp belongs to a target: a file that no CMakeLists.txt lists is never built, and nothing fails.
set -euo pipefail
cd "$1"
# interop_tests has all of those in tests/interop.
sources=$(find tests -name '*_test.cpp' -not -path 'tests/interop/*')
[ "$(wc -w <<<"$sources")" -ge 100 ] || { echo "found too few test sources"; exit 1; }
status=0
for source in $sources; do
    folder=$(dirname "$source")
    until [ -f "$folder/CMakeLists.txt" ]; do folder=$(dirname "$folder"); done
    name=${source#"$folder/"}
    subfolder=${name%"$(basename "$name")"}
    grep -qE "^[^#]*([ (]$name\b|GLOB .*\}/$subfolder\*(_test)?\.cpp)" "$folder/CMakeLists.txt" ||
        { echo "$source is not in $folder/CMakeLists.txt"; status=1; }
done
exit $status
