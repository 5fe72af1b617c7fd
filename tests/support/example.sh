# Sourced by the tests that run the examples of the guides.
# shellcheck shell=bash

guides=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../man")

# example NAME: prints the code block that follows "<!-- example: NAME -->". Fails if no guide has it.
example() {
    awk -v marker="<!-- example: $1 -->" '
        $0 == marker { found = 1; getline; next }
        found && /^```/ { exit }
        found
        END { if (!found) { print "no guide has " marker >"/dev/stderr"; exit 1 } }' "$guides"/*.md
}
