#!/usr/bin/env bash
# SET-UP of durability-fleet(8), word for word: a site and two robots, each with its own systemd and network, and the
# packaged nats-server of that release of Debian.
#   fleet_setup.sh BUILD_DIRECTORY RELEASE
set -euo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
# shellcheck source=tests/support/example.sh
. "$here/../support/example.sh"

if [ "${1:-}" != --unshared ]; then
    # shellcheck source=tests/support/skip.sh
    . "$here/../support/skip.sh"
    need_programs cpack findmnt nsenter systemd-nspawn
    [ -x "$1/bin/durability-fleet" ] || skip "durability-fleet is not built"
    base=$("$here/../support/debian_root.sh" "$2" systemd systemd-sysv dbus sudo nats-server libprotobuf-c1 libexpat1 \
        libpng-tools libsqlite3-0)
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    (cd "$1" && cpack -D 'CPACK_COMPONENTS_ALL=daemon;fleet' -D CPACK_DEBIAN_COMPRESSION_TYPE=gzip -B "$scratch/packages")
    unshare -m -n --propagation private "$self" --unshared "$base" "$scratch"
    exit
fi

base=$2 scratch=$3
logs=$scratch/logs
mkdir "$logs"
# shellcheck source=tests/package/container.sh
. "$here/container.sh"
computers=(site r17 r18)
declare -A nspawns=() inits=()
cgroup_prefix=$cgroup

# on COMPUTER: the functions of container.sh then act on it.
on() {
    computer=$1 root=$scratch/$1 cgroup=$cgroup_prefix-$1 nspawn=${nspawns[$1]:-} init=${inits[$1]:-}
}
remove_computers() {
    nspawns[$computer]=$nspawn inits[$computer]=$init
    for name in "${computers[@]}"; do on "$name" && remove_container; done
}
computer=site
trap remove_computers EXIT

try() {
    echo "[$SECONDS s] $computer\$ $1"
    robot "$1" </dev/null >"$logs/output" 2>&1
}
type_in() { try "$1" || fail "status $?: $1"; }
expect() { grep -qF -- "$1" "$logs/output" || fail "the output lacks: $1"; }
refused() {
    ! try "$1" || fail "accepted: $1"
    expect "$2"
}
has_logged() { as_root journalctl -b -q -u durability-fleet -g "$1" >/dev/null; }
has_logged_twice() { [ "$(as_root journalctl -b -q -u durability-fleet -g "$1" | wc -l)" -ge 2 ]; }
is_sound() { robot 'sudo durability-fleet status --check' >"$logs/output" 2>&1; }

# make_map NAME SHADE: a Nav2 map in the user's folder.
make_map() {
    printf 'P2 2 2 255 %s 0 254 254\n' "$2" >"$root/home/robot/durabilityd/$1.pgm"
    printf 'image: %s.pgm\nresolution: 0.05\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.25\n' \
        "$1" >"$root/home/robot/durabilityd/$1.yaml"
}

