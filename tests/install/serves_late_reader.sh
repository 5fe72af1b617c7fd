#!/usr/bin/env bash
# Starts a service, and checks that the map of a killed publisher reaches a late subscriber of each vendor.
#   unshare -n serves_late_reader.sh FOLDER_OF_THE_PEERS COMMAND...
# With CTL naming durabilityctl, that program must find the daemon without arguments, and `keep` must work.
set -euo pipefail
peers=$1
shift
[ "$(ip -o link show up)" = "" ] || { echo "needs a new network namespace" && exit 1; }
ip link set lo up multicast on
ip route add 224.0.0.0/4 dev lo
scratch=$(mktemp -d)
"$@" >"$scratch/service" 2>&1 &
service=$!
publisher=
trap 'kill $service $publisher 2>/dev/null || true; rm -rf "$scratch"' EXIT

fail() {
    echo "$*"
    tail -n 20 "$scratch/service"
    exit 1
}

# await TEXT FILE
await() {
    for _ in $(seq 1800); do
        if grep -qs "$1" "$scratch/$2"; then return 0; fi
        kill -0 $service 2>/dev/null || fail "the service has exited"
        sleep 0.1
    done
    fail "the $2 did not print $1"
}

map=(--topic rt/map --type-name nav_msgs::msg::dds_::OccupancyGrid_ --type-information no
    --durability transient_local --reliability reliable --history keep_last:1 --timeout 120)
await "event=Ready\|^serving " service
mkfifo "$scratch/orders"
exec 9<>"$scratch/orders"
"$peers/peer_cyclone" pub "${map[@]}" --node map_server --count 1 --size 150000 --wait-matched 1 \
    <&9 >"$scratch/publisher" 2>&1 &
publisher=$!
echo wait_acks >&9
await ACKED publisher
kill -KILL $publisher
wait $publisher 2>/dev/null || true
publisher=
for vendor in cyclone fastdds; do
    [[ $("$peers/peer_$vendor" sub "${map[@]}" --expect 1 </dev/null) == *SAMPLE*" ok=1 "* ]] ||
        fail "the $vendor subscriber got no intact map"
done
if [ -n "${CTL:-}" ]; then
    [[ $("$CTL" keep /map) == *"1 message kept now"* ]] || fail "durabilityctl keep does not reach the daemon"
fi
kill $service
wait $service || fail "the service exited with status $?"
echo "The map of a killed publisher was served by: $*"
