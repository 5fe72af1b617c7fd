#!/usr/bin/env bash
# Stands for systemctl in provisioning.sh, for two units. Runs the server with the configuration $SERVER.conf, and keeps
# its log and process id beside that. Runs the link of $COMPUTER, if that is set.
set -euo pipefail
[[ $* != *durability-fleet.service ]] || SERVER=${COMPUTER:?}/link
pid=$(cat "$SERVER.pid" 2>/dev/null || true)
is_running() { [ -n "$pid" ] && [ -e "/proc/$pid/exe" ]; }
stop() {
    ! is_running || kill -KILL "$pid"
    while is_running; do sleep 0.05; done
    rm -f "$SERVER.pid"
}
case "$*" in
    *daemon-reload) ;;
    *LoadState\ nats-server*) echo LoadState=loaded ;;
    *ActiveState\ nats-server*) is_running && echo ActiveState=active ;;
    *--signal=HUP\ nats-server*) kill -HUP "$pid" ;;
    *stop\ nats-server*) stop ;;
    *LoadState\ durability-fleet.service) echo LoadState=loaded ;;
    *stop\ durability-fleet.service) stop ;;
    *restart\ durability-fleet.service)
        stop
        durability-fleet run --state-dir "$SERVER" </dev/null >"$SERVER.log" 2>&1 &
        echo $! >"$SERVER.pid"
        ;;
    *restart\ nats-server*)
        stop
        : >"$SERVER.log"
        nats-server -c "$SERVER.conf" </dev/null >>"$SERVER.log" 2>&1 &
        pid=$!
        echo $pid >"$SERVER.pid"
        until grep -q 'Server is ready' "$SERVER.log"; do
            is_running
            sleep 0.05
        done
        ;;
    *) exit 1 ;;
esac
