# `tools/demo fleet`: a server, a site and two robots. Sourced by tools/demo, inside its private network.
# Each computer is a folder, a network namespace, a daemon and a link. All share a switch and DDS domain 0.
# shellcheck shell=bash disable=SC2154

declare -A number=([site]=1 [r1]=2 [r2]=3) running=()
end() {
    [ ${#running[@]} -eq 0 ] || kill -KILL "${running[@]}" 2>/dev/null || true
    wait 2>/dev/null || true
    rm -rf "$work"
} 2>/dev/null

fleet() { "$bin/durability-fleet" --config "$work/$1.yaml" "${@:2}"; }
show_status() { fleet site status | sed 's/^./     &/'; }

plug_in() {
    unshare -n -u sh -c "hostname $1 && echo entered && exec sleep 3600" >"$work/$1.entered" &
    running[$1]=$!
    wait_for "$work/$1.entered" entered
    ip link add name "$1" up master switch type veth peer name eth0 netns "${running[$1]}"
    nsenter -n -t "${running[$1]}" sh -ec "ip link set lo up multicast on
        ip address add 192.0.2.${number[$1]}/24 dev eth0; ip link set eth0 up; ip route add default dev eth0"
}

switch_on() {
    local name=$1 disk=$work/$1
    mkdir -p "$disk"
    rm -f "$disk"/*.log
    nsenter -n -u -t "${running[$name]}" "$bin/durabilityd" --config "$work/daemon.yaml" --state-dir "$disk/state" \
        --runtime-dir "$disk/run" 2>"$disk/daemon.log" &
    running[$name-daemon]=$!
    wait_for "$disk/daemon.log" event=Ready
    "$bin/durability-fleet" run --config "$work/$name.yaml" --state-dir "$disk/fleet" \
        --socket "$disk/run/control.sock" 2>"$disk/link.log" &
    running[$name-link]=$!
    wait_for "$disk/link.log" event=LinkUp
}

switch_off() {
    local process
    for process in "$1-link" "$1-daemon"; do
        kill -KILL "${running[$process]}"
        wait "${running[$process]}" || true
        unset "running[$process]"
    done
} 2>/dev/null

# peer COMPUTER pub|sub TOPIC [OPTION...]: the robots' nodes are confined to localhost, and the site's are not.
peer() {
    local confined=yes
    [ "$1" != site ] || confined=no
    nsenter -n -u -t "${running[$1]}" "$bin/peer_cyclone" "$2" --domain 0 --loopback $confined --topic "rt$3" \
        --durability transient_local --history keep_last:1 "${@:4}" >"$work/peer.log" 2>&1
}
# publish COMPUTER TOPIC [MAP]: maps are numbered, and the good one is 1.
publish() {
    local sent
    sent=$(grep -c "event=TopicSent topic=$2" "$work/$1/link.log" || true)
    { await_events "$1" "TopicSent topic=$2" $((sent + 1)) && echo exit; } |
        peer "$1" pub "$2" --node map_server --count 1 --size 2000000 --seed "${3:-1}" --wait-matched 1
}
# await_events COMPUTER EVENT COUNT: until the link has reported so many since it started.
await_events() {
    local i
    for ((i = 0; i < 400; i++)); do
        [ "$(grep -c "event=$2" "$work/$1/link.log")" -lt "$3" ] || return 0
        sleep 0.1
    done
    die "$1 did not report $2"
}
# has_one_copy COMPUTER TOPIC
has_one_copy() {
    local copies
    copies=$("$bin/durabilityctl" --socket "$work/$1/run/control.sock" dump "$2" | wc -l)
    [ "$copies" -eq 1 ] || die "$1 stores $copies copies of $2"
    note "$1 stores one copy of $2."
}
# late_reader_gets COMPUTER TOPIC [MAP DESCRIPTION]
late_reader_gets() {
    if ! peer "$1" sub "$2" --expect 1 --seed "${3:-1}" --timeout 15 </dev/null ||
        ! grep -q '^SAMPLE .* ok=1 ' "$work/peer.log"; then
        die "the reader on $1 did not get ${4:-$2}"
    fi
    note "A program that starts on $1 now gets ${4:-$2}, byte for byte."
}
# robots_receive COUNT MAP DESCRIPTION: waits until each robot has received so many site maps since it started.
robots_receive() {
    local robot
    for robot in r1 r2; do
        await_events $robot TopicReceived "$1"
        late_reader_gets $robot /site_map "$2" "$3"
    done
}
# Waits until the site knows that so many members have its map.
await_confirmations() {
    local i
    for ((i = 0; i < 200; i++)); do
        [ "$(fleet site status | grep -c 'up to date')" -lt "$1" ] || return 0
        sleep 0.1
    done
    die "the site did not hear from its robots"
}

echo "topics: [{ topic: /map, storage: disk }, { topic: /site_map, storage: disk }]" >"$work/daemon.yaml"
for name in site r1 r2; do
    printf 'name: %s\nservers: [127.0.0.1]\ntls: none\nevery: 1s\nmax_rate: unlimited\n' $name >"$work/$name.yaml"
done
echo 'send: [/site_map]' >>"$work/site.yaml"
printf 'send: [/map]\nreceive: [/site_map]\n' | tee -a "$work/r1.yaml" >>"$work/r2.yaml"

title "1. A server, a site and two robots, on one network and in one DDS domain"
ip link add name switch up type bridge mcast_snooping 0
for name in site r1 r2; do plug_in $name; done
/usr/sbin/nats-server --addr 127.0.0.1 --jetstream --store_dir "$work/server" 2>"$work/server.log" &
running[server]=$!
wait_for "$work/server.log" 'Server is ready'
quietly fleet site setup
for name in site r1 r2; do switch_on $name; done
note "Robot r1 builds a map of 2 MB on /map, and its mapping node ends."
publish r1 /map

title "2. The site publishes a map while r2 is off"
switch_off r2
publish site /site_map
await_confirmations 1
show_status
note "r2 is switched on again."
switch_on r2
wait_for "$work/r2/link.log" event=TopicReceived
late_reader_gets r2 /site_map

title "3. r1 gets a new card"
switch_off r1
rm -rf "${work:?}/r1"
note "Everything on r1 is erased. It starts with nothing but its configuration:"
switch_on r1
wait_for "$work/r1/link.log" event=TopicRestored
wait_for "$work/r1/link.log" event=TopicReceived
sed 's/^/     /' "$work/r1/link.log"
late_reader_gets r1 /map

title "4. The site publishes a wrong map, and rolls it back"
publish site /site_map 2
robots_receive 2 2 "the wrong map"
note "$ durability-fleet history"
fleet site history | sed 's/^./     &/'
note "$ durability-fleet rollback /site_map"
fleet site rollback /site_map --socket "$work/site/run/control.sock" | sed 's/^./     &/'
robots_receive 3 1 "the good map"

title "Result"
await_confirmations 2
show_status
for name in site r1 r2; do has_one_copy $name /site_map; done
has_one_copy r1 /map
note "No node was changed, and none published a map twice. A real fleet uses TLS; see durability-fleet(8)."
