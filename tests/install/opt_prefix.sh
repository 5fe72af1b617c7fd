#!/usr/bin/env bash
# An installation under /opt, as every released ROS 2 package has, on a host with systemd: an ordinary user starts what
# `ros2 run` starts, alone and beside a system service. The host is a mount namespace, with markers for systemd and sudo.
#   opt_prefix.sh BUILD_DIRECTORY
set -euo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
if [ "$1" != --unshared ]; then
    # shellcheck source=tests/support/skip.sh
    . "$here/../support/skip.sh"
    { [ "$(id -u)" -eq 0 ] && unshare -mn true 2>/dev/null; } || skip "only root can mount, and act as another user"
    logs=$(mktemp -d)
    trap 'rm -rf "$logs"' EXIT
    # The end of the PID namespace ends all processes of the test.
    unshare -mnpf --kill-child --mount-proc "$self" --unshared "$(realpath "$1")" "$logs"
    exit
fi

build=$2 logs=$3
peers=$build/bin prefix=/opt/ros/jazzy home=/var/lib/robot memory=/tmp/durabilityd-1000
# shellcheck source=tests/install/nodes.sh
. "$here/nodes.sh"
# shellcheck source=tests/install/advice.sh
. "$here/advice.sh"
robot=(setpriv --reuid 1000 --regid 1000 --clear-groups env -i -C / "HOME=$home" "PATH=$prefix/bin:/usr/bin:/bin")
durabilityctl() { "${robot[@]}" durabilityctl "$@"; }

# The checkout may lie under /opt itself, so only the prefix is new.
install_host() {
    local folder component
    for folder in /run /dev/shm; do mount -t tmpfs tmpfs $folder; done
    chmod 755 /run
    mkdir -p /run/systemd/system /run/opt/ros /run/bin
    touch /run/bin/sudo
    mount -t overlay -o ro,lowerdir=/run/opt:/opt overlay /opt
    mount -t overlay -o ro,lowerdir=/run/bin:/usr/local/bin overlay /usr/local/bin
    mount -t tmpfs -o mode=755 tmpfs /opt/ros
    for component in daemon ros; do cmake --install "$build" --prefix $prefix --component $component >/dev/null; done
    if [ -n "${DURABILITYD_UNDER_TEST:-}" ]; then
        cp "$DURABILITYD_UNDER_TEST/durabilityd" $prefix/sbin
        cp "$DURABILITYD_UNDER_TEST/durabilityctl" $prefix/bin
    fi
    install -d -m 755 "$logs/var-lib"
    mount --bind "$logs/var-lib" /var/lib
    install -d -o 1000 $home
    # The daemon's folder in /tmp must not be that of a real user.
    install -d -m 1777 /run/tmp/{upper,work,logs}
    mount --bind "$logs" /run/tmp/logs
    mount -t overlay -o lowerdir=/tmp,upperdir=/run/tmp/upper,workdir=/run/tmp/work overlay /tmp
    mount --bind /run/tmp/logs "$logs"
    rm -rf $memory
}

is_ready() { grep -q event=Ready "$logs/$1.log" || ! kill -0 "$daemon"; }

# start NAME COMMAND...: sets $daemon.
start() {
    : >"$logs/$1.log"
    "${@:2}" >"$logs/$1.log" 2>&1 &
    daemon=$!
    await is_ready "$1"
    grep -q event=Ready "$logs/$1.log" || wait "$daemon" || fail "the daemon exits with $?"
}
ros2_run() { start daemon "${robot[@]}" ROS_DOMAIN_ID=7 $prefix/lib/durabilityd/durabilityd "$@"; }

stop() {
    kill "$1"
    wait "$1" || fail "the daemon exits with $?"
}

run_alone() {
    ros2_run
    expect "store $home/.local/state/durabilityd," durabilityctl status --wide
    expect_advice_without_root $home
    stop $daemon
    rm -r $memory
    expect 'No daemon is running' durabilityctl keep --hold 0s /map
    ros2_run
    expect_served map
    stop $daemon
    rm -r $home/.local
}

# What logind does with RemoveIPC, after the user's last session.
log_out() { find /dev/shm -mindepth 1 -user 1000 -delete; }

run_through_a_logout() {
    ros2_run
    publish map
    crash "$publisher"
    expect_served map
    log_out
    stop $daemon
    ros2_run
    expect_served map
    stop $daemon

    # Release 1.0.0 has left the memory topics there.
    mv $memory /dev/shm
    ros2_run
    log_out
    expect_served map
    stop $daemon
    rm -r $memory $home/.local
}

# As with the launch argument durabilityd_state_dir.
run_with_another_store() {
    ros2_run --state-dir $home/store
    expect '/zones will be kept' durabilityctl keep /zones
    stop $daemon
    rm -r $home/.local
}

run_without_a_domain() {
    start daemon "${robot[@]}" durabilityd
    expect_advice "To do: restart the daemon with \`--domain 7\`" "${robot[@]}" ROS_DOMAIN_ID=7 durabilityctl
    stop $daemon
    rm -r $home/.local
}

run_beside_the_service() {
    local service
    touch /run/systemd/system/durabilityd.service
    install -d -o 740 -g 740 -m 750 /var/lib/durabilityd
    install -d -o 740 -g 740 /run/durabilityd
    start service setpriv --reuid 740 --regid 740 --clear-groups env -i -C / HOME=/var/lib/durabilityd $prefix/sbin/durabilityd
    service=$daemon
    expect 'run it with sudo' durabilityctl
    expect "'sudo $prefix/bin/durabilityctl explain TOPIC'" $prefix/bin/durabilityctl

    ros2_run
    expect "store $home/.local/state/durabilityd," durabilityctl status --wide
    expect_advice "'durabilityctl explain TOPIC'" durabilityctl
    expect 'store /var/lib/durabilityd,' $prefix/bin/durabilityctl status --wide
    stop $daemon
    expect 'run it with sudo' durabilityctl

    stop $service
    rm -r $home/.local
    expect 'the rules of the daemon belong to root' durabilityctl keep /map
}

# A service of the operator's own has its folders in the configuration, and its rules stay beside that.
run_with_configured_folders() {
    echo "store: {directory: $home/store, runtime_directory: $home/run}" >>$prefix/etc/durabilityd/durabilityd.yaml
    ros2_run
    $prefix/bin/durabilityctl keep /map
    ls $prefix/etc/durabilityd/conf.d/keep-map.yaml
    stop $daemon
}

use_loopback
install_host
for step in run_through_a_logout run_alone run_with_another_store run_without_a_domain run_beside_the_service \
    run_with_configured_folders; do
    echo "[$SECONDS s] $step"
    $step
done
echo "[$SECONDS s] passed"