prepare_computer() {
    on "$1"
    cp -a "$base" "$root"
    rm "$root/usr/sbin/policy-rc.d"
    echo "$1" >"$root/etc/hostname"
    printf '127.0.0.1 localhost %s\n192.0.2.1 a.example\n' "$1" >"$root/etc/hosts"
    chroot "$root" useradd -m -s /bin/bash robot
    chroot "$root" runuser -u robot mkdir /home/robot/durabilityd
    echo 'robot ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/robot"
    cp "$scratch"/packages/*.deb "$root"
    ip netns add "$1"
    ip -n "$1" link set lo up multicast on
    nspawn_options=("--network-namespace-path=/run/netns/$1")
    if [ "$1" = site ]; then
        # Stands for scp FILE HOST:, with the rights of the user.
        # shellcheck disable=SC2016
        printf '#!/bin/sh\nexec cp "$1" "/mnt/${2%%:}"\n' | install /dev/stdin "$root/usr/local/bin/scp"
        for name in r17 r18; do nspawn_options+=("--bind=$scratch/$name/home/robot/durabilityd:/mnt/$name"); done
        ip -n site link add name switch type bridge
        ip -n site address add 192.0.2.1/24 dev switch
        ip -n site link set switch up
    else
        chroot "$root" systemctl --quiet disable nats-server
    fi
    boot
    nspawns[$1]=$nspawn inits[$1]=$init
    as_root sh -c 'dpkg --no-triggers -i /*.deb' >"$logs/output" 2>&1 || fail "the packages cannot be installed"
}

# From here on the computer boots with a read-only /etc, so all that it is told must be on its data partition.
boot_with_read_only_etc() {
    on "$1"
    nspawn_options=("--network-namespace-path=/run/netns/$1" "--bind-ro=$root/etc:/etc" --timezone=off)
    reboot_container
    nspawns[$1]=$nspawn inits[$1]=$init
}

use_a_data_partition() {
    local examples=/usr/share/doc/durabilityd/examples
    on r17
    type_in "cd $examples && $(sed -n 's/^#   \(sudo .*\)/\1 \&\&/p' "$root$examples/durabilityd-data.service") true"
    boot_with_read_only_etc r17
    refused 'sudo touch /etc/file' Read-only
}

update_the_system_image() {
    on r17
    type_in 'sudo durabilityctl keep /zones'
    echo '# of the next image' >>"$root/etc/durabilityd/conf.d/zz-ros2.yaml"
    boot_with_read_only_etc r17
    type_in 'sudo sh -c "cat /etc/durabilityd/conf.d/*"'
    expect '# of the next image'
    expect 'keep /zones'
    await is_sound
}

connect_robot() {
    ip -n site link add name "$1" type veth peer name eth0 netns "$1"
    ip -n site link set "$1" up master switch
    ip -n "$1" address add "192.0.2.${1#r}/24" dev eth0
    ip -n "$1" link set eth0 up
}

follow_the_manual() {
    local lines line
    mapfile -t lines < <(example fleet-setup)
    [ ${#lines[@]} -eq 8 ] || fail "SET-UP has ${#lines[@]} commands instead of eight"
    for line in "${lines[@]}"; do
        on "${line%%\$*}"
        type_in "${line#*\$ }"
    done
}

exchange_maps() {
    on site
    make_map good 0
    type_in 'sudo durabilityctl import good.yaml --topic /site_map'
    for name in r17 r18; do on $name && await has_logged 'event=TopicReceived topic=/site_map'; done
    make_map own 254
    type_in 'sudo durabilityctl import own.yaml'
    await has_logged 'event=TopicSent topic=/map'
    on site
    make_map better 128
    type_in 'sudo durabilityctl import better.yaml --topic /site_map'
    await has_logged_twice 'event=TopicSent topic=/site_map'
    await is_sound
    expect '/map ('
    for name in "${computers[@]}"; do
        on "$name"
        type_in 'sudo durabilityctl dump /site_map'
        [ "$(grep -c '^{' "$logs/output")" -eq 1 ] || fail "$name has not one copy of the site's map"
    done
}

enroll_beside_an_operators_lines() {
    local config=$scratch/site/etc/nats-server.conf server
    on site
    printf 'server_name: a\n# cluster { name: fleet }\n' >>"$config"
    type_in 'sudo systemctl restart nats-server'
    await is_sound
    server=$(as_root systemctl show -p MainPID nats-server)
    cp "$config" "$scratch/before"
    refused 'sudo durability-fleet init a.example' 'has a fleet already'
    refused 'durability-fleet enroll r19' sudo
    type_in 'sudo durability-fleet enroll r19 r18'
    [ "$(diff "$scratch/before" "$config" | grep -c '^[<>]')" -eq 3 ] || fail "enroll has changed other lines"
    [ "$(as_root systemctl show -p MainPID nats-server)" = "$server" ] || fail "enroll has restarted the server"
    type_in 'mkdir r19 && durability-fleet join r19.bundle --config r19/fleet.yaml'
    await robot 'durability-fleet status --config r19/fleet.yaml' >"$logs/output" 2>&1

    type_in 'sudo durability-fleet setup --max-bytes 10MiB'

    type_in 'scp r18.bundle r18: && scp r19.bundle r18:'
    on r18
    refused 'sudo durability-fleet join r19.bundle' 'makes this computer r18'
    echo 'every: 2s' >>"$root/etc/durabilityd/fleet.yaml"
    type_in 'sudo durability-fleet join r18.bundle && sudo durability-fleet check'
    expect 'every: 2s'
    await is_sound
}

replace_a_lost_robot() {
    on site
    refused 'sudo durability-fleet status --check' 'r19: NeverHeard'
    type_in 'sudo durability-fleet revoke r17 r19 && sudo durability-fleet enroll r17 && scp r17.bundle r17:'
    on r17
    await has_logged 'event=LinkDown.*is revoked'
    type_in 'sudo durability-fleet join r17.bundle'
    await is_sound
}

kill_the_server() {
    on site
    as_root systemctl kill --signal=KILL nats-server
    await as_root sh -c 'systemctl show -p NRestarts nats-server | grep -qx NRestarts=1'
    await is_sound
}

lose_the_right_to_the_key() {
    on r17
    type_in 'sudo chmod 600 /etc/durabilityd/fleet.key && sudo systemctl stop durability-fleet'
    refused 'sudo durability-fleet check' 'cannot read /etc/durabilityd/fleet.key'
    local fix
    fix=$(sed -n "s/.*; run '\(.*\)'$/\1/p" "$logs/output")
    refused 'sudo systemctl start durability-fleet' failed
    await has_logged /etc/durabilityd/fleet.key
    type_in "$fix && sudo durability-fleet check && sudo systemctl start durability-fleet"
}

# The store moves to a file system of 64 MiB, for which the configuration is printed.
fill_the_servers_disk() {
    on site
    type_in 'sudo systemctl stop nats-server && sudo mv /var/lib/nats/jetstream /var/tmp'
    as_root mount -t tmpfs -o size=64m tmpfs /var/lib/nats
    type_in 'durability-fleet server-config r17 r18 | sudo tee /etc/nats-server.conf >/dev/null'
    type_in 'sudo mv /var/tmp/jetstream /var/lib/nats && sudo systemctl start nats-server'
    await is_sound
    type_in 'sudo durability-fleet setup --max-bytes 40MiB'
    type_in 'sudo fallocate -l 40M /var/lib/nats/other && sudo systemctl restart nats-server'
    await is_sound
    expect 'of 40.0 MiB'
}

use_the_printed_configuration() {
    on site
    type_in 'sudo systemctl stop nats-server && sudo umount /var/lib/nats && sudo rm -r /var/lib/nats'
    type_in 'durability-fleet server-config r17 r18 | sudo tee /etc/nats-server.conf >/dev/null'
    type_in "$(sed -n 's/.*needs its store: //p' "$logs/output")"
    type_in 'sudo systemctl start nats-server'
    await robot 'sudo durability-fleet setup' >"$logs/output" 2>&1
}

mount -t tmpfs tmpfs /run
for name in r17 r18 site; do prepare_computer $name; done
connect_robot r17
connect_robot r18
use_a_data_partition
follow_the_manual
exchange_maps
update_the_system_image
enroll_beside_an_operators_lines
replace_a_lost_robot
kill_the_server
lose_the_right_to_the_key
fill_the_servers_disk
use_the_printed_configuration
echo "[$SECONDS s] passed"
