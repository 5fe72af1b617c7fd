#!/usr/bin/env bash
# Stands for systemctl in examples.sh. The daemon's log and process id are in $HOME.
set -euo pipefail
pid=$(cat ~/daemon.pid 2>/dev/null || true)
is_running() { [ -n "$pid" ] && [ -e "/proc/$pid/exe" ]; }
stop() {
    ! is_running || kill "$pid"
    while is_running; do sleep 0.05; done
    rm -f ~/daemon.pid
}
case "${*%.service}" in
    *LoadState\ durabilityd) echo LoadState=loaded ;;
    *stop\ durabilityd) stop ;;
    *start\ durabilityd)
        stop
        : >~/daemon.log
        setsid env -i "$(command -v durabilityd)" </dev/null >>~/daemon.log 2>&1 &
        pid=$!
        echo $pid >~/daemon.pid
        until grep -q event=Ready ~/daemon.log; do
            is_running
            sleep 0.05
        done
        ;;
    *) SERVER=~/nats exec "$(dirname "$(realpath "$0")")/../fleet/systemctl_mock.sh" "$@" ;;
esac
