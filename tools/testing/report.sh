# The end of the output of tools/test, made from CTest's logs in a folder.
# shellcheck shell=bash

# How many tests passed in each log, and which took longest.
summarize_tests() {
    local log logs=("$1"/*)
    [ -e "${logs[0]}" ] || return 0
    echo
    for log in "${logs[@]}"; do
        printf '%-30s %s\n' "${log##*/[0-9][0-9] }" \
            "$(sed -n 's/^Total Test time (real) = */in /p; /tests\? passed,/p' "$log" | xargs)"
    done
    printf '\nThe slowest tests:\n'
    sed -nE 's/^ *[0-9]+\/[0-9]+ Test +#[0-9]+: (.*[^ .]) *\.* *\**([A-Z][A-Za-z ]*[a-z]) +([0-9.]+) sec.*/\3 s  \1/p' \
        "${logs[@]}" | sort -rn | sed -n 1,10p
}

# What each failed test printed last: a reader of the end of this text needs nothing above it.
show_failures() {
    find "$1" -type f -print0 | sort -z | xargs -0 -r cat | awk -v lines=30 '
        function show(  i) {
            if (!failed) return
            printf "\n=== failed: %s\n", name
            for (i = count > lines ? count - lines + 1 : 1; i <= count; ++i) print line[i]
        }
        / Test +#[0-9]+: / {
            show()
            failed = /\*\*\*/ && !/\*\*\*Skipped/
            name = $0
            count = 0
            next
        }
        /^ +Start +[0-9]+: / || /^[0-9]+% tests passed/ { show(); failed = 0 }
        failed { line[++count] = $0 }
    '
}
