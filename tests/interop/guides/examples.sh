#!/usr/bin/env bash
# Runs one example of the guides in man/, word for word, on a fresh installation, and checks the effect that its guide promises.
#   examples.sh FOLDER_OF_THE_PROGRAMS CASE
set -euo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
# shellcheck source=tests/support/skip.sh
. "$here/../../support/skip.sh"

if [ "$1" != --unshared ]; then
    need_programs ip openssl script
    if [ "$(id -u)" -ne 0 ] || ! unshare -mnpf --mount-proc true 2>/dev/null; then
        skip "a private /etc needs a user who may mount"
    fi
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    # All processes end with the namespace. The caller's ROS 2 settings stay outside.
    env -i PATH="$PATH" CI="${CI:-}" LD_PRELOAD="${LD_PRELOAD:-}" TERM=dumb \
        timeout -s KILL 600 unshare -mnpf --mount-proc --kill-child --propagation private \
        "$self" --unshared "$(realpath "$1")" "$2" "$scratch"
    exit
fi

programs=$2 test_case=$3 scratch=$4
# shellcheck source=tests/support/example.sh
. "$here/../../support/example.sh"
# shellcheck source=tests/interop/guides/machine.sh
. "$here/machine.sh"

# ---- ROS 2

case_ros2_setup() {
    ROS_DOMAIN_ID=7 run_example ros2-setup
    peer_options+=(--domain 7)
    survives_crash /map
}

case_ros2_loopback() {
    add_remote_host on
    await shows 239.255.0.1 ip maddress show dev eth0
    configure_example ros2-loopback restart
    survives_crash /map
    ! shows 239.255.0.1 ip maddress show dev eth0 || fail "the daemon still takes part in discovery on eth0"
}

case_ros2_after_crash() {
    run_example ros2-after-crash
    survives_crash /labels
}

case_ros2_never() {
    survives_crash /keepout/map
    configure_example ros2-never reload
    late_subscriber /keepout/map '' --timeout 2
    survives_crash /map
}

case_ros2_rescue() {
    exec {orders}> >(exec setsid ros_node_cyclone slam_toolbox localhost_only >publisher.log 2>&1)
    publisher=$!
    printf '%s\n' 'advertise /map grid' 'publish /map 2' >&"$orders"
    await shows '2 x 2 cells' durabilityctl export --map live --force
    crash
    await shows 'export --map rescued --topic /map' durabilityctl
    run_example ros2-rescue
    cmp live.pgm rescued.pgm || fail "rescued.pgm is another map"
}

case_ros2_keep() {
    run_example ros2-keep
    publish /map 1 --node mapper
    shut_down
    reboot_machine
    late_subscriber /map 1
}

case_ros2_each_node() {
    run_example ros2-each-node
    local part
    for part in 1:left 2:right 3:left; do
        publish /markers "${part%:*}" --node "${part#*:}"
        shut_down
    done
    late_subscriber /markers '2 3'
}

case_ros2_rollback() {
    publish /map 1 --node mapper
    crash
    publish /map 2 --node mapper
    shut_down
    await grep -q event=VersionSaved daemon.log
    run_example ros2-rollback
    late_subscriber /map 1
    shows pinned durabilityctl history /map || fail "no version is pinned"
}

case_ros2_nav2() {
    make_map warehouse 0
    run_example ros2-nav2
    grep -q today.pgm today.yaml || fail "today.yaml does not name its image"
    expect_map today 0
}

case_ros2_wait() {
    durabilityctl keep /map
    make_map warehouse 0
    run_example ros2-wait &
    sleep 1
    [ ! -e ended ] || fail "the command does not wait"
    durabilityctl import warehouse.yaml
    wait $!
}

case_ros2_monitoring() {
    publish /map 4711 --node mapper
    crash
    run_example ros2-monitoring
    expect /mapper
    expect 4711
}

case_ros2_diagnostics() {
    configure_example ros2-diagnostics restart
    setsid ros_node_cyclone monitor < <(echo subscribe /diagnostics volatile && sleep 600) >monitor.log 2>&1 &
    publish /map 1 --node mapper
    crash
    await grep -q 'GOT /diagnostics.*serving /map of /mapper' monitor.log
}

# ---- Plain DDS; ../plain_dds_page.sh has the programs

case_dds_autodispose() {
    configure_example dds-autodispose reload
    peer_options+=(--type keyed)
    local topic
    for topic in Settings:ALIVE Other:DISPOSED; do
        publish "${topic%:*}" 1 --durability persistent --autodispose yes --first-key 1
        shut_down
        late_subscriber "${topic%:*}" 1 --expect-states "1=${topic#*:}"
    done
}

