#!/usr/bin/env bash
# An installed daemon with its packaged configuration, between stock peers: a killed map server's map reaches a late
# subscriber of each vendor about as fast as from the live server, and a clean exit is withheld until `keep`.
#   unshare -n crash_cover.sh BUILD_DIRECTORY ROOT
set -euo pipefail
# Each server gets a process group of its own, as from a terminal. It would otherwise form a launch with its subscriber.
set -m
build=$1 root=$2
allowed_delay_ms=300
tries=5

ip link set lo up multicast on
ip route add 224.0.0.0/4 dev lo
chroot "$root" durabilityd >"$root/log" 2>&1 &
daemon=$!
server=
trap 'kill $daemon $server 2>/dev/null || true' EXIT

fail() {
    echo "$*" >&2
    tail -20 "$root/log" | sed 's/^/  durabilityd: /' >&2
    exit 1
}

# await TEXT COMMAND...: until the command prints the text.
await() {
    for _ in $(seq 600); do
        if [[ $("${@:2}" 2>&1) == *"$1"* ]]; then return 0; fi
        sleep 0.1
    done
    fail "no '$1' in: $("${@:2}" 2>&1)"
}

latched=(--type-name nav_msgs::msg::dds_::OccupancyGrid_ --type-information no --durability transient_local
    --reliability reliable --history keep_last:1)
mkfifo "$root/orders"
exec 9<>"$root/orders"

# start_server VENDOR TOPIC: returns when the daemon has acknowledged the map.
start_server() {
    : >"$root/server"
    "$build/bin/peer_$1" pub "${latched[@]}" --topic "rt$2" --node "server${2//\//_}" --count 1 --size 150000 \
        --wait-matched 1 --timeout 120 <&9 >"$root/server" 2>&1 &
    server=$!
    echo wait_acks >&9
    await ACKED cat "$root/server"
}

# time_to_map VENDOR TOPIC SECONDS: prints the milliseconds from a subscriber's start to an intact map, or "never".
time_to_map() {
    local start=${EPOCHREALTIME//[.,]/} took=never line status=0
    while read -r line; do
        if [[ $line == SAMPLE*" ok=1 "* ]]; then took=$(((${EPOCHREALTIME//[.,]/} - start) / 1000)); fi
    done < <("$build/bin/peer_$1" sub "${latched[@]}" --topic "rt$2" --expect 1 --timeout "$3" </dev/null 2>&1)
    wait $! || status=$?
    [ $status -le 1 ] || fail "the $1 subscriber exited with status $status"
    echo "$took"
}

# check_crash SERVER_VENDOR SUBSCRIBER_VENDOR: the map must arrive in every try. The best times are compared, because a
# busy machine delays single tries. Each try kills a new server, so that no lease has expired yet.
# A live Fast DDS server often waits 3 s for its next heartbeat, which would excuse a slow daemon: so the subscriber's
# best time from any live server so far is the reference.
declare -A reference=([cyclone]=999999 [fastdds]=999999)
check_crash() {
    local try topic live covered best_live=999999 best_covered=999999
    for try in $(seq $tries); do
        topic=/$1_$2_$try/map
        start_server "$1" "$topic"
        live=$(time_to_map "$2" "$topic" 60)
        [ "$live" != never ] || fail "$2 gets no map from a live $1 server"
        kill -KILL "$server"
        wait "$server" 2>/dev/null || true
        server=
        covered=$(time_to_map "$2" "$topic" 60)
        [ "$covered" != never ] || fail "$2 gets no map after a $1 server was killed"
        best_live=$((live < best_live ? live : best_live))
        best_covered=$((covered < best_covered ? covered : best_covered))
    done
    echo "$1 to $2: $best_live ms from the live server, $best_covered ms after its crash (best of $tries)"
    [ "${reference[$2]}" -le $best_live ] || reference[$2]=$best_live
    [ "$best_covered" -le $((${reference[$2]} + allowed_delay_ms)) ] ||
        fail "that is more than $allowed_delay_ms ms later than ${reference[$2]} ms"
}

check_clean_exit() {
    local vendor took said
    start_server cyclone /map
    echo exit >&9
    wait "$server" || fail "the map server does not exit cleanly: $(cat "$root/server")"
    server=
    for vendor in cyclone fastdds; do
        took=$(time_to_map $vendor /map 3)
        [ "$took" = never ] || fail "$vendor gets the map after a clean exit"
    done
    await "durabilityctl keep /map" chroot "$root" durabilityctl
    said=$(chroot "$root" durabilityctl keep /map)
    [ "$said" = "/map survives its node and a reboot; 1 message kept now" ] || fail "durabilityctl keep /map: $said"
    for vendor in cyclone fastdds; do
        took=$(time_to_map $vendor /map 60)
        [ "$took" != never ] || fail "$vendor gets no map after durabilityctl keep"
    done
}

await event=Ready cat "$root/log"
for server_vendor in cyclone fastdds; do
    check_crash $server_vendor cyclone
    check_crash $server_vendor fastdds
done
check_clean_exit
kill $daemon
wait $daemon || fail "the daemon exited with status $?"
