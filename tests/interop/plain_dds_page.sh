#!/usr/bin/env bash
# The examples of durabilityd-plain-dds(7), with the installed headers and the packaged configuration. Writes out the page's
# files, runs one program's commands on a fresh installation, and compares the output with the page. The program must then also
# store its value beside a reader, and during a restart of the daemon. `examples` builds the installed CMake project,
# and a program with the CMake lines of durabilityd-client(7).
#   plain_dds_page.sh BUILD_DIRECTORY cyclone|fast|examples
# Under other_release.sh, the page's program is built and runs in that release.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
if [ "$1" != --unshared ]; then
    # shellcheck source=tests/support/skip.sh
    . "$here/../support/skip.sh"
    need_programs cc c++ cmake fastddsgen idlc ip
    unshare -rn true 2>/dev/null || skip "no network namespace can be made"
    exec unshare -rn "$0" --unshared "$(realpath "$1")" "$2"
fi
# shellcheck source=tests/support/example.sh
. "$here/../support/example.sh"
bin=${DURABILITYD_UNDER_TEST:-$2/bin} program=$3
scratch=$(mktemp -d)
daemon=
trap 'jobs -pr | xargs -r kill || true; wait; rm -rf "$scratch"' EXIT
cd "$scratch"
ip link set lo up multicast on
ip route add 224.0.0.0/4 dev lo

cmake --install "$2" --component development --prefix "$scratch/usr" >/dev/null
if [ "$program" = examples ]; then
    export CMAKE_PREFIX_PATH=$scratch/usr CFLAGS='-std=gnu99 -Wall -Wextra -Werror' CMAKE_TOOLCHAIN_FILE=$scratch/no_fmt.cmake
    # The headers must not need the library's dependencies.
    echo 'set(CMAKE_DISABLE_FIND_PACKAGE_fmt ON)' >no_fmt.cmake
    example dds-project | sed "s| /usr/| $scratch/usr/|" | sh -e
    ls examples/{hot_standby,order_log}

    mkdir app
    printf '#include <durability/cyclonedds.h>\nint main(void) { return DURABILITY_DUPLICATE; }\n' >app/app.c
    printf 'cmake_minimum_required(VERSION 3.22)\nproject(app C)\nadd_executable(app app.c)\n' >app/CMakeLists.txt
    example client-cmake >>app/CMakeLists.txt
    cmake -S app -B app/build
    cmake --build app/build
    app/build/app
    exit
fi
export CPATH=$scratch/usr/include

fail() {
    echo "$*"
    tail -n 20 log
    exit 1
}

await() {
    for _ in $(seq 600); do
        if "$@"; then return 0; fi
        sleep 0.1
    done
    fail "timeout: $*"
}

start_daemon() {
    : >log
    "$bin/durabilityd" --config "$scratch/durabilityd.yaml" --state-dir state --runtime-dir run >log 2>&1 &
    daemon=$!
    await grep -q event=Ready log
}

# Kills the daemon, and loses its topics in memory.
reboot() {
    kill -KILL "$daemon"
    wait "$daemon" 2>/dev/null || true
    rm -r run
    start_daemon
}

peers_root=${DURABILITYD_PEERS_ROOT:-}
in_release=(env)
[ -z "$peers_root" ] || in_release=(chroot "$peers_root" env -C "$scratch")

example dds-idl >Setting.idl
if [ "$program" = cyclone ]; then
    example dds-cyclone-source >cyclone.c
    example dds-cyclone-run >transcript
else
    example dds-fast-source >fast.cpp
    example dds-fast-run >transcript
    if [ ! -e "$peers_root/usr/include/fastrtps" ]; then
        build_command=$(example dds-fast-3-build)
        sed -i "/^\$ c++ /c $build_command" transcript
    fi
fi
mkdir tools
cp -r "$here"/../../config/{durabilityd.yaml,conf.d} .
printf '#!/bin/sh\nexec "$@"\n' >tools/sudo
printf '#!/bin/sh\nexec "%s" "$@" --socket run/control.sock >&2\n' "$bin/durabilityctl" >tools/durabilityctl
chmod +x tools/*
PATH=$scratch/tools:$PATH

# survives VALUE
survives() {
    reboot
    [ "$("${in_release[@]}" "./$program")" = "$1" ] || fail "$1 does not survive a reboot"
}

# Alone. The page shows the output of its last command, a reader.
start_daemon
mapfile -t commands < <(sed -n 's/^\$ //p' transcript)
for command in "${commands[@]}"; do
    echo "\$ $command"
    shell=("${in_release[@]}" sh)
    [[ $command != sudo* ]] || shell=(sh)
    output=$(timeout 300 "${shell[@]}" -c "$command") || fail "status $?: $output"
done
[ "$output" = "$(tail -1 transcript)" ] || fail "the reader prints '$output'"
survives "$output"

# Beside a reader.
timeout 600 "${in_release[@]}" "./$program" watch >watched &
await grep -qFx "$output" watched
"${in_release[@]}" "./$program" 1 || fail "the writer fails beside a reader"
survives 1
await grep -qx 1 watched

# During a restart, when only that reader answers.
kill "$daemon"
wait "$daemon"
"${in_release[@]}" "./$program" 2 &
writer=$!
sleep 1
kill -0 $writer || fail "the writer does not wait for the daemon"
start_daemon
wait $writer || fail "the writer fails during a restart"
survives 2
await grep -qx 2 watched
[ "$(xargs <watched)" = "$output 1 2" ] || fail "the present reader prints $(xargs <watched)"