case_dds_cleanup() {
    configure_example dds-cleanup reload
    peer_options+=(--type keyed)
    publish Settings 1 --durability persistent --autodispose no --count 0 --ops 'w1 w2 d2'
    shut_down
    late_subscriber Settings '1 2' --expect-states '1=ALIVE 2=DISPOSED'
    # In place of an hour's wait.
    sed -i 's/cleanup_delay: 1h/cleanup_delay: 1ms/' /etc/durabilityd/durabilityd.yaml
    systemctl restart durabilityd
    await shows '"retained_samples":1,' durabilityctl topics --json
    late_subscriber Settings 1 --expect-states 1=ALIVE
}

# ---- Networks

case_networks_peers() {
    add_remote_host off
    configure_example networks-peers restart
    durabilityctl keep /map
    peer=(ip netns exec remote peer_fastdds)
    peer_options+=(--address 192.0.2.8)
    publish /map 1
    shut_down
    late_subscriber /map 1
}

case_networks_ipv6() {
    add_remote_host off
    ip address add fc94::1/16 dev eth0 nodad
    ip -n remote address add fc94::2/16 dev eth0 nodad
    configure_example networks-ipv6 restart
    durabilityctl keep /map
    export CYCLONEDDS_URI='<General><Transport>udp6</Transport><Interfaces><NetworkInterface address="fc94::2"/></Interfaces></General>'
    CYCLONEDDS_URI+=',<Discovery><ParticipantIndex>auto</ParticipantIndex></Discovery>'
    peer=(ip netns exec remote peer_cyclone)
    peer_options+=(--loopback no)
    publish /map 1
    shut_down
    late_subscriber /map 1
}

# serves_clients_of ADDRESS PORT
serves_clients_of() {
    need_programs fast-discovery-server
    fast-discovery-server -i 0 -l "$1" -p "$2" >server.log 2>&1 &
    await grep -q event=DiscoveryServerFound daemon.log
    peer=(peer_fastdds)
    peer_options+=(--discovery-server "$1:$2")
    survives_crash /map
}

case_networks_server() {
    ip link add eth0 type veth peer name eth1
    ip address add 192.0.2.8/24 dev eth0
    ip link set eth0 up
    ip link set eth1 up
    await shows 'state UP' ip link show eth0
    configure_example networks-server restart
    peer_options+=(--loopback no)
    serves_clients_of 192.0.2.8 11811
}

case_networks_easy_mode() {
    configure_example networks-easy-mode restart
    peer_options+=(--transport easy_mode)
    serves_clients_of 127.0.0.1 7402
}

# ---- Security

secure_the_nodes() {
    ros2 security create_keystore ~/keystore
    ros2 security create_enclave ~/keystore /node
    export ROS_SECURITY_ENABLE=true ROS_SECURITY_KEYSTORE=~/keystore
    peer_options+=(--enclave ~/keystore/enclaves/node)
}

case_security_setup() {
    secure_the_nodes
    run_example security-setup
    survives_crash /map
}

case_security_renew() {
    secure_the_nodes
    CERTIFICATE_DAYS=0 ros2 security create_enclave ~/keystore /durabilityd
    echo '<policy><topics><topic>map</topic></topics></policy>' >policy.xml
    run_example security-renew
    survives_crash /map
    ! grep -qF 'rt/*' keystore/enclaves/durabilityd/permissions.p7s || fail "the renewal has widened the grant"
}

# ---- Fleets; tests/package/fleet_setup.sh has the set-up, and ../fleet/provisioning.sh the cluster

set_up_site() {
    need_programs durability-fleet nats-server
    printf 'host: 127.0.0.1\nport: 4222\n' >/etc/nats-server.conf
    ln -s /etc/nats-server.conf nats.conf
    durability-fleet init 127.0.0.1
    durability-fleet join site.bundle --config /etc/durabilityd/fleet.yaml
    durability-fleet setup
}

case_fleet_lost_robot() {
    set_up_site
    mkdir lost new
    durability-fleet enroll r17
    durability-fleet join r17.bundle --config lost/fleet.yaml
    await durability-fleet status --config lost/fleet.yaml
    run_example fleet-lost-robot
    durability-fleet join r17.bundle --config new/fleet.yaml
    await durability-fleet status --config new/fleet.yaml
    ! durability-fleet status --config lost/fleet.yaml >output 2>&1 || fail "the lost robot still gets in"
    expect 'is revoked'
}

has_sent() { [ "$(grep -c event=TopicSent link.log)" -ge "$1" ]; }
case_fleet_rollback() {
    set_up_site
    echo 'every: 1s' >>/etc/durabilityd/fleet.yaml
    durabilityctl keep /site_map
    durability-fleet run 2>link.log &
    make_map good 0
    make_map wrong 254
    durabilityctl import good.yaml --topic /site_map
    await has_sent 1
    durabilityctl import wrong.yaml --topic /site_map
    await has_sent 2
    run_example fleet-rollback
    await has_sent 3
    durabilityctl export --map now --topic /site_map
    expect_map now 0
}

install_and_start
"case_$test_case"
echo "[$SECONDS s] passed"
