#!/usr/bin/env bash
# Every manual page: valid mdoc or man, references to each other that exist. mandoc's remarks about pages that
# are not installed on the machine are left out.
set -euo pipefail
# shellcheck source=tests/support/skip.sh
. "$(dirname "$0")/../support/skip.sh"
need_programs mandoc
cd "$1/man"
status=0
for page in *.[1-8] generated/*.[1-8]; do
    remarks=$(mandoc -T lint -W style "$page" 2>/dev/null | grep -v 'referenced manual not found' || true)
    if [ -n "$remarks" ]; then
        printf '%s\n' "$remarks"
        status=1
    fi
    # groff ends the first quotation where the line ends, mandoc before the next one.
    twice=$(grep -nE '^\..*\bQq .* Qq ' "$page" || true)
    [ -z "$twice" ] || { printf '%s: Qq twice in a line, which man(1) shows with stray quotation marks:\n%s\n' "$page" "$twice"; status=1; }
    while read -r name section; do
        case $name in durability*) [ -f "$name.$section" ] || [ -f "generated/$name.$section" ] ||
            { echo "$page: $name($section) does not exist"; status=1; } ;; esac
    done < <(sed -n 's/^\.Xr \([^ ]*\) \([0-9]\).*/\1 \2/p' "$page"
        sed 's/\\-/-/g' "$page" | grep -oE 'durability[a-z0-9.-]*\([1-8]\)' | tr '()' '  ')
done
exit $status
