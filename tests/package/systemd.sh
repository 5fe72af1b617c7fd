#!/usr/bin/env bash
# A user's first hour with the packages, under a real systemd. An ordinary user with ROS_DOMAIN_ID=7 types the commands
# of the README and of durabilityd-security(7) as they stand there, and runs nodes. The machine then reboots, upgrades
# without a terminal, and purges.
#   systemd.sh BUILD_DIRECTORY [DIRECTORY_WITH_PACKAGES]
set -euo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
source_tree=$here/../..
# shellcheck source=tests/support/example.sh
. "$here/../support/example.sh"

if [ "${1:-}" != --unshared ]; then
    build=$(realpath "$1")
    # shellcheck source=tests/support/skip.sh
    . "$here/../support/skip.sh"
    need_programs cpack findmnt nsenter systemd-nspawn
    [ -x "$build/bin/peer_fastdds" ] || skip "the stock peers are not built"
    grep -qx VERSION_CODENAME=bookworm /etc/os-release || skip "the peers of this build do not run on Debian 12"
    base=$("$here/../support/debian_root.sh" bookworm systemd systemd-sysv dbus sudo iproute2 procps openssl \
        chrony nats-server libprotobuf-c1 libddsc0debian libfastrtps2.9 libfmt9 libpng16-16 libsqlite3-0)
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    cp -a "$base" "$scratch/root"
    mkdir "$scratch/logs" "$scratch/packages"
    if [ $# -gt 1 ]; then
        cp "$2"/*.deb "$scratch/packages"
    else
        (cd "$build" && cpack -D 'CPACK_COMPONENTS_ALL=daemon;fleet' -B "$scratch/packages")
    fi
    unshare -m -n --propagation private "$self" --unshared "$build" "$scratch"
    exit
fi

build=$2 scratch=$3
root=$scratch/root logs=$scratch/logs
home=$root/home/robot
config=/etc/durabilityd/durabilityd.yaml
# shellcheck source=tests/package/container.sh
. "$here/container.sh"
trap remove_container EXIT

# ---- What the user types, and sees

says() { tr -s ' \r\n' ' ' <"$logs/output" | grep -qF -- "$1"; }
expect() { says "$1" || fail "the output lacks: $1"; }
expect_no() { ! says "$1" || fail "the output has: $1"; }

# Answers the questions of durabilityctl setup as they appear.
answer() {
    local question
    for question in 'Write these settings? [y/N]' 'so that the settings apply? [Y/n]'; do
        until says "$question"; do
            [ ! -e "$scratch/typed" ] || return 0
            sleep 0.1
        done
        echo y
    done
    until [ -e "$scratch/typed" ]; do sleep 0.1; done
}

# try COMMAND_LINE: on a terminal of the user.
try() {
    echo "[$SECONDS s] \$ $1"
    rm -f "$scratch/typed"
    : >"$logs/output"
    answer | {
        local status=0
        robot "timeout 120 script -qec ${1@Q} /dev/null" >"$logs/output" 2>&1 || status=$?
        touch "$scratch/typed"
        return $status
    }
}
type_in() { try "$1" || fail "status $?: $1"; }

# The commands with sudo in the README's block for the service.
mapfile -t readme < <(sed -n '/^To install it as a systemd service/,/^For CMake/s/^    \(sudo [^#]*[^ #]\).*/\1/p' \
    "$source_tree/README.md")

# follow_example NAME
follow_example() {
    local commands command
    mapfile -t commands < <(example "$1")
    [ ${#commands[@]} -ge 2 ] || fail "the example $1 has no commands"
    for command in "${commands[@]}"; do type_in "$command"; done
}

is_active() { as_root systemctl is-active --quiet "$1"; }
has_logged() { as_root journalctl -b -q -u "$1" -g "$2" >/dev/null; }

# ---- The user's nodes

# Options for both peers; the security steps add --enclave.
node_options="--domain 7 --type-name my_msgs::msg::dds_::Grid_ --type-information no --durability transient_local"
node_options+=" --reliability reliable --history keep_last:1 --timeout 100"

# crash_publisher VENDOR TOPIC: kills the node once its message is acknowledged.
crash_publisher() {
    robot "coproc { exec peer_$1 pub $node_options --topic rt$2 --node mapper --count 1 --size 150000 --wait-matched 1; }
        echo wait_acks >&\${COPROC[1]} && grep -m1 ACKED <&\${COPROC[0]} && kill -KILL \$COPROC_PID" \
        </dev/null >"$logs/publisher" 2>&1 || fail "the $1 publisher of $2 got no acknowledgement"
}

# late_subscribers TOPIC
late_subscribers() {
    local vendor
    for vendor in cyclone fastdds; do
        robot "peer_$vendor sub $node_options --topic rt$1 --expect 1" </dev/null >"$logs/subscriber" 2>&1 || true
        grep -q 'SAMPLE.* ok=1 ' "$logs/subscriber" || fail "a late $vendor subscriber gets no $1"
    done
}

# ---- The machine

prepare_machine() {
    # As on a real host. Without it, the sandbox of the unit hides the socket table.
    nspawn_options=(--capability=CAP_NET_ADMIN)
    ip link set lo up multicast on
    ip route add 224.0.0.0/4 dev lo
    rm "$root/usr/sbin/policy-rc.d"
    echo robot >"$root/etc/hostname"
    echo '127.0.0.1 localhost robot' >"$root/etc/hosts"
    chroot "$root" useradd -m -s /bin/bash robot
    echo 'robot ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/robot"
    install "$build"/bin/peer_{cyclone,fastdds} "$here/ros2" "$root/usr/local/bin"
    install -D -t "$home/durabilityd/build/package" "$scratch"/packages/*.deb
    mkdir -p "$home/ws/install/share/my_msgs/msg"
    printf 'uint32 robot_id\nuint32 revision\nuint8[] cells\n' >"$home/ws/install/share/my_msgs/msg/Grid.msg"
    echo 'export ROS_DISTRO=humble ROS_DOMAIN_ID=7 AMENT_PREFIX_PATH=~/ws/install' >>"$home/.profile"
    echo '<policy><topics><topic>secret_map</topic></topics></policy>' >"$home/policy.xml"
    chroot "$root" chown -R robot: /home/robot
    printf 'listen: 127.0.0.1:4222\njetstream { store_dir: /var/lib/nats }\n' >"$root/etc/nats-server.conf"
    chroot "$root" install -d -o nats /var/lib/nats
    chroot "$root" systemctl --quiet enable nats-server
    chroot "$root" systemctl --quiet mask chrony
}

# repack FILE VERSION COMMAND: the daemon's package with another version, after COMMAND has changed its tree.
repack() {
    rm -rf "$scratch/tree"
    dpkg-deb -R "$scratch"/packages/durabilityd_*.deb "$scratch/tree"
    sed -i "s/^Version: .*/Version: $2/" "$scratch/tree/DEBIAN/control"
    rm "$scratch/tree/DEBIAN/md5sums"
    (cd "$scratch/tree" && "$3")
    dpkg-deb --root-owner-group -Znone -b "$scratch/tree" "$root/$1" >/dev/null
}
change_a_comment() { echo '# a new comment' >>usr/share/durabilityd/durabilityd.yaml; }
use_released_configuration() {
    cp "$source_tree/tests/released/bcd11f60/config/durabilityd.yaml" usr/share/durabilityd
    cp "$source_tree/tests/released/bcd11f60/config/conf.d/zz-ros2.yaml" etc/durabilityd/conf.d
}

# Without a terminal, a question of dpkg makes the command fail.
apt_get() {
    echo "[$SECONDS s] # apt-get $*"
    as_root apt-get -y "$@" </dev/null >"$logs/output" 2>&1 || fail "apt-get $* fails"
}

# ---- The steps

follow_the_readme() {
    [ ${#readme[@]} -eq 4 ] || fail "the README has other commands than the four that are checked here: ${readme[*]}"
    type_in "${readme[0]}"
    is_active durabilityd || fail "the installation does not start the service"
    type_in "${readme[1]}"
    expect 'The daemon has restarted'
    type_in "${readme[2]}"
    expect 'Idle: the daemon sees no node in domain 7'
    expect_no 'Needs attention'
    crash_publisher fastdds /map
    late_subscribers /map
    type_in "${readme[3]}"
    expect '/map survives its node and a reboot; 1 message kept now'
}

explains() { [[ $(as_root durabilityctl explain "$1" 2>&1 | tr -s ' \n' ' ') == *"$2"* ]]; }

# Two units start at once. In each, the main process is a node, as `ros2 launch` can be, and has two children.
run_two_units() {
    local node
    cat >"$root/usr/local/bin/launch" <<END
#!/bin/bash
for node in map enable; do
    peer_\$1 pub $node_options --topic rt/\$1/\$node --node \$1_\$node --count 1 --wait-matched 1 \\
        < <(echo wait_acks; sleep 100) >~/\$1_\$node.log &
    echo \$! >~/\$1_\$node.pid
done
exec peer_\$1 pub $node_options --topic rt/\$1/events --node \$2 --count 0 < <(sleep 100)
END
    chmod 755 "$root/usr/local/bin/launch"
    type_in "sudo durabilityctl keep --after-crash '/*/enable'"
    as_root systemd-run -q --uid robot -u cyclone -p KillSignal=SIGKILL launch cyclone launch_ros_1
    as_root systemd-run -q --uid robot -u fastdds -p KillSignal=SIGKILL launch fastdds supervisor
    for node in {cyclone,fastdds}_{map,enable}; do await grep -qs ACKED "$home/$node.log"; done
    await explains /cyclone/events /launch_ros_1
    await explains /fastdds/events /supervisor
    as_root systemctl stop cyclone
    robot "peer_cyclone sub $node_options --topic rt/cyclone/enable --expect 1 --timeout 2" </dev/null >"$logs/subscriber" 2>&1 || true
    ! grep -q SAMPLE "$logs/subscriber" || fail "another unit keeps a stopped unit's command covered"
    # The reason depends on which of the killed processes ends first.
    explains /cyclone/enable 'its publisher was stopped' || await explains /cyclone/enable 'its launch has ended'
    as_root kill -KILL "$(cat "$home/fastdds_map.pid")"
    late_subscribers /fastdds/map
    # The sandbox lets the daemon read the exit status of another user's process.
    if printf '%s\n' 6.15 "$(uname -r)" | sort -CV; then await explains /fastdds/map '(SIGKILL)'; fi
    as_root systemctl stop fastdds
}

is_clock_verified() { [[ $(as_root durabilityctl status --wide) == *'clock synchronized'* ]]; }

# A server and its client on loopback. With -x, chronyd leaves the machine's clock alone.
synchronize_with_chrony() {
    as_root systemd-run -q chronyd -dx 'server 127.0.0.1 port 1230 minpoll -2 maxpoll -2'
    ! is_clock_verified || fail "the clock counts as verified without a time source"
    as_root systemd-run -q chronyd -dx 'local stratum 1' 'allow 127.0.0.1' 'port 1230' 'cmdport 0' \
        'bindcmdaddress /' 'pidfile /run/time-server.pid'
    await is_clock_verified
}

use_the_workspace_through_sudo() {
    type_in 'sudo durabilityctl echo /map'
    expect 'robot_id:'
    type_in 'sudo durabilityctl export map.mcap && sudo grep -ac "uint32 robot_id" map.mcap'
}

put_off_a_restart() {
    type_in 'sudo ROS_DOMAIN_ID=8 durabilityctl setup --yes'
    expect 'sudo systemctl restart durabilityd'
    expect 'is not served in domain 8: /map'
    for command in '' 'keep /map' topics 'explain /map'; do
        type_in "sudo durabilityctl $command"
        expect 'needs a restart to apply a change of domains'
    done
    type_in 'sudo durabilityctl setup --yes --restart && sudo durabilityctl'
    expect_no 'needs a restart'
}

check_an_unreadable_rule() {
    local rule=/etc/durabilityd/conf.d/mine.yaml
    type_in "echo 'topics: []' | sudo install -m 600 /dev/stdin $rule"
    ! try 'sudo durabilityd --check-config --quiet' || fail "--check-config accepts a file that the service cannot read"
    expect "$rule"
    type_in "sudo rm $rule"
}

start_the_fleet_link() {
    type_in 'sudo apt-get install ./build/package/durability-fleet_*.deb'
    ! is_active durability-fleet || fail "the link runs without a configuration"
    printf 'name: site\nservers: 127.0.0.1\ntls: none\nsend: [/map]\n' >"$root/etc/durabilityd/fleet.yaml"
    type_in 'sudo durability-fleet setup && sudo systemctl start durability-fleet'
    await has_logged durability-fleet event=TopicSent
}

reboot_and_upgrade() {
    reboot_container
    is_active durabilityd || fail "the service does not start at boot"
    await has_logged durability-fleet event=LinkUp
    late_subscribers /map

    local before
    before=$(as_root systemctl show -p MainPID durabilityd)
    repack next.deb 999 change_a_comment
    apt_get install /next.deb
    grep -q '^domains: \[7\]' "$root$config" || fail "the upgrade has undone setup"
    [ "$(as_root systemctl show -p MainPID durabilityd)" != "$before" ] || fail "the upgrade does not restart the service"
    late_subscribers /map
}

follow_the_security_page() {
    local copy=/etc/durabilityd/keystore/enclaves/durabilityd
    type_in 'ros2 security create_keystore ~/keystore && ros2 security create_enclave ~/keystore /node'
    echo 'export ROS_SECURITY_ENABLE=true ROS_SECURITY_KEYSTORE=~/keystore' >>"$home/.profile"
    node_options+=" --enclave /home/robot/keystore/enclaves/node"

    ! try 'sudo durabilityctl setup' || fail "setup accepts a keystore without an enclave for the daemon"
    expect 'ros2 security create_enclave'
    ! grep -q '^ *keystore:' "$root$config" || fail "setup has written a configuration that cannot start"

    follow_example security-setup
    expect 'The daemon has restarted'
    ! grep -rqF "$(sed -n 2,3p "$home/keystore/private/ca.key.pem" | tail -1)" "$root/etc" ||
        fail "the authority's key was copied"
    ! robot "cat $copy/key.pem" >/dev/null 2>&1 || fail "every user can read the daemon's key"
    crash_publisher cyclone /secured/map
    late_subscribers /secured/map
    type_in 'sudo durabilityctl setup'
    expect 'Nothing to change'

    # The certificate expires.
    type_in 'rm ~/keystore/enclaves/durabilityd/cert.pem &&
        CERTIFICATE_DAYS=0 ros2 security create_enclave ~/keystore /durabilityd'
    cp "$home"/keystore/enclaves/durabilityd/{cert.pem,key.pem,permissions.p7s} "$root$copy"
    type_in 'sudo systemctl restart durabilityd && sudo durabilityctl'
    expect 'remove cert.pem and key.pem'
    follow_example security-renew
    expect 'The daemon has restarted'
    ! grep -qF 'rt/*' "$root$copy/permissions.p7s" || fail "the renewal has widened the grant"
    type_in 'sudo durabilityctl keep /secret_map'
    crash_publisher fastdds /secret_map
    late_subscribers /secret_map
}

purge() {
    apt_get purge durability-fleet durabilityd
    ! as_root pgrep '^durability' || fail "a program still runs after the purge"
    [ ! -e "$root/etc/durabilityd" ] || fail "the purge leaves the configuration"
    [ -d "$root/var/lib/durabilityd/7" ] || fail "the purge has deleted the store"
    sed -i '/ROS_SECURITY/d' "$home/.profile"
    node_options=${node_options% --enclave *}
}

upgrade_from_the_last_release() {
    if [ -n "${DURABILITYD_RELEASED_PACKAGE:-}" ]; then
        cp "$DURABILITYD_RELEASED_PACKAGE" "$root/old.deb"
    else
        repack old.deb 1.0.0 use_released_configuration
    fi
    as_root rm -rf /var/lib/durabilityd /run/durabilityd
    apt_get install /old.deb
    type_in 'sudo durabilityctl setup --yes && sudo systemctl restart durabilityd && sudo durabilityctl keep /map'
    crash_publisher fastdds /map
    type_in 'sudo durabilityctl pin /map'
    crash_publisher cyclone /map
    crash_publisher fastdds /robot_description
    type_in 'sudo durabilityctl dump /map && sudo durabilityctl dump /map --version 1'
    cp "$logs/output" "$logs/stored"
    apt_get install /next.deb
    is_active durabilityd || fail "the service does not run after the upgrade"
    grep -q '^domains: \[7\]' "$root$config" || fail "the upgrade has undone the last release's setup"
    type_in 'sudo durabilityctl dump /map && sudo durabilityctl dump /map --version 1'
    cmp "$logs/output" "$logs/stored" || fail "the upgrade has changed the map or its pin"
    late_subscribers /map
    late_subscribers /robot_description
    type_in 'sudo durabilityctl status --check'

    apt_get purge durabilityd
    apt_get install /old.deb
    apt_get install /next.deb
    grep -q '^# a new comment' "$root$config" || fail "the upgrade does not replace an unchanged configuration"
}

prepare_machine
boot
follow_the_readme
run_two_units
synchronize_with_chrony
use_the_workspace_through_sudo
put_off_a_restart
check_an_unreadable_rule
start_the_fleet_link
reboot_and_upgrade
follow_the_security_page
purge
upgrade_from_the_last_release
echo "[$SECONDS s] passed"
