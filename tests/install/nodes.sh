# Sourced by tests that run stand-ins for ROS 2 nodes. The caller sets $peers and $logs, and has a network namespace.
# shellcheck shell=bash disable=SC2154,SC2034

fail() {
    echo "FAILED: $*"
    tail -n 20 "$logs"/*.log
    exit 1
}

# await COMMAND...: until it succeeds, for up to a minute.
await() {
    local deadline=$((SECONDS + 60))
    until "$@" >"$logs/awaited.log" 2>&1; do
        [ $SECONDS -lt $deadline ] || fail "timeout: $*"
        sleep 0.1
    done
}

# says TEXT COMMAND...: whether the output has the text, however its lines are wrapped.
says() {
    "${@:2}" >"$logs/said.log" 2>&1 || true
    [[ $(tr -s ' \n' ' ' <"$logs/said.log") == *"$1"* ]]
}
expect() { says "$@" || fail "'${*:2}' does not say: $1"; }

use_loopback() {
    [ "$(ip -o link show up)" = "" ] || fail "needs a new network namespace"
    ip link set lo up multicast on
    ip route add 224.0.0.0/4 dev lo
}

latched=(--type-name nav_msgs::msg::dds_::OccupancyGrid_ --type-information no --durability transient_local
    --reliability reliable --history keep_last:1 --domain 7)

# start_publisher TOPIC [OPTION...]: sets $publisher. The node has the topic's name.
start_publisher() {
    local orders
    rm -f "$logs/$1".{orders,log}
    mkfifo "$logs/$1.orders"
    exec {orders}<>"$logs/$1.orders"
    "$peers/peer_cyclone" pub "${latched[@]}" --topic "rt/$1" --node "$1" --count 1 --size 150000 --wait-matched 1 \
        --timeout 120 "${@:2}" <&"$orders" >"$logs/$1.log" 2>&1 &
    publisher=$!
    echo wait_acks >&"$orders"
}

publish() {
    start_publisher "$@"
    await grep ACKED "$logs/$1.log"
}

crash() {
    kill -KILL "$1"
    wait "$1" 2>/dev/null || true
}

expect_served() {
    local vendor
    for vendor in cyclone fastdds; do
        expect ' ok=1 ' setsid -w "$peers/peer_$vendor" sub "${latched[@]}" --topic "rt/$1" --expect 1 --timeout 60 </dev/null
    done
}
