# Sourced by systemd.sh and fleet_setup.sh: a Debian root that boots systemd under systemd-nspawn, and its ordinary user "robot".
# The caller has its own mount and network namespaces, and sets $root and $logs.
# shellcheck shell=bash disable=SC2154

nspawn=
init=
nspawn_options=()
# nspawn would otherwise share the caller's control group with every other run.
cgroup=$(findmnt -n -t cgroup2 -o TARGET | head -1)$(sed -n 's/^0:://p' /proc/self/cgroup)/durabilityd-test-$$

fail() {
    echo "FAILED: $*"
    tail -n 30 "$logs"/*
    [ -z "$init" ] || as_root journalctl --no-pager -n 40 -u durabilityd -u durability-fleet || true
    exit 1
}

# await COMMAND...: until it succeeds, for up to two minutes.
await() {
    local deadline=$((SECONDS + 120))
    until "$@"; do
        [ $SECONDS -lt $deadline ] || fail "timeout: $*"
        sleep 0.1
    done
}

as_root() {
    nsenter -t "$init" -a env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"
}

# robot COMMAND_LINE: in a login shell of the user, in the directory of the source tree.
robot() {
    as_root setpriv --reuid robot --regid robot --init-groups env -i HOME=/home/robot TERM=dumb \
        bash -lc "cd ~/durabilityd && $1"
}

find_init() {
    kill -0 "$nspawn" || fail "systemd-nspawn has exited"
    init=$(pgrep -P "$nspawn" -x systemd) && as_root test -S /run/systemd/private
}

boot() {
    mkdir -p "$cgroup"
    (
        echo $BASHPID >"$cgroup/cgroup.procs"
        SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec systemd-nspawn -D "$root" -b --register=no --keep-unit \
            --console=passive --resolv-conf=off --link-journal=no "${nspawn_options[@]}"
    ) </dev/null >"$logs/nspawn" 2>&1 &
    nspawn=$!
    await find_init
    # The state is "degraded" if any unit has failed; the tests look at their own.
    as_root systemctl is-system-running --wait >/dev/null || true
}

has_ended() { ! kill -0 "$nspawn" 2>/dev/null; }

remove_container() {
    if [ -n "$nspawn" ]; then
        # Killing init ends every process of the container.
        kill -KILL "${init:-$nspawn}" 2>/dev/null || true
        wait "$nspawn" || true
    fi
    nspawn='' init=''
    [ ! -d "$cgroup" ] || find "$cgroup" -depth -type d -exec rmdir {} +
}

# The next boot has a new boot ID and an empty /run.
reboot_container() {
    as_root systemctl reboot || true
    await has_ended
    init=
    remove_container
    boot
}
