# Which passes of earlier runs still count. A pass is recorded with a snapshot of the sources, and compared with today's.
# The inputs of each stage are in stages.sh.
# shellcheck shell=bash disable=SC2154

results=$root/build/results
# A fix is small up to this many added and removed lines of the product, counted from the stage's pass.
small_fix_lines=300

# The snapshots have a repository of their own: the sources may have none, or uncommitted changes.
snapshots() { GIT_DIR=$results/snapshots GIT_INDEX_FILE=$results/index GIT_WORK_TREE=$root git -C "$root" "$@"; }

# Prints the id of a tree with the present sources. Several runs may do this at once.
snapshot_sources() {
    mkdir -p "$results"
    {
        flock 9
        if [ ! -d "$results/snapshots" ]; then
            snapshots -c init.defaultBranch=main init --quiet
            mkdir -p "$results/snapshots/info"
            printf '/build\n/var\n' >"$results/snapshots/info/exclude"
        fi
        snapshots add --all && snapshots write-tree
    } 9>"$results/lock"
}

checksum() { sha256sum | cut -c1-16; }

# A pass with other switches, such as fewer seeds or without CI=true, is another result.
result_file() {
    echo "$results/$1-$everyday_preset-$(env | sed -nE '/^(CI=true$|DURABILITYD_)/p' | sort | checksum)"
}

# The stage's commands are one of its inputs.
stage_definition() { declare -f "stage_$1" | checksum; }

forget_result() { rm -f "$(result_file "$1")"; }

# record_pass STAGE SNAPSHOT
record_pass() { echo "$2 $(stage_definition "$1") $(date '+%F %H:%M')" >"$(result_file "$1")"; }

# changes SNAPSHOT SNAPSHOT PATHSPECS: a line "ADDED REMOVED FILE" for each file that differs.
changes() {
    local pathspecs
    read -rd '' -a pathspecs <<<"$3" || true
    [ ${#pathspecs[@]} -eq 0 ] || snapshots diff-tree -r --numstat "$1" "$2" -- "${pathspecs[@]}"
}

# Prints a state and its reason. The states:
#   passed   nothing that the stage reads has changed
#   older    the pass counts, although the product has had small fixes, or tests or documents of other stages have changed
#   -        the stage must run
last_result() {
    local file before definition time now own lines shared
    file=$(result_file "$1")
    [ -f "$file" ] || { echo - && return; }
    read -r before definition time <"$file"
    [ "$definition" = "$(stage_definition "$1")" ] || { echo "- its commands have changed" && return; }
    if ! { now=$(snapshot_sources) && own=$(changes "$before" "$now" "${stage_inputs[$1]}"); }; then
        echo "- its snapshot is unreadable"
        return
    fi
    [ -z "$own" ] || { echo "- $(awk -F'\t' 'NR == 1 { print $3 }' <<<"$own") has changed" && return; }

    lines=$(changes "$before" "$now" "$product" | awk '{ lines += $1 == "-" ? 1 : $1 + $2 } END { print lines + 0 }')
    shared=$(changes "$before" "$now" "${stage_shared[$1]}" | wc -l)
    if [ "$lines" -gt $small_fix_lines ]; then
        echo "- $lines lines of the product have changed"
    elif [ "$lines" -gt 0 ] || [ "$shared" -gt 0 ]; then
        echo "older on $time; changed since: $lines lines of the product, $shared other files"
    else
        echo "passed on $time"
    fi
}
