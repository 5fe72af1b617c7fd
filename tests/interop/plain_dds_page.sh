#!/usr/bin/env bash
# The examples of durabilityd-plain-dds(7): writes out the page's files, runs its commands beside a daemon with the
# default rules, and compares their output with the page. The value must then also survive a reboot of the daemon's host.
#   plain_dds_page.sh BUILD_DIRECTORY
set -euo pipefail
here=$(dirname "$(realpath "$0")")
if [ "$1" != --unshared ]; then
    # shellcheck source=tests/support/skip.sh
    . "$here/../support/skip.sh"
    need_programs cc c++ fastddsgen idlc ip
    unshare -rn true 2>/dev/null || skip "no network namespace can be made"
    exec unshare -rn "$0" --unshared "$(realpath "$1")"
fi
bin=$2/bin
scratch=$(mktemp -d)
daemon=
trap '[ -z "$daemon" ] || kill -KILL $daemon; rm -rf "$scratch"' EXIT
cd "$scratch"
ip link set lo up multicast on
ip route add 224.0.0.0/4 dev lo

fail() {
    echo "$*"
    tail -n 20 log
    exit 1
}

start_daemon() {
    : >log
    "$bin/durabilityd" --config "$scratch/durabilityd.yaml" --state-dir state --runtime-dir run >log 2>&1 &
    daemon=$!
    for _ in $(seq 600); do
        if grep -q event=Ready log; then return 0; fi
        sleep 0.1
    done
    fail "the daemon does not start"
}

# Kills the daemon, and loses its topics in memory.
reboot() {
    kill -KILL "$daemon"
    wait "$daemon" 2>/dev/null || true
    rm -r run
    start_daemon
}

# A display after ".Pa NAME :" is that file. One that begins with "$ " is a transcript.
awk '/^\.Pa [A-Za-z.]* :$/ { file = $2 }
     /^\.Ed/ { inside = 0; file = "" }
     inside { if (file == "") file = "transcript" ++count; gsub(/\\e/, "\\"); print >file }
     /^\.Bd -literal/ { inside = 1 }' "$here/../../man/durabilityd-plain-dds.7"
mkdir conf.d tools
touch durabilityd.yaml
printf '#!/bin/sh\nexec "$@"\n' >tools/sudo
printf '#!/bin/sh\nexec "%s" "$@" --socket run/control.sock >&2\n' "$bin/durabilityctl" >tools/durabilityctl
chmod +x tools/*
PATH=$scratch/tools:$PATH

# follow TRANSCRIPT: the page shows the output of its last command, a reader.
follow() {
    local commands command output
    mapfile -t commands < <(sed -n 's/^\$ //p' "$1")
    for command in "${commands[@]}"; do
        echo "\$ $command"
        output=$(timeout 300 sh -c "$command") || fail "status $?: $output"
    done
    [ "$output" = "$(tail -1 "$1")" ] || fail "the reader prints '$output'"
    reboot
    [ "$(timeout 60 sh -c "$command")" = "$output" ] || fail "the value does not survive a reboot"
}

start_daemon
follow transcript1
# The second example is for Fast DDS 2.
if [ -d /usr/include/fastrtps ]; then follow transcript2; fi
